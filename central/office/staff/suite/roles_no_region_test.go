package suite_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

// closedMarker matches the names, texts and amounts of the objects that a user of north must not see.
var closedMarker = regexp.MustCompile(`(?i)xanthe|\b4,?321\.\d\d`)

// outsider is a customer without a service, with an object of every kind that such a customer can have.
type outsider struct {
	site
	objects map[string]string // ids by kind
}

func create(c *testkit.World, path string, body object) string {
	var made struct{ ID string }
	c.Post(path, body, &made)
	if made.ID == "" {
		c.T.Fatalf("POST %s returns no id", path)
	}
	return made.ID
}

func furnishOutsider(t *testing.T, c *testkit.World, name string) outsider {
	t.Helper()
	customer, account := "c-"+name, "a-"+name
	ofAccount := "/v1/accounts/" + account
	c.Post("/v1/customers", object{"id": customer, "kind": "individual", "name": "Zebulon Xanthe " + name}, nil)
	c.Post("/v1/accounts", object{"id": account, "customer": customer}, nil)
	payment := create(c, "/v1/deposits", object{"account": account, "amount": "10.00", "method": "bank", "reference": "Xanthe"})
	c.Post(ofAccount+"/credit-limit", object{"amount": "9000"}, nil)
	c.Post(ofAccount+"/adjustments", object{"kind": "manual_charge", "amount": "4321.50", "reason": "Xanthe"}, nil)
	c.Post("/v1/customers/"+customer+"/notes", object{"text": "Xanthe called"}, nil)
	o := outsider{objects: map[string]string{
		"customer": customer, "account": account, "payment": payment,
		"invoice":   create(c, ofAccount+"/invoices", object{}),
		"pro forma": create(c, ofAccount+"/pro-formas", object{"amount": "4321.00"}),
		"ticket":    create(c, "/v1/tickets", object{"customer": customer, "subject": "Xanthe", "text": "Xanthe"}),
		"check":     create(c, "/v1/credit-checks", object{"customer": customer}),
		"proposal":  held(t, c.User("cashier-"+name, access.Cashier), deposit(account, "4321.99")),
	}}
	c.Post("/v1/cash/receipts", object{"account": account, "amount": "1.00", "open_shift": true}, nil)
	o.objects["receipt"] = c.Text(`SELECT id FROM payments WHERE account = $1 AND id <> $2`, account, payment)
	o.site = site{region: "north", proposal: o.objects["proposal"], ids: map[api.Kind]string{
		api.CustomerRef: customer, api.AccountRef: account, api.PaymentRef: payment,
	}}
	return o
}

// acquire makes an account a former customer's of a branch, with the rows that all releases store for one.
func acquire(c *testkit.World, account, region string) {
	c.Exec(`INSERT INTO branches (id, name, region, settings, revision, created_at) VALUES ($1, $1, $1, '{}', 1, now())
		ON CONFLICT (id) DO NOTHING`, region)
	c.Exec(`INSERT INTO branch_accounts
			(account, branch, wave, source_id, source_customer, number, label, opening, subscriptions, loaded_at)
		VALUES ($1, $2, 1, $1, $1, $1, '', 0, '[]', now())`, account, region)
}

// closedWalk calls routes and pages as an admin of north.
type closedWalk struct {
	*testing.T
	centre          *testkit.World
	northern, whole testkit.User
	opened          map[string]bool // ids with which a user of all regions has seen a marker
}

// TestRegionalUsersSeeNothingOutside tries every registered route and page with every object that has no region, or
// that came with another region's branch. A feature is included as soon as it registers.
//
//meridian:deep
//meridian:norace
func TestRegionalUsersSeeNothingOutside(t *testing.T) {
	c := testkit.Start(t)
	nowhere, former := furnishOutsider(t, c, "nowhere"), furnishOutsider(t, c, "former")
	acquire(c, "a-former", "south")
	nowhere.objects["lead"] = create(c, "/v1/leads", object{"name": "Zebulon Xanthe", "phone": "5550100"})
	nowhere.objects["mail"] = create(c, "/v1/tickets", object{"sender": "x@example.org", "subject": "Xanthe", "text": "Hi"})
	testkit.Eventually(t, "the customers can be found", func() bool {
		return strings.Count(c.Do(get, "/v1/customers?search=Zebulon", "", nil).Body, "Xanthe") >= 2
	})
	w := closedWalk{t, c, c.User("northern", access.Admin, "north"), c.User("whole", access.Admin), map[string]bool{}}
	routes := slices.DeleteFunc(c.Env.API.Routes(), func(r api.Route) bool { return !r.Allows(w.northern.Principal) })
	for _, method := range []string{get, post} { // writes may erase the markers
		for _, o := range []outsider{nowhere, former} {
			for i := range routes {
				if routes[i].Method == method {
					w.route(&routes[i], o)
				}
			}
		}
		if method == get {
			w.pages(nowhere)
			w.pages(former)
		}
	}
	for _, o := range []outsider{nowhere, former} {
		for kind, id := range o.objects {
			if !w.opened[id] && kind != "payment" { // only lists show one
				t.Errorf("no route showed the %s %s to a user of all regions, so the walk proves nothing about it", kind, id)
			}
		}
	}
}

// route sends the requests that name the outsider in declared fields, and then puts each object into the path.
func (w closedWalk) route(r *api.Route, o outsider) {
	requests := o.requests(r)
	for _, req := range requests {
		if r.Method == post && !req.namesObject {
			continue
		}
		got := w.northern.Do(r.Method, req.target, "", req.body)
		if req.namesObject && got.Status != http.StatusForbidden {
			w.Errorf("%s %s: status %d, want 403: %.200s", r.Method, req.target, got.Status, got.Body)
		}
		w.lacksMarker(req.target, got.Status, got.Body)
	}
	for _, id := range w.idsFor(r.Path, o) {
		target := withID(r.Path, id)
		got := w.northern.Do(r.Method, target, "", requests[0].body)
		w.lacksMarker(target, got.Status, got.Body)
		if r.Method == post && got.Status < http.StatusBadRequest && strings.Contains(r.Path, "{id}") {
			w.Errorf("POST %s: status %d", target, got.Status)
		}
		if r.Method == get && !w.opened[id] {
			w.opened[id] = closedMarker.MatchString(w.whole.Do(get, target, "", nil).Body)
		}
	}
}

// idsFor returns the ids to try in a path.
func (closedWalk) idsFor(path string, o outsider) []string {
	if !wildcard.MatchString(path) {
		return nil
	}
	return slices.Sorted(maps.Values(o.objects))
}

// withID puts an id into a path's first parameter, and 1 into the others.
func withID(path, id string) string {
	return wildcard.ReplaceAllStringFunc(path, func(string) (value string) {
		value, id = url.PathEscape(id), "1"
		return value
	})
}

func (w closedWalk) pages(o outsider) {
	for _, page := range w.centre.Env.Console.Registered() {
		if page.Method != get {
			continue
		}
		var targets []string
		for _, id := range w.idsFor(page.Path, o) {
			targets = append(targets, withID(page.Path, id))
		}
		if targets == nil {
			named := url.Values{"customer": {o.objects["customer"]}, "account": {o.objects["account"]}}
			targets = []string{page.Path, page.Path + "?q=Zebulon", page.Path + "?" + named.Encode()}
		}
		for _, target := range targets {
			got := w.centre.Page(w.northern, target)
			w.lacksMarker(target, got.Status, got.Body)
		}
	}
}

func (w closedWalk) lacksMarker(target string, status int, body string) {
	if status >= http.StatusInternalServerError {
		w.Errorf("%s: status %d: %.200s", target, status, body)
	}
	lower := strings.ToLower(body)
	if !strings.Contains(lower, "xanthe") && !strings.Contains(lower, "321.") { // matching whole pages is slow
		return
	}
	if at := closedMarker.FindStringIndex(body); at != nil {
		w.Errorf("%s shows …%s…", target, body[max(at[0]-80, 0):min(at[1]+40, len(body))])
	}
}

// replay runs a migration again, on rows as an earlier release has left them.
func replay(c *testkit.World, migration string) {
	sql, err := os.ReadFile("../../../database/cockroach/migrations/" + migration + ".sql")
	testkit.Must(c.T, err)
	c.Exec(string(sql))
}

func TestRegionsOfCustomersWithoutServices(t *testing.T) {
	c := testkit.Start(t)
	users := map[string]testkit.User{
		"north": c.User("northern", access.Admin, "north"), "south": c.User("southern", access.Admin, "south"),
	}
	enter := func(by *testkit.Client, id string) {
		by.Post("/v1/customers", object{"id": id, "kind": "individual", "name": id}, nil)
		by.Post("/v1/accounts", object{"id": id, "customer": id}, nil)
		by.Post("/v1/deposits", deposit(id, "50"), nil)
	}
	enter(users["north"].Client, "entered-before-the-upgrade")
	c.Exec(`DELETE FROM customer_regions`)
	replay(c, "20270105160002_customer_regions_of_earlier_releases")
	for _, id := range []string{"entered-centrally", "former", "ordered", "merged"} {
		enter(c.Client, id)
	}
	acquire(c, "former", "south")
	c.Post("/v1/sales-orders", object{"process": "new_connection", "customer": "ordered", "region": "south",
		"phone": "5550100", "address": object{"street": "1 Main St", "city": "Leeds"}}, nil)
	enter(users["north"].Client, "entered-in-north")
	users["north"].Post("/v1/customers", object{"id": "duplicate", "kind": "individual", "name": "merged"}, nil)
	c.Post("/v1/customers/duplicate/merge", object{"into": "merged", "reason": "one person"}, nil)
	enter(users["north"].Client, "served-in-south")
	c.Post("/v1/subscriptions", object{
		"account": "served-in-south", "home": "south", "login": "served", "password": "secret", "offering": "metered",
	}, nil)

	for id, home := range map[string]string{
		"entered-before-the-upgrade": "north", "entered-in-north": "north", "entered-centrally": "",
		"former": "south", "ordered": "south", "served-in-south": "south", "merged": "north",
	} {
		for region, u := range users {
			want := []int{http.StatusForbidden, http.StatusForbidden}
			if region == home {
				want = []int{http.StatusOK, http.StatusCreated}
			}
			read := u.Do(get, "/v1/customers/"+id, "", nil)
			paid := u.Do(post, "/v1/payouts", "", object{"account": id, "amount": "5", "reason": "a refund"})
			c.Equal(id+" read and paid out in "+region, []int{read.Status, paid.Status}, want)
			for _, list := range []string{"/v1/customers", "/v1/accounts", "/v1/payments"} {
				var all json.RawMessage
				u.Get(list, &all)
				c.Equal(id+" in "+list+" of "+region, strings.Contains(string(all), `"`+id+`"`), region == home)
			}
		}
	}
}
