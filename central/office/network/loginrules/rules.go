package loginrules

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/loginrule"
)

// RulesScope says where login rules apply.
type RulesScope struct {
	Region string `json:"region" minLength:"1"`
	NAS    string `doc:"If absent, every NAS of the region that has no rules of its own." json:"nas,omitempty" maxLength:"64"`
}

func (s RulesScope) object() string {
	return strings.TrimSuffix("login-rules/"+s.Region+"/"+s.NAS, "/")
}

// LoginRules are the rules of a region or NAS.
type LoginRules struct {
	RulesScope
	loginrule.Rules
}

type listRulesRequest struct {
	Region string `json:"-" query:"region"`
}

func (s service) listRules(ctx context.Context, tx store.Tx, c *api.Call, in listRulesRequest) (api.List[LoginRules], error) {
	out := api.List[LoginRules]{Items: []LoginRules{}}
	all, err := regionsettings.List[loginrule.Rules](ctx, tx, loginrule.KindRules)
	for _, r := range all {
		if c.User.InRegion(r.Region) && (in.Region == "" || in.Region == r.Region) {
			out.Items = append(out.Items, LoginRules{RulesScope{r.Region, loginrule.NASOfKey(r.Key)}, r.Value})
		}
	}
	slices.SortStableFunc(out.Items, func(a, b LoginRules) int { return cmp.Compare(a.Region, b.Region) })
	return out, err
}

func (s service) setRules(ctx context.Context, tx store.Tx, c *api.Call, in LoginRules) (LoginRules, error) {
	if err := checkRules(&in.Rules); err != nil {
		return in, err
	}
	if err := s.beforeChange(ctx, tx, c, in.RulesScope); err != nil {
		return in, err
	}
	return in, regionsettings.Put(ctx, s.Env, tx, rulesRef(in.Region, in.NAS), in.Rules)
}

func (s service) removeRules(ctx context.Context, tx store.Tx, c *api.Call, in RulesScope) (RulesScope, error) {
	if err := s.beforeChange(ctx, tx, c, in); err != nil {
		return in, err
	}
	return in, regionsettings.Delete(ctx, s.Env, tx, rulesRef(in.Region, in.NAS))
}

// beforeChange checks that the region and NAS exist, and gives the audit log their present rules.
func (s service) beforeChange(ctx context.Context, tx store.Tx, c *api.Call, in RulesScope) error {
	if _, err := s.Core.Registry.GetTx(ctx, tx, "region", in.Region); err != nil {
		return err
	}
	if in.NAS != "" {
		if _, err := s.nasIn(ctx, tx, in.Region, "nas", in.NAS); err != nil {
			return err
		}
	}
	old, err := regionsettings.Get[loginrule.Rules](ctx, tx, rulesRef(in.Region, in.NAS))
	if c.Object = in.object(); old != nil {
		c.Before = LoginRules{in, *old}
	}
	return err
}

func checkRules(r *loginrule.Rules) error {
	var c fault.Collector
	for _, realm := range r.Realms {
		odd := strings.ContainsAny(realm, `@/\*,`) || strings.ContainsFunc(realm, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) })
		c.Need(realm != "" && len(realm) <= maxName && !odd, "realms", realm, "not a realm", "write one name without @, such as isp.example")
	}
	for _, kind := range r.IdentifyBy {
		c.Need(slices.Contains(loginrule.Types(), kind), "identify_by", kind, "not a type of identifier", "use "+strings.Join(loginrule.Types(), ", "))
	}
	c.Need(!r.NoPassword || len(r.IdentifyBy) > 0, "identify_by", "", "a login without a password needs an identifier", "choose at least one type")
	return c.Err()
}

// nasIn reads the NAS that a field names, which must be of the region.
func (s service) nasIn(ctx context.Context, tx store.Tx, region, field, id string) (accounts.NAS, error) {
	found, err := s.DB.Accounts(tx).RegisteredNAS(ctx, id)
	if err != nil {
		return accounts.NAS{}, err
	}
	if len(found) == 0 || found[0].Region != region {
		return accounts.NAS{}, fault.Bad(field, id, "the region has no such NAS", "register it first, or check its name")
	}
	return found[0], nil
}
