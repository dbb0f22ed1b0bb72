package suite_test

import (
	"encoding/json"
	"maps"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/testkit"
	"meridian/central/office/testkit/portaltest"
	"meridian/internal/process/requests"
)

// walk is a customer who tries the ids of another, the owner.
type walk struct {
	portalWorld
	me, owner holder
	unknown   ids
	routes    []portal.Route
	pages     []portal.Page
}

// TestIsolation calls every registered route and page. A feature is included as soon as it registers, and the test
// fails until the fixture can call it with success.
//
//meridian:deep
//meridian:norace
func TestIsolation(t *testing.T) {
	t.Parallel()
	w := walk{portalWorld: startPortal(t), unknown: ids{}}
	w.openShop()
	w.me, w.owner = w.furnish("Mallory", "90.00"), w.furnish(marker, "7351.00")
	for kind := range w.owner.ids {
		w.unknown[kind] = "unknown"
	}
	w.unknown["line"] = "1"
	p := w.Server.Office().Portal
	w.routes, w.pages = p.Routes(), p.Registered()
	slices.SortStableFunc(w.routes, func(a, b portal.Route) int { return comesLast[a.ID] - comesLast[b.ID] })

	before := w.snapshot(w.owner)
	w.foreignRoutes()
	w.foreignPages()
	w.withoutSession()
	w.switchedOff()
	w.readOnly()
	w.Equal("the owner's data", w.snapshot(w.owner), before)
	w.asOwner()
	if w.snapshot(w.owner) == before {
		t.Error("the snapshot does not show the owner's own changes")
	}
	t.Logf("walked %d routes and %d pages", len(w.routes), len(w.pages))

	w.run(t, "branches", func() { branches(w.portalWorld) })
	w.run(t, "fresh codes", func() { freshCodes(w.portalWorld, w.me.number) })
}

func endsSession(path string) bool { return strings.HasSuffix(path, "/sign-out") }

func kindOf(f reflect.StructField) string {
	return strings.Trim(strings.TrimSuffix(f.Tag.Get("own"), ",optional"), "-")
}

// nested reports whether an owned id lies deeper in a type than call can reach.
func nested(t reflect.Type) bool {
	if k := t.Kind(); k == reflect.Pointer || k == reflect.Slice || k == reflect.Map {
		return nested(t.Elem())
	}
	return t.Kind() == reflect.Struct && slices.ContainsFunc(reflect.VisibleFields(t), func(f reflect.StructField) bool {
		return f.IsExported() && (kindOf(f) != "" || nested(f.Type))
	})
}

// call sends a valid request. Its required ids come from have, and values replaces any field.
func (w walk) call(c *portaltest.Client, r portal.Route, have ids, values object) testkit.Response {
	path, query, body, sample := r.Path, url.Values{}, object{}, w.samples(have)[r.ID]
	for kind, id := range w.owner.ids { // a route must ignore the parameters that it does not declare
		query.Set(kind, id)
	}
	for _, f := range reflect.VisibleFields(r.In) {
		name, kind := portal.FieldName(f), kindOf(f)
		if kind != "" && have[kind] == "" || !f.Anonymous && nested(f.Type) {
			w.T.Fatalf("%s: the fixture has no id for %s", r.Pattern(), name)
		}
		query.Del(name)
		var value any
		switch example := f.Tag.Get("example"); {
		case values[name] != nil:
			value = values[name]
		case sample[name] != nil:
			value = sample[name]
		case kind != "" && kind == f.Tag.Get("own"):
			value = have[kind]
		case f.Tag.Get("path") != "":
			value = have[name]
		case example != "" && (f.Type.Kind() == reflect.String || f.Tag.Get("json") == "-"):
			value = example
		case example != "":
			value = json.RawMessage(example)
		default:
			continue
		}
		switch {
		case f.Tag.Get("path") != "":
			path = strings.Replace(path, "{"+name+"}", url.PathEscape(value.(string)), 1)
		case f.Tag.Get("query") != "":
			query.Set(name, value.(string))
		default:
			body[name] = value
		}
	}
	return c.Do(r.Method, path+"?"+query.Encode(), "", body)
}

var wildcard = regexp.MustCompile(`\{(\w+)\}`)

// open requests a page with some ids in its path, and others in its query and form.
func (w walk) open(c *portaltest.Client, page portal.Page, inPath, inQuery, inForm ids) testkit.Page {
	path := wildcard.ReplaceAllStringFunc(page.Path, func(m string) string {
		id := inPath[strings.Trim(m, "{}")]
		if id == "" {
			w.T.Fatalf("the page %s: the fixture has no id for %s", page.Path, m)
		}
		return url.PathEscape(id)
	})
	query, form := url.Values{}, formValues()
	for kind, id := range inQuery {
		query.Set(kind, id)
	}
	for kind, id := range inForm {
		form = append(form, kind, id)
	}
	if path += "?" + query.Encode(); page.Method == get {
		return c.Page(path)
	}
	return c.SubmitPage(path, form...)
}

func (w walk) noLeak(what string, status int, text string) {
	if status >= 500 || w.owner.shownIn(text) {
		w.T.Errorf("%s: status %d: %.600s", what, status, text)
	}
}

func (w walk) foreignRoutes() {
	before := w.snapshot(w.me)
	for _, r := range w.routes {
		for _, f := range reflect.VisibleFields(r.In) {
			name, kind := portal.FieldName(f), kindOf(f)
			if kind == "" {
				if id := w.owner.ids[name]; id != w.me.ids[name] { // its handler looks it up within an owned object
					w.Equal(r.Pattern()+" with a foreign "+name, w.call(w.me.Client, r, w.me.ids, object{name: id}).Status, 404)
				}
				continue
			}
			one := w.call(w.me.Client, r, w.me.ids, object{name: w.owner.ids[kind]})
			w.Equal(r.Pattern()+" with a foreign and an unknown "+name, one, w.call(w.me.Client, r, w.me.ids, object{name: "unknown"}))
			for _, got := range []testkit.Response{one, w.call(w.me.Client, r, w.owner.ids, object{name: w.owner.ids[kind]})} {
				if got.Status != 404 || !strings.Contains(got.Body, portal.NotYours) {
					w.T.Errorf("%s with a foreign %s: %v", r.Pattern(), name, got)
				}
			}
		}
	}
	w.Equal("the caller's own data", w.snapshot(w.me), before)
	for _, r := range w.routes {
		if !endsSession(r.Path) {
			got := w.call(w.me.Client, r, w.me.ids, nil)
			w.noLeak(r.Pattern(), got.Status, got.Body)
		}
	}
}

func (w walk) foreignPages() {
	for _, page := range w.pages {
		what, mine, theirs := page.Method+" "+page.Path, w.me.ids, w.owner.ids
		if endsSession(page.Path) || page.Public && wildcard.MatchString(page.Path) { // a secret link is its holder's key
			continue
		}
		inMyAccount := maps.Clone(theirs)
		for _, kind := range []string{"account", "subscription", "ticket"} {
			inMyAccount[kind] = mine[kind]
		}
		for _, x := range [][3]ids{{mine, theirs, theirs}, {mine, mine, theirs}, {inMyAccount, inMyAccount, inMyAccount}} {
			got := w.open(w.me.Client, page, x[0], x[1], x[2])
			w.noLeak(what, got.Status, got.Text())
		}
		if wildcard.MatchString(page.Path) {
			got := w.open(w.me.Client, page, theirs, nil, nil)
			w.Equal(what+" with foreign ids", got.Status, 404)
			unknown := w.open(w.me.Client, page, w.unknown, nil, nil)
			w.Equal(what+" with foreign and unknown ids", withoutRequestID(got), withoutRequestID(unknown))
		}
	}
}

func withoutRequestID(p testkit.Page) string {
	return strings.ReplaceAll(p.Text(), p.Header.Get(requests.Header), "")
}

func (w walk) withoutSession() {
	var public []string
	for _, r := range w.routes {
		if r.Public {
			public = append(public, r.Path)
		} else {
			w.Equal(r.Pattern()+" without a session", w.call(w.stranger, r, w.owner.ids, nil).Status, 401)
		}
	}
	for _, page := range w.pages {
		if page.Public {
			public = append(public, page.Path)
		} else {
			w.Contains(page.Path+" leads to "+w.open(w.stranger, page, w.owner.ids, nil, nil).Header.Get("Location"), "to "+portal.SignInPath)
		}
	}
	slices.Sort(public)
	w.Equal("what needs no session", strings.Join(slices.Compact(public), " "), publicPaths)
}

func (w walk) switchedOff() {
	defer w.site.SwitchOff()
	for _, c := range portal.Capabilities() {
		w.site.SwitchOff(c)
		used := c == portal.Branches || c == portal.AutoPay // handlers ask for these themselves
		for _, r := range w.routes {
			if r.Capability == c {
				used = true
				w.Equal(r.Pattern()+" switched off", w.call(w.owner.Client, r, w.owner.ids, nil).Status, 403)
			}
		}
		w.Equal("the switch "+string(c)+" has a route", used, true)
		for _, page := range w.pages {
			if page.Capability == c {
				w.Equal(page.Path+" switched off", w.open(w.owner.Client, page, w.owner.ids, nil, nil).Status, 403)
			}
		}
	}
	w.site.SwitchOff(portal.Capabilities()...)
	for _, page := range w.pages {
		if page.Capability == portal.Always && page.Method == get && !page.Public {
			got := w.open(w.owner.Client, page, w.owner.ids, nil, nil)
			if got.Status >= 400 || strings.Contains(got.Text(), "not available in self-care") {
				w.T.Errorf("%s with all else switched off: status %d: %.600s", page.Path, got.Status, got.Text())
			}
		}
	}
}

func (w walk) readOnly() {
	agent := w.site.View(w.User("onlooker", access.Agent, "north"), w.owner.ids["customer"])
	check := func(what string, refused bool, status int, body string) {
		if refused && status != 403 || !refused && status >= 400 || strings.Contains(body, w.owner.Phone[1:]) || strings.Contains(body, street) {
			w.T.Errorf("%s in an agent's view: status %d: %.600s", what, status, body)
		}
	}
	for _, r := range w.routes {
		if !r.Public && !endsSession(r.Path) {
			got := w.call(agent, r, w.owner.ids, nil)
			if rule := refusedByRule[r.ID]; rule != "" && strings.Contains(got.Body, rule) { // as for the owner
				got.Status = 200
			}
			check(r.Pattern(), r.Changes || r.Private, got.Status, got.Body)
		}
	}
	for _, page := range w.pages {
		if !page.Public && !endsSession(page.Path) {
			got := w.open(agent, page, w.owner.ids, w.owner.ids, nil)
			check(page.Method+" "+page.Path, page.Method == post, got.Status, got.Text())
		}
	}
	w.Contains(agent.SubmitPage("/my/sign-out").Header.Get("Location"), "/console/customers/")
}

// asOwner is the positive control: the requests that were refused work for the owner of their ids.
func (w walk) asOwner() {
	w.Equal("the owner's home shows the markers", w.owner.shownIn(w.owner.Page("/my/").Text()), true)
	for _, page := range w.pages {
		if page.Method == get && !page.Public {
			if got := w.open(w.owner.Client, page, w.owner.ids, w.owner.ids, nil); got.Status >= 400 {
				w.T.Errorf("%s for the owner: status %d: %.600s", page.Path, got.Status, got.Text())
			}
		}
	}
	for _, r := range w.routes {
		if r.Public || endsSession(r.Path) {
			continue
		}
		values := object{}
		if r.Code != "" {
			w.Equal(r.Pattern()+" with a wrong code", w.call(w.owner.Client, r, w.owner.ids, nil).Status, 400)
			values = object{"code": w.owner.Code(r.Code), "contact_code": w.owner.ContactCode(newPhone)}
		}
		got := w.call(w.owner.Client, r, w.owner.ids, values)
		if rule := refusedByRule[r.ID]; got.Status >= 300 && (rule == "" || !strings.Contains(got.Body, rule)) {
			w.T.Errorf("%s (%s) for the owner: %v", r.Pattern(), r.ID, got)
		}
		if r.Code == portal.ForContacts {
			w.owner.Phone = newPhone
		}
	}
}

func branches(w portalWorld) {
	head := w.company("Head", "", "north")
	east, west := w.company("East", head.Customer, "north"), w.company("West", head.Customer, "south")
	desk := w.company("Desk", east.Customer, "north")
	sees := func(c *portaltest.Client) (names string) {
		list := c.Do(get, "/my/api/accounts", "", nil).Body
		for i, unit := range []testkit.Subscriber{head, east, west, desk} {
			seen := c.Do(get, "/my/api/accounts/"+unit.Account, "", nil).Status == 200
			if w.Equal("the list agrees", strings.Contains(list, unit.Account), seen); seen {
				names += "HEWD"[i : i+1]
			}
		}
		return names
	}
	boss, manager := w.site.SignIn(head.Customer), w.site.SignIn(east.Customer)
	w.Equal("the head office sees", sees(boss), "HEWD")
	w.Equal("a branch sees", sees(manager), "ED")
	w.Post("/v1/customers/change", object{"customer": desk.Customer, "parent": west.Customer}, nil)
	w.Equal("after a move, the branch sees", sees(manager), "E")
	w.site.SwitchOff(portal.Branches)
	defer w.site.SwitchOff()
	w.Equal("with branches off, the head office sees", sees(boss), "H")
	manager.Refused(400, get, "/my/api/why?entry=", nil)
}
