package api

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/format/bounded"
	"meridian/internal/pure/feed"
)

// Allows reports whether a user may call the route at all. What a request names may still be refused.
func (r *Route) Allows(user access.Principal) bool { return r.permit(user) == nil }

// permit checks what can be decided without reading the request.
func (r *Route) permit(user access.Principal) error {
	if !user.Can(r.Permission) && !slices.ContainsFunc(r.Or, user.Can) {
		return lacks(user, r.Permission)
	}
	for _, need := range r.And {
		if !user.Can(need) {
			return lacks(user, need)
		}
	}
	// These two permissions show fields. Alone, they open no customer's records.
	if (r.Permission == access.MoneyRead || r.Permission == access.PersonalRead) && !user.Can(access.CustomersRead) {
		for _, kind := range r.Refs {
			if kind != RegionRef && kind != NASRef {
				return lacks(user, access.CustomersRead)
			}
		}
	}
	if r.Scope == National && user.Limited() {
		return errNational(user)
	}
	return nil
}

func lacks(user access.Principal, need access.Permission) error {
	return fault.New(fault.Forbidden, "Authorization", string(user.Role), "your role does not allow this",
		"ask an admin for a role with the permission "+string(need))
}

func errNational(user access.Principal) error {
	return fault.New(fault.Forbidden, "Authorization", strings.Join(user.Regions, ", "),
		"this concerns all regions, and you are limited to some", "ask a colleague who has no region limit")
}

// demand is what one request asks of its user.
type demand struct {
	permission access.Permission
	refs       []Ref
	summary    string // of a proposal, if it is not the route's
}

// of returns what a request asks of its approver. who may be nil.
func (d demand) of(who *Approver) demand {
	if who == nil {
		return d
	}
	refs := mapped(who.Regions, func(name string) Ref { return Ref{Field: "region", Kind: RegionRef, ID: name} })
	return demand{permission: who.Permission, refs: refs, summary: who.Summary}
}

// asking adds to a proposal's summary why its request has asked for approval.
func (d demand) asking(route *Route, asks access.Asks) demand {
	for _, ask := range asks {
		d.summary = cmp.Or(d.summary, route.Summary) + "; " + ask.Why + ": " + ask.Detail
	}
	return d
}

// demandOf reads from a request the objects that it names.
func (r *Route) demandOf(req request) demand {
	d := demand{permission: r.Permission}
	if r.refine == nil && !req.user.Limited() && len(req.user.Limits) == 0 {
		return d
	}
	f := fieldsOf(req)
	for name, kind := range r.Refs {
		d.name(f, name, kind)
	}
	if r.refine != nil {
		r.refine(f, &d)
	}
	slices.SortStableFunc(d.refs, func(a, b Ref) int { return strings.Compare(a.Field, b.Field) })
	return d
}

func (d *demand) name(f fields, name string, kind Kind) {
	for _, id := range f.all(name) {
		d.refs = append(d.refs, Ref{Field: name, Kind: kind, ID: id})
	}
}

// refineOrder picks the permission by the order's action, and checks where it sends an account or money.
func refineOrder(f fields, d *demand) {
	action := ""
	if given := f.inBody("action"); len(given) > 0 {
		action = given[0]
	}
	switch feed.Action(action) {
	case feed.ActionDebit, feed.ActionTransfer:
		d.permission = access.BalancesAdjust
		d.name(f, "to", AccountRef)
	case feed.ActionMove:
		d.name(f, "to", RegionRef)
	default:
	}
}

// admit checks a request's permission and regions.
func (a *API) admit(ctx context.Context, tx store.Tx, route *Route, user access.Principal, d demand) error {
	if route.refine != nil && !user.Can(d.permission) {
		return lacks(user, d.permission)
	}
	if !user.Limited() {
		return nil
	}
	if route.Scope == ByRef && len(d.refs) == 0 {
		for name, kind := range route.Refs {
			if kind == RegionRef { // a handler may take no region for all of them
				return fault.Bad(name, "", "the region is missing", "name one of your regions: "+strings.Join(user.Regions, ", "))
			}
		}
	}
	return a.CheckScope(ctx, tx, user, d.refs...)
}

// admitRead is admit for a request that has no transaction yet.
func (a *API) admitRead(r *http.Request, route *Route, req request) error {
	if !req.user.Limited() {
		return nil
	}
	return a.Runner.View(r.Context(), "check regions", func(ctx context.Context, tx store.Tx) error {
		return a.admit(ctx, tx, route, req.user, route.demandOf(req))
	})
}

// fields finds the values of a request as its handler will read them.
type fields struct {
	req  request
	body any
}

func fieldsOf(req request) fields {
	f := fields{req: req}
	d, err := bounded.JSONDecoder(req.body)
	if err != nil { // an upload that is not JSON: readRequest has refused any other
		return f
	}
	d.UseNumber()
	_ = d.Decode(&f.body) // the handler refuses a body that is not JSON, or that repeats a key
	return f
}

// all returns the values of a path parameter, query parameter or JSON field.
func (f fields) all(name string) []string {
	out := append(f.inBody(name), f.req.path(name))
	for _, value := range f.req.query[name] {
		out = append(append(out, value), strings.Split(value, ",")...)
	}
	return slices.Compact(slices.DeleteFunc(out, func(s string) bool { return s == "" || strings.ContainsRune(s, 0) }))
}

// inBody returns the strings at a dotted path, through any arrays on the way. Like encoding/json,
// it matches keys in any letter case.
func (f fields) inBody(path string) []string { return stringsAt(f.body, path) }

func stringsAt(value any, path string) (out []string) {
	switch value := value.(type) {
	case string:
		if path == "" && value != "" {
			return []string{value}
		}
	case []any:
		for _, item := range value {
			out = append(out, stringsAt(item, path)...)
		}
	case map[string]any:
		name, rest, _ := strings.Cut(path, ".")
		for key, item := range value {
			if path != "" && strings.EqualFold(key, name) {
				out = append(out, stringsAt(item, rest)...)
			}
		}
	}
	return out
}
