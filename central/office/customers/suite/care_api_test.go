package suite_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/sales/changes"
	"meridian/central/office/testkit"
)

// The price of these plans does not depend on the day of the month.
const carePlans = `
id: basic
name: Basic
currency: EUR
service: internet
recurring: [{name: fee, price: 10.00, every: 30 days, proration: actual-days, cancel: unused}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: premium
name: Premium
currency: EUR
service: internet
one_time: [{name: setup, price: 5.00}]
recurring: [{name: fee, price: 40.00, every: 30 days, proration: actual-days, cancel: unused}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
---
id: southern
name: Southern
currency: EUR
service: internet
eligibility: {regions: [south]}
recurring: [{name: fee, price: 1.00, every: 30 days}]
profile: {session_limit: 1, interim: 60s}
overrun: owed
`

type careWorld struct{ *testkit.World }

func (c careWorld) customer(id, name string) {
	c.Post("/v1/customers", map[string]string{"id": id, "name": name, "kind": "individual"}, nil)
}

func (c careWorld) service(customer, account, region, offering, login string) (out changes.Change) {
	c.Post("/v1/service-changes", connection(customer, account, region, offering, login), &out)
	return out
}

func connection(customer, account, region, offering, login string) map[string]string {
	return map[string]string{
		"process": "new_connection", "customer": customer, "account": account, "region": region, "offering": offering,
		"login": login, "password": "secret",
	}
}

func (c careWorld) pay(account, amount string) {
	c.Post("/v1/deposits", map[string]string{"account": account, "amount": amount, "method": "cash", "reference": "receipt 7"}, nil)
}

// TestCare runs on a centre whose regions have never connected. internal/testkit/acceptance covers a live region.
func TestCare(t *testing.T) {
	t.Parallel()
	c := careWorld{testkit.Start(t)}
	c.Post("/v1/offerings", carePlans, nil)
	for name, test := range map[string]func(*testing.T, careWorld){
		"add a service": testAddService, "preview": testPreview, "roles": testRoles, "many services": testManyServices,
		"notes": testNotes, "activity": testActivity, "pages": testPages, "payment page": testPaymentPage,
		"reversal page": testReversalPage, "page hints": testPageHints,
	} {
		t.Run(name, func(t *testing.T) { test(t, c) })
	}
}

func testAddService(t *testing.T, c careWorld) {
	c.customer("new", "New")
	var o status.Overview
	c.Get("/v1/customers/new/overview", &o)
	testkit.Equal(t, "accounts and services at first", len(o.Accounts)+len(o.Services), 0)

	var offers api.List[status.Plan]
	c.Get("/v1/customers/new/offers?region=north", &offers)
	testkit.Equal(t, "offers", fmt.Sprint(db.Column(offers.Items, func(p status.Plan) string { return p.ID })), "[basic home metered premium]")

	var preview care.Preview
	c.Get("/v1/customers/new/service-preview?region=north&offering=premium", &preview)
	testkit.Contains(t, strings.Join(preview.Warnings, " "), "logins are refused until 45.00 EUR is paid")
	added := c.service("new", "", "north", "premium", "new")
	for field, body := range map[string]any{
		"login":    connection("new", "", "north", "basic", "new"),
		"offering": connection("new", "", "north", "southern", "other"),
		"account":  connection("new", added.Account, "south", "basic", "other"), // it is in another region
	} {
		testkit.Contains(t, c.Do(http.MethodPost, "/v1/service-changes", "", body).Body, `"field":"`+field+`"`)
	}
	c.customer("stranger", "Stranger")
	refused := c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/service-changes",
		connection("stranger", added.Account, "north", "basic", "other"))
	testkit.Equal(t, "another customer's account", refused.Field, "account")

	c.Get("/v1/customers/new/overview", &o)
	testkit.Equal(t, "accounts after refused requests", len(o.Accounts), 1)
	s := o.Services[0]
	testkit.Equal(t, "service", fmt.Sprintln(s.State, s.Live, s.ToPay, o.Accounts[0].ToPay, o.Accounts[0].Balance), "pending false 45.00 45.00 0.00\n")
	testkit.Equal(t, "disconnect", c.Refused(http.StatusServiceUnavailable, http.MethodPost, "/v1/subscriptions/"+s.ID+"/disconnect", nil).Field, "region")
}

func testPreview(t *testing.T, c careWorld) {
	c.customer("mover", "Mover")
	s := c.service("mover", "", "north", "basic", "mover")
	c.pay(s.Account, "30.00")
	var p care.Preview
	preview := "/v1/subscriptions/" + s.Subscription + "/order-preview?offering="
	c.Get(preview+"premium", &p)
	// The first fee of 10.00 is charged and refunded in full; then 5.00 + 40.00 are due from 30.00.
	testkit.Equal(t, "preview", fmt.Sprintln(p.Exact, p.Short, p.Total, p.Available, p.ToPay, len(p.Lines)), "false true 35.00 20.00 15.00 3\n")
	testkit.Equal(t, "a plan of another region", c.Refused(http.StatusBadRequest, http.MethodGet, preview+"southern", nil).Field, "offering")

	change := map[string]string{"subscription": s.Subscription, "action": "change_offering", "offering": "premium"}
	testkit.Contains(t, c.Do(http.MethodPost, "/v1/orders", "", change).Body, `"status":"open"`, "logins are refused until 15.00 EUR is paid")
	c.pay(s.Account, "15.00")
	testkit.Lacks(t, c.Do(http.MethodPost, "/v1/orders", "", change).Body, "warnings", `"code"`)

	var history api.List[care.HistoryEntry]
	c.Get("/v1/customers/mover/history?topic=services&limit=1", &history)
	e := history.Items[0]
	testkit.Equal(t, "newest entry", fmt.Sprintln(e.Action, e.Plan, e.Status, e.Actor, history.Next != ""), "change_offering Premium open admin true\n")
}

func testRoles(t *testing.T, c careWorld) {
	c.customer("two", "Twofold")
	north, south := c.service("two", "", "north", "premium", "two-north"), c.service("two", "", "south", "basic", "two-south")
	c.pay(north.Account, "12.34")
	c.pay(south.Account, "56.78")
	c.Post("/v1/customers/two/notes", `{"text":"prefers mornings"}`, nil)
	read := func(u testkit.User) string {
		return u.Do(http.MethodGet, "/v1/customers/two/overview", "", nil).Body + u.Do(http.MethodGet, "/v1/customers/two/history", "", nil).Body +
			u.Do(http.MethodGet, "/v1/subscriptions/"+north.Subscription+"/order-preview?offering=basic", "", nil).Body +
			c.Page(u, "/console/customers/two").Text() + c.Page(u, "/console/").Text()
	}
	testkit.Contains(t, read(c.User("all", access.Agent)), "Twofold", "two-north", "two-south", "12.34", "56.78", "prefers mornings")

	noc := read(c.User("noc", access.NOC))
	testkit.Contains(t, noc, "Twofold", "two-north")
	testkit.Lacks(t, noc, `"12.34"`, "12.34 EUR", "56.78 EUR", `"40.00"`, "40.00 EUR", "payment.received", `"balance"`, "to_pay")

	analyst := read(c.User("analyst", access.Analyst))
	testkit.Contains(t, analyst, "12.34 EUR")
	testkit.Lacks(t, analyst, "Twofold", "two-north", "prefers mornings", "receipt 7")

	southern := read(c.User("southern", access.Agent, "south"))
	testkit.Contains(t, southern, "two-south", "56.78 EUR")
	testkit.Lacks(t, southern, "two-north", "12.34 EUR", `"12.34"`, north.Account)
}

func testManyServices(t *testing.T, c careWorld) {
	c.customer("firm", "Firm")
	account := ""
	for i := range 12 {
		account = c.service("firm", account, "north", "basic", fmt.Sprintf("firm-%02d", i)).Account
	}
	var first, second, found status.Overview
	c.Get("/v1/customers/firm/overview", &first)
	c.Get("/v1/customers/firm/overview?after="+first.Next, &second)
	c.Get("/v1/customers/firm/overview?login=M-07", &found)
	testkit.Equal(t, "pages", fmt.Sprintln(first.Total, len(first.Services), len(second.Services),
		second.Services[1].Login, second.Next == ""), "12 10 2 firm-11 true\n")
	testkit.Equal(t, "found by login", found.Services[0].Login, "firm-07")
}

func testNotes(t *testing.T, c careWorld) {
	const text = "<script>alert(1)</script> has a dog"
	c.customer("noted", "Noted")
	for range 2 {
		testkit.Lacks(t, c.Do(http.MethodPost, "/v1/customers/noted/notes", "one-key", map[string]string{"text": text}).Body, "dog", `"code"`)
	}
	testkit.Equal(t, "a blank note", c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/customers/noted/notes", `{"text":" "}`).Field, "text")
	stored := func() [][]byte {
		return testkit.Values[[]byte](t, c.Env.DB, `SELECT sealed FROM customer_notes WHERE customer = 'noted'`)
	}
	testkit.Equal(t, "stored notes", len(stored()), 1)
	testkit.Lacks(t, string(stored()[0])+c.Do(http.MethodGet, "/v1/audit?limit=500", "", nil).Body, "has a dog")
	page := c.Page(c.User("noter", access.Agent), "/console/customers/noted/history")
	testkit.Contains(t, page.Text(), text, "Became a customer")
	testkit.Lacks(t, page.Body, "<script>alert")
	testkit.Contains(t, c.Do(http.MethodGet, "/v1/customers/noted/export", "", nil).Body, "has a dog")

	c.Post("/v1/customers/noted/erase", nil, nil)
	testkit.Equal(t, "stored notes after erasure", len(stored()), 0)
	testkit.Lacks(t, c.Do(http.MethodGet, "/v1/customers/noted/history", "", nil).Body, "has a dog", `"code"`)
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/customers/noted/notes", `{"text":"again"}`)
}

func testActivity(t *testing.T, c careWorld) {
	s := c.Subscriber("Payer", "payer", "north", "7.00")
	c.Post("/v1/chargebacks", map[string]string{"payment": s.Payment, "reason": "disputed"}, nil)
	c.pay(s.Account, "3.00")
	var all, last care.Activity
	c.Get("/v1/accounts/"+s.Account+"/activity", &all)
	c.Get("/v1/accounts/"+s.Account+"/activity?period=since_payment", &last)
	rows := db.Column(all.Rows, func(r care.ActivityRow) string { return r.Kind + " " + r.Amount + " " + r.Balance })
	if want := []string{"payment 7.00 7.00", "chargeback -7.00 0.00", "payment 3.00 3.00"}; !slices.Equal(rows, want) {
		t.Errorf("rows: got %q, want %q", rows, want)
	}
	testkit.Equal(t, "since the last payment", fmt.Sprintln(last.Opening, last.Closing, len(last.Rows), last.Rows[0].Text), "0.00 3.00 1 receipt 7\n")
	testkit.Equal(t, "an empty period", c.Refused(http.StatusBadRequest, http.MethodGet,
		"/v1/accounts/"+s.Account+"/activity?from=2026-02-01T00:00:00Z&to=2026-01-01T00:00:00Z", nil).Field, "to")
}
