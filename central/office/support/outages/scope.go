package outages

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/support/outages/impact"
)

// withList lets a route take 10 000 logins of the greatest length.
func withList(o api.Op) api.Op {
	o.MaxBody = 3 << 20
	return o
}

// setScope gives an outage its regions and its scope. It returns the services of a new list of customers.
func (s *service) setScope(
	ctx context.Context, tx store.Tx, user access.Principal, o *Outage, in *Announcement,
) ([]string, error) {
	before := *cmp.Or(o.Scope, &impact.OutageScope{})
	scope := *cmp.Or(in.Scope, &before)
	var faults fault.Collector
	checkText(&faults, "nas", &scope.NAS, false)
	checkText(&faults, "prefix", &scope.Prefix, false)
	checkText(&faults, "tag", &scope.Tag, false)
	faults.Need(scope.Listed == 0 || before.Listed > 0 || len(in.Customers) > 0, "customers", "",
		"this field is required", "fill it in")
	if err := faults.Err(); err != nil {
		return nil, err
	}
	listed, err := listServices(ctx, tx, user, in.Customers)
	if err != nil {
		return nil, err
	}
	if scope.Listed != 0 || len(listed) > 0 {
		scope.Listed = cmp.Or(len(listed), before.Listed)
	}
	if o.Scope = &scope; scope == (impact.OutageScope{}) {
		o.Scope = nil
	}
	regions, err := s.regionsFor(ctx, tx, user, scope, in)
	if err != nil {
		return nil, err
	}
	if !covers(user, regions) {
		return nil, errBeyondRegions("regions")
	}
	o.Regions = append([]string{}, slices.Compact(slices.Sorted(slices.Values(regions)))...)
	return listed, s.API.CheckRegions(ctx, tx, "regions", regions)
}

// regionsFor returns the regions that a request names, or that follow from its scope.
func (s *service) regionsFor(
	ctx context.Context, tx store.Tx, user access.Principal, scope impact.OutageScope, in *Announcement,
) ([]string, error) {
	switch {
	case scope.NAS != "":
		found, err := s.DB.Accounts(tx).RegisteredNAS(ctx, scope.NAS)
		if err != nil {
			return nil, err
		}
		if len(found) == 0 || !user.InRegion(found[0].Region) {
			return nil, fault.Bad("nas", scope.NAS, "there is no such NAS in your regions",
				"copy its id from the region's page")
		}
		return []string{found[0].Region}, nil
	case in.AllRegions != (len(in.Regions) > 0):
		return in.Regions, nil
	case !in.AllRegions && (scope.Tag != "" || scope.Listed > 0):
		return user.Regions, nil
	}
	return nil, fault.Bad("regions", "", "it is not clear where the outage is", "choose either some regions or all regions")
}

var accountNumber = regexp.MustCompile(`^[0-9]{1,18}$`)

// listServices returns the ids of the services that logins, account numbers or ids of customers name, in that order of
// preference. Each must name one in the user's regions.
func listServices(ctx context.Context, tx store.Tx, user access.Principal, keys []string) ([]string, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	numbers := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !accountNumber.MatchString(key) })
	const joined = `, s.id, s.home FROM published.subscriptions AS s JOIN published.accounts AS a ON a.id = s.account WHERE `
	rows, err := db.Rows[struct {
		Choice        int
		Key, ID, Home string
	}](ctx, tx, "find listed services", `SELECT 1 AS choice, s.login AS key`+joined+`s.login = ANY($1::TEXT[]) AND $3::BOOL
		UNION ALL SELECT 2, a.number::TEXT`+joined+`a.number = ANY($2::TEXT[]::INT8[])
		UNION ALL SELECT 3, a.customer`+joined+`a.customer = ANY($1::TEXT[]) ORDER BY choice`,
		keys, numbers, user.Can(access.PersonalRead))
	if err != nil {
		return nil, err
	}
	chosen, ids := map[string]int{}, map[string]bool{}
	for _, r := range rows {
		if user.InRegion(r.Home) && cmp.Or(chosen[r.Key], r.Choice) == r.Choice {
			chosen[r.Key], ids[r.ID] = r.Choice, true
		}
	}
	for _, key := range keys {
		if chosen[key] == 0 {
			return nil, fault.Bad("customers", key, fmt.Sprintf("%.100q names no service in your regions", key),
				"give a login or an account number")
		}
	}
	return slices.Sorted(maps.Keys(ids)), nil
}
