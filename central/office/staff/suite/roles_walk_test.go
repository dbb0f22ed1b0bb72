package suite_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/testkit"
)

// mayRefuse lists the routes that can refuse an admitted user because of what the request asks.
// Their own tests cover when they do.
var mayRefuse = []string{"POST /v1/orders", "POST /v1/mass-changes", "POST /v1/proposals/decide", "POST /v1/approvals/{id}/withdraw"}

type walk struct {
	*testing.T
	centre       *testkit.World
	north, south site
	seen         *sync.Map // markers that some response showed
	harmless     *sync.Map // pieces of responses that have no marker
}

// TestWalk calls every registered route and page as every built-in role, with and without a region
// limit. A feature is included as soon as it registers.
//
//meridian:deep
//meridian:norace
func TestWalk(t *testing.T) {
	c := testkit.Start(t)
	w := walk{T: t, centre: c, north: furnish(t, c, "north"), south: furnish(t, c, "south"), seen: &sync.Map{}}
	w.harmless = &sync.Map{}
	testkit.Eventually(t, "the customers can be found", func() bool {
		return strings.Count(c.Do(get, "/v1/customers?search=Zebulon", "", nil).Body, "Zebulon") >= 2
	})
	c.Post("/v1/roles", `{"name":"spare","permissions":[]}`, nil) // for the walk to edit
	var users []testkit.User
	for _, role := range slices.Backward(access.DefaultRoles()) { // the admin, who can change most, goes last
		users = append(users, c.User(string(role.Name)+"-north", role.Name, "north"), c.User(string(role.Name)+"-all", role.Name))
	}
	routes, pages := c.Env.API.Routes(), c.Env.Console.Registered()
	for i := range routes {
		w.checkDeclaration(&routes[i])
	}
	// Reads come first, because writes may erase the markers.
	for _, method := range []string{get, post} {
		var wg sync.WaitGroup
		for _, u := range users {
			wg.Go(func() {
				for _, page := range pages {
					if page.Method == method {
						w.walkPage(u, page)
					}
				}
				for i := range routes {
					if routes[i].Method == method {
						w.walkRoute(u, &routes[i])
					}
				}
			})
			if method == post || !u.Principal.Limited() { // two users read at a time, and one writes
				wg.Wait()
			}
		}
	}
	for _, marker := range []*regexp.Regexp{southern, personal, amounts} {
		if _, seen := w.seen.Load(marker); !seen {
			t.Errorf("no response showed %s, so the walk proves nothing about it", marker)
		}
	}
	t.Logf("walked %d routes and %d pages as %d users", len(routes), len(pages), len(users))
}

func (w walk) checkDeclaration(r *api.Route) {
	if !r.Permission.Known() || !slices.Contains([]api.Scope{api.Shared, api.ByRef, api.Filtered, api.National}, r.Scope) {
		w.Errorf("%s names no permission or no scope", r.Pattern())
	}
	for name := range r.Refs {
		if !hasField(r.In, name) && !strings.Contains(r.Path, "{"+name+"}") {
			w.Errorf("%s: Refs names %s, which the request does not have", r.Pattern(), name)
		}
	}
	limited := func(p access.Permission) bool {
		return slices.Contains(access.LimitedPermissions(), access.LimitedBy(p))
	}
	if r.Amount != "" && (!hasField(r.In, r.Amount) || !limited(r.Permission) && !slices.ContainsFunc(r.Or, limited)) {
		w.Errorf("%s: Amount must name a field, under a permission that can have a limit", r.Pattern())
	}
	booksNothing := []string{"/v1/accounts/{id}/payment-links", "/v1/accounts/{id}/pro-formas", "/v1/invoices/{id}/disputes", "/v1/tickets/disputes",
		"/v1/promotions", "/v1/promotions/{id}", "/v1/mass-changes"}
	if r.Amount == "" && !r.MayWait && r.Changes && hasField(r.In, "amount") && !slices.Contains(booksNothing, r.Path) {
		w.Errorf("%s takes an amount: set Amount, and call api.Count unless the core books it", r.Pattern())
	}
}

// admitted says whether the route's declaration lets a user in.
func admitted(u access.Principal, r *api.Route) bool {
	opensCustomer := (r.Permission == access.MoneyRead || r.Permission == access.PersonalRead) && len(r.Refs) > 0
	return (u.Can(r.Permission) || slices.ContainsFunc(r.Or, u.Can)) &&
		!slices.ContainsFunc(r.And, func(p access.Permission) bool { return !u.Can(p) }) &&
		(!opensCustomer || u.Can(access.CustomersRead)) &&
		(r.Scope != api.National || !u.Limited())
}

func (w walk) walkRoute(u testkit.User, r *api.Route) {
	for _, s := range w.sitesFor(u, admitted(u.Principal, r)) {
		for _, req := range s.requests(r) {
			got := u.Do(r.Method, req.target, "", req.body)
			what := fmt.Sprintf("%s as %s on %s", r.Pattern(), u.Principal.Login, s)
			refused, foreign := got.Status == http.StatusForbidden, !u.Principal.InRegion(s.region)
			switch {
			case !admitted(u.Principal, r) && !refused, foreign && req.namesObject && !refused:
				w.Errorf("%s: status %d, want 403: %.300s", what, got.Status, got.Body)
			case strings.Contains(req.target, "Zebulon") && !u.Principal.Can(access.PersonalRead): // a search by name may be refused
			case admitted(u.Principal, r) && !foreign && refused && !slices.Contains(mayRefuse, r.Pattern()):
				w.Errorf("%s: refused: %.300s", what, got.Body)
			case got.Status == http.StatusUnauthorized:
				w.Errorf("%s: an earlier request ended the user's token", what)
			}
			w.inspect(what, u, s, got.Status, got.Body, req.target+req.body)
		}
	}
}

func (w walk) walkPage(u testkit.User, page console.Page) {
	if !page.Public && !page.Permission.Known() {
		w.Errorf("the page %s names no permission", page.Path)
	}
	allowed := page.Public || u.Principal.Can(page.Permission)
	// The routes behind a page refuse other regions' objects, and customers' records to money:read alone.
	mayBeRefused := u.Principal.Limited() || page.Permission == access.MoneyRead && !u.Principal.Can(access.CustomersRead)
	if page.Path == "/console/region-actions" { // a page cannot name two permissions, so its route does
		allowed = u.Principal.Can(access.AssuranceManage) || u.Principal.Can(access.NetworkRead)
	}
	for _, s := range w.sitesFor(u, allowed) {
		path := s.fill(page.Path, nil)
		targets := []string{path}
		if page.Method == get && allowed && path == page.Path {
			targets = append(targets, path+"?"+url.Values{
				"q": {"Zebulon"}, "region": {s.region}, "ip": {s.value("", "ip")}, "address": {s.value("", "ip")},
			}.Encode())
		}
		for _, target := range targets {
			var got testkit.Page
			if page.Method == get {
				got = w.centre.Page(u, target)
			} else {
				got = w.centre.SubmitPage(u, target)
			}
			what := fmt.Sprintf("%s %s as %s", page.Method, target, u.Principal.Login)
			switch refused := got.Status == http.StatusForbidden; {
			case !allowed && !refused:
				w.Errorf("%s: status %d, want 403", what, got.Status)
			case allowed && refused && page.Method == get && !mayBeRefused:
				w.Errorf("%s: the page admits the user, and a route behind it does not: %.600s", what, got.Text())
			}
			w.inspect(what, u, s, got.Status, got.Body, target)
			if page.Path == console.HomePath && page.Method == get && u.Principal.InRegion(s.region) && target == path {
				w.followNavigation(u, got)
			}
		}
	}
}

var navigation, links = regexp.MustCompile(`(?s)<nav.*?</nav>`), regexp.MustCompile(`href="(/console/[^"?]*)"`)

// followNavigation checks that a user is offered no page which then refuses them.
func (w walk) followNavigation(u testkit.User, home testkit.Page) {
	for _, link := range links.FindAllStringSubmatch(navigation.FindString(home.Body), -1) {
		if got := w.centre.Page(u, link[1]); got.Status >= http.StatusBadRequest {
			w.Errorf("the navigation offers %s to %s, and its status is %d", link[1], u.Principal.Login, got.Status)
		}
	}
}

// sitesFor adds the other region's objects for a limited user who gets as far as naming them.
func (w walk) sitesFor(u testkit.User, allowed bool) []site {
	if allowed && u.Principal.Limited() {
		return []site{w.north, w.south}
	}
	return []site{w.north}
}

var southernID = regexp.MustCompile(`\w+-south|\bsouth\b`)

// inspect looks for what the user must not see. A response may repeat what its request said.
func (w walk) inspect(what string, u testkit.User, s site, status int, body, sent string) {
	if status >= http.StatusInternalServerError {
		w.Errorf("%s: status %d: %.300s", what, status, body)
	}
	body = w.withMarkers(body)
	for _, id := range []string{s.ids[api.EntryRef], url.PathEscape(s.ids[api.EntryRef]), "100.64.77.31"} {
		if strings.Contains(sent, id) || strings.Contains(sent, url.PathEscape(id)) {
			body = strings.ReplaceAll(body, id, "")
		}
	}
	for _, id := range southernID.FindAllString(sent, -1) {
		body = regexp.MustCompile(`(^|[^\w -]|is |region )`+id+`\b`).ReplaceAllString(body, "$1")
	}
	user := u.Principal
	for marker, hidden := range map[*regexp.Regexp]bool{
		southern: user.Limited(),
		amounts:  user.Role == access.NOC || !user.Can(access.MoneyRead),
		personal: user.Role == access.Analyst || !user.Can(access.PersonalRead),
	} {
		if _, seen := w.seen.Load(marker); seen && !hidden {
			continue
		}
		at := marker.FindStringIndex(body)
		if at == nil {
			continue
		}
		w.seen.Store(marker, true)
		if hidden {
			w.Errorf("%s: shows %q in …%s…", what, body[at[0]:at[1]], body[max(at[0]-80, 0):min(at[1]+40, len(body))])
		}
	}
}

// withMarkers keeps the pieces of a response that have a marker. Pages repeat most of their pieces, and matching is slow.
func (w walk) withMarkers(body string) string {
	var kept strings.Builder
	for piece := range strings.SplitAfterSeq(body, ">") {
		if _, known := w.harmless.Load(piece); known {
			continue
		}
		if southern.MatchString(piece) || amounts.MatchString(piece) || personal.MatchString(piece) {
			kept.WriteString(piece)
		} else {
			w.harmless.Store(strings.Clone(piece), true)
		}
	}
	return kept.String()
}

type request struct {
	target, body string
	namesObject  bool // one of the route's Refs is set
}

var wildcard = regexp.MustCompile(`\{(\w+)(\.\.\.)?\}`)

func (s site) fill(path string, refs api.Refs) string {
	return wildcard.ReplaceAllStringFunc(path, func(m string) string {
		name := strings.Trim(m, "{.}")
		return url.PathEscape(cmp.Or(s.ids[refs[name]], s.value(path, name), "unknown"))
	})
}

// requests makes a route's request with as few parameters as possible and, for a GET, one with filters.
func (s site) requests(r *api.Route) []request {
	least := request{target: s.fill(r.Path, r.Refs)}
	required, all, body := url.Values{}, url.Values{}, map[string]any{}
	for name, kind := range r.Refs {
		switch id := s.ids[kind]; {
		case id == "":
		case strings.Contains(r.Path, "{"+name+"}"):
			least.namesObject = true
		case r.Method == get:
			all.Set(name, id)
		case hasQuery(r.In, name):
			required.Set(name, id)
			least.namesObject = true
		default:
			setAt(body, r.In, name, id)
			least.namesObject = true
		}
	}
	filtered := request{namesObject: least.namesObject || len(all) > 0}
	for _, f := range fieldsOf(r.In) {
		if name := f.Tag.Get("query"); name != "" && f.Tag.Get("enum") == "" && s.value("", name) != "" {
			all.Set(name, cmp.Or(all.Get(name), s.value("", name)))
			if f.Tag.Get("required") == "true" {
				required.Set(name, all.Get(name))
			}
		}
		if name, options, _ := strings.Cut(f.Tag.Get("json"), ","); body[name] == nil && options == "" &&
			f.Type.Kind() == reflect.String && s.value("", name) != "" {
			body[name] = s.value("", name)
		}
	}
	filtered.target = least.target + "?" + all.Encode()
	least.target += "?" + required.Encode()
	if r.Method == post {
		text, _ := json.Marshal(body) // it holds only strings
		least.body = string(text)
	}
	if r.Method == post || len(all) == len(required) {
		return []request{least}
	}
	return []request{least, filtered}
}

func element(t reflect.Type) reflect.Type {
	for t != nil && (t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice) {
		t = t.Elem()
	}
	return t
}

func fieldsOf(t reflect.Type) []reflect.StructField {
	if t = element(t); t == nil || t.Kind() != reflect.Struct {
		return nil
	}
	return reflect.VisibleFields(t)
}

func fieldOf(t reflect.Type, name string) (reflect.StructField, bool) {
	for _, f := range fieldsOf(t) {
		if key, _, _ := strings.Cut(f.Tag.Get("json"), ","); key == name || f.Tag.Get("query") == name || f.Tag.Get("path") == name {
			return f, true
		}
	}
	return reflect.StructField{}, false
}

func hasField(t reflect.Type, path string) bool {
	name, rest, nested := strings.Cut(path, ".")
	f, ok := fieldOf(t, name)
	return ok && (!nested || hasField(f.Type, rest))
}

func hasQuery(t reflect.Type, name string) bool {
	f, _ := fieldOf(t, name)
	return f.Tag.Get("query") != ""
}

// setAt sets a dotted path in a JSON object of type t.
func setAt(object map[string]any, t reflect.Type, path, value string) {
	name, rest, nested := strings.Cut(path, ".")
	f, ok := fieldOf(t, name)
	var inner any = value
	if nested {
		child := map[string]any{}
		setAt(child, f.Type, rest, value)
		inner = child
	}
	if ok && f.Type.Kind() == reflect.Slice {
		list, _ := object[name].([]any)
		inner = append(list, inner)
	}
	object[name] = inner
}

// The walk holds routes to their declarations. This holds the declarations to the roles' purposes.
func TestWhatEachRoleIsFor(t *testing.T) {
	routes := testkit.Shared(t).Env.API.Routes()
	for pattern, want := range map[string]string{
		"POST /v1/deposits":               "admin agent cashier finance operator",
		"POST /v1/chargebacks":            "admin finance operator",
		"POST /v1/subscriptions":          "admin agent operator",
		"POST /v1/nas/remove":             "admin noc operator",
		"POST /v1/offerings":              "admin marketer",
		"POST /v1/regions/close":          "admin",
		"POST /v1/proposals/decide":       "admin finance",
		"POST /v1/users":                  "admin",
		"GET /v1/accounts/{id}/statement": "admin agent cashier finance analyst security operator auditor",
		"GET /v1/payments":                "admin agent cashier finance analyst security operator auditor",
		"GET /v1/audit":                   "admin security operator auditor",
	} {
		r := routes[slices.IndexFunc(routes, func(r api.Route) bool { return r.Pattern() == pattern })]
		got := slices.DeleteFunc(access.DefaultRoles(), func(d access.RoleDefinition) bool {
			return !r.Allows(access.PrincipalOf(access.Operator{Role: d.Name}))
		})
		if names := strings.Join(got.Names(), " "); names != want {
			t.Errorf("%s admits %s, want %s", pattern, names, want)
		}
	}

	// The first release let an auditor read everything, and an operator also make these changes.
	reads := regexp.MustCompile(
		`^GET /v1/(installation|customers(/\{id\})?|accounts(/\{id\}(/statement|/period)?)?|subscriptions(/\{id\}(/live)?)?|orders/\{id\}|` +
			`regions(/late|/\{name\}/nodes)?|offerings(/\{id\}/budgets)?|tables|catalog/status|reviews|usage|` +
			`nas|partners|taxes(/report)?|entries/\{id\}/why|audit)$`)
	clerical := regexp.MustCompile(`^POST /v1/(customers(/change)?|accounts(/overdue)?|subscriptions(/password|` +
		`/address|/birthday)?|nas(/\w+)?|deposits|chargebacks|orders|imports/subscribers(/check)?)$`)
	managing := regexp.MustCompile(`^POST /v1/(offerings|taxes|tables|proposals/decide|rerate|regions(/[\w/-]+)?)$`)
	auditor, operator := access.PrincipalOf(access.Operator{Role: access.ReadOnly}), access.PrincipalOf(access.Operator{Role: access.Writer})
	for _, r := range routes {
		read, clerk := reads.MatchString(r.Pattern()), clerical.MatchString(r.Pattern())
		if (read || clerk || managing.MatchString(r.Pattern())) && (r.Allows(auditor) != read || r.Allows(operator) != (read || clerk)) {
			t.Errorf("%s: auditor %v, operator %v", r.Pattern(), r.Allows(auditor), r.Allows(operator))
		}
	}
}
