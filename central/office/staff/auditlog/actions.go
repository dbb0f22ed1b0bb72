package auditlog

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/internal/web"
)

// action is a kind of entry: an event, or a route that changes something.
type action struct {
	name    string // the event, or the route's method and path with wildcards
	label   string // in English
	tone    web.Tone
	pattern *regexp.Regexp // in the syntax that Go and both databases share
}

var wildcard = regexp.MustCompile(`\\\{\w+\\\}`)

// knownActions lists routes with fewer wildcards first, which is how the router prefers them.
func knownActions(routes []api.Route) []action {
	all := []action{
		{name: "bootstrap", label: web.Mark("First admin created")},
		{name: "export", label: web.Mark("List exported")},
		{name: "GET /v1/customers/{id}/personal", label: web.Mark("Personal data revealed")},
		{name: "GET /v1/customers/{id}/export", label: web.Mark("Personal data exported")},
		{name: "customer access changed", label: web.Mark("Customer's contacts or access changed")},
		{name: "sign-in", label: web.Mark("Signed in")},
		{name: "sign-out", label: web.Mark("Signed out")},
		{name: "password changed", label: web.Mark("Password changed")},
		{name: "password set by link", label: web.Mark("Password set by link")},
		{name: "two-step sign-in enabled", label: web.Mark("Two-step sign-in turned on")},
		{name: "two-step sign-in disabled", label: web.Mark("Two-step sign-in turned off")},
		{name: "sign-in failed", label: web.Mark("Sign-in failed"), tone: web.Warn},
		{name: "sign-in throttled", label: web.Mark("Sign-ins throttled"), tone: web.Bad},
		{name: "token refused", label: web.Mark("API token refused"), tone: web.Warn},
		{name: "token throttled", label: web.Mark("API tokens throttled"), tone: web.Bad},
		{name: "disclosure throttled", label: web.Mark("Too many customers revealed or exported"), tone: web.Bad},

		// Only entries from before 0.6.0 name these routes.
		{name: "POST /v1/customers/{id}/services", label: web.Mark("Service added")},
		{name: "POST /v1/subscribers", label: web.Mark("Subscribers created")},
		{name: "POST /v1/operators", label: web.Mark("User created with a token")},
		{name: "POST /v1/operators/revoke", label: web.Mark("User revoked")},
	}
	labels := routeLabels()
	for _, r := range routes {
		if r.Changes {
			all = append(all, action{name: r.Pattern(), label: cmp.Or(labels[r.Path], r.Summary, r.Pattern())})
		}
	}
	for i, a := range all {
		all[i].pattern = regexp.MustCompile("^" + wildcard.ReplaceAllString(regexp.QuoteMeta(a.name), "[^/]+") + "$")
	}
	slices.SortStableFunc(all, func(a, b action) int { return strings.Count(a.name, "{") - strings.Count(b.name, "{") })
	return all
}

// describe returns the kind of an entry's action.
func (s *service) describe(name string) action {
	if i := slices.IndexFunc(s.actions(), func(a action) bool { return a.pattern.MatchString(name) }); i >= 0 {
		return s.actions()[i]
	}
	return action{name: name, label: name}
}
