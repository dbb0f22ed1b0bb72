package cgnat

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
)

const (
	path     = "/v1/nat-rules"
	maxRules = 2000 // of one region, with those that have ended
)

// NATRuleEnd says when a rule went out of use.
type NATRuleEnd struct {
	NATRuleName
	Until *time.Time `doc:"The default is now." json:"until,omitempty"`
}

type listRequest struct {
	Region string `json:"-" query:"region"`
}

type service struct{ *feature.Env }

// Register adds the rules' routes and pages.
func Register(env *feature.Env) {
	s, region := service{env}, api.Refs{"region": api.RegionRef}
	write := func(suffix, id, summary, description string) api.Op {
		return api.Op{Path: path + suffix, ID: id, Summary: summary, Description: description, Tag: "Network",
			Permission: access.RadiusConfigure, Scope: api.ByRef, Refs: region}
	}
	readtx.Get(env, api.Op{Path: path, ID: "list-nat-rules", Summary: "List the fixed NAT rules", Tag: "Network",
		Permission: access.NetworkRead, Scope: api.Filtered, Refs: region}, list)
	api.Post(env.API, write("", "add-nat-rule", "Add a fixed NAT rule", "The IP lookup uses it. It does not configure the NAT device."), s.add)
	api.Post(env.API, write("/end", "end-nat-rule", "End a fixed NAT rule", "Lookups of earlier times still use it."), s.end)
	api.Post(env.API, write("/remove", "remove-nat-rule", "Remove a fixed NAT rule that was wrong", "No lookup uses it any more."), remove)
	registerPages(env.Console)
}

// Rules returns the rules of all regions, the newest of each region first.
func Rules(ctx context.Context, tx store.Tx) ([]NATRule, error) {
	rules, err := db.Rows[NATRule](ctx, tx, "NAT rules", `SELECT region, name, nas, private, public, first_port, ports, shared_by,
		from_at AS "from", until_at AS "until" FROM nat_rules WHERE region > '' ORDER BY region, from_at DESC, name`)
	for i := range rules {
		r := &rules[i]
		if r.From = new(r.From.UTC()); r.Until != nil {
			r.Until = new(r.Until.UTC())
		}
	}
	return rules, err
}

func list(ctx context.Context, tx store.Tx, c *api.Call, in listRequest) (api.List[NATRule], error) {
	rules, err := Rules(ctx, tx)
	return api.List[NATRule]{Items: slices.DeleteFunc(append([]NATRule{}, rules...), func(r NATRule) bool {
		return !c.User.InRegion(r.Region) || in.Region != "" && in.Region != r.Region
	})}, err
}

func (n NATRuleName) object() string { return "nat-rule/" + n.Region + "/" + n.Name }

// check refuses a rule that contradicts another.
func check(c *api.Call, r *NATRule, rules []NATRule) error {
	for i := range rules {
		if o := &rules[i]; o.NATRuleName != r.NATRuleName && o.clashes(r) {
			other := "a rule of another region"
			if c.User.InRegion(o.Region) {
				other = "the rule " + o.Name
			}
			return fault.New(fault.Conflict, "public", r.Public, other+" has these ports at the same time",
				"end that rule first, or check the addresses and times")
		}
	}
	return nil
}

func (s service) add(ctx context.Context, tx store.Tx, c *api.Call, in NATRule) (NATRule, error) {
	c.Object = in.object()
	if _, err := s.Core.Registry.GetTx(ctx, tx, "region", in.Region); err != nil {
		return in, err
	}
	if err := in.complete(s.CoreNow()); err != nil {
		return in, err
	}
	if in.NAS != "" {
		nas, err := s.Core.Accounts.Stores(tx).RegisteredNAS(ctx, in.NAS)
		if err != nil {
			return in, err
		}
		if len(nas) == 0 || nas[0].Region != in.Region {
			return in, fault.Bad("nas", in.NAS, "the region has no such NAS", "register it first, or check its name")
		}
	}
	rules, err := Rules(ctx, tx)
	if err != nil {
		return in, err
	}
	if _, err := find(rules, in.NATRuleName); err == nil {
		return in, fault.New(fault.Exists, "name", in.Name, "the region has a rule of this name", "end that rule, and add the new one under another name")
	}
	if err := check(c, &in, rules); err != nil {
		return in, err
	}
	if len(slices.DeleteFunc(rules, func(r NATRule) bool { return r.Region != in.Region })) >= maxRules {
		return in, fault.Bad("name", in.Name, fmt.Sprintf("the region has %d rules already", maxRules),
			"remove those that ended before the retention of sessions")
	}
	_, err = db.Exec(ctx, tx, "add a NAT rule", `INSERT INTO nat_rules (region, name, nas, private, public, first_port, ports, shared_by, from_at, until_at)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)`, in.Region, in.Name, in.NAS, in.Private, in.Public,
		in.FirstPort, in.Ports, in.SharedBy, in.From, in.Until)
	return in, err
}

func find(rules []NATRule, name NATRuleName) (NATRule, error) {
	if i := slices.IndexFunc(rules, func(r NATRule) bool { return r.NATRuleName == name }); i >= 0 {
		return rules[i], nil
	}
	return NATRule{}, fault.Missing("name", name.Name, "the NAT rule", "check its name and region")
}

// changing returns a rule, which the audit log gets as the value before, and all rules.
func changing(ctx context.Context, tx store.Tx, c *api.Call, name NATRuleName) (r NATRule, rules []NATRule, err error) {
	if rules, err = Rules(ctx, tx); err != nil {
		return r, nil, err
	}
	r, err = find(rules, name)
	c.Object, c.Before = name.object(), r
	return r, rules, err
}

func (s service) end(ctx context.Context, tx store.Tx, c *api.Call, in NATRuleEnd) (NATRule, error) {
	r, rules, err := changing(ctx, tx, c, in.NATRuleName)
	if err != nil {
		return r, err
	}
	now := s.CoreNow()
	switch {
	case in.Until != nil:
		r.Until = in.Until
	case r.Until != nil && r.Until.Before(now):
		return r, fault.New(fault.Conflict, "until", "", "the rule has ended already", "give a time to correct its end")
	default:
		r.Until = &now
	}
	if err := r.complete(now); err != nil {
		return r, err
	}
	if err := check(c, &r, rules); err != nil {
		return r, err
	}
	_, err = db.Exec(ctx, tx, "end a NAT rule", `UPDATE nat_rules SET until_at = $3 WHERE region = $1 AND name = $2`, r.Region, r.Name, r.Until)
	return r, err
}

func remove(ctx context.Context, tx store.Tx, c *api.Call, in NATRuleName) (NATRuleName, error) {
	if _, _, err := changing(ctx, tx, c, in); err != nil {
		return in, err
	}
	_, err := db.Exec(ctx, tx, "remove a NAT rule", `DELETE FROM nat_rules WHERE region = $1 AND name = $2`, in.Region, in.Name)
	return in, err
}
