package moneytest

import (
	"fmt"
	"testing"
	"time"

	"meridian/internal/web/webtest"
)

func TestTheNextPeriodBeginsWhenTheVolumeIsGone(t *testing.T) {
	t.Parallel()
	const volume = "usage: [{name: data, unit: bytes, tax: STD, rates: [{price: 0 per GB}]}]\n" +
		"allowances: [{name: included, unit: bytes, amount: 2000MB, every: %s, blocking: true}]\n" +
		"reservation: {quota: 10MB, ttl: 180s}\n"
	s := retirementSandbox(t,
		speedPlan("thirty", 10, "30.00, every: 30 days", fmt.Sprintf(volume, "30 days")),
		speedPlan("calendar", 10, "30.00, every: month, anchor: calendar", fmt.Sprintf(volume, "month")))
	people := map[string]*customer{}
	for id, x := range map[string][2]string{
		"desk": {"thirty", "90.00"}, "own": {"thirty", "90.00"}, "poor": {"thirty", "40.00"}, "monthly": {"calendar", "90.00"},
	} {
		c := &customer{client: s.client(), site: s, t: t, id: id}
		c.post("/v1/customers", object{"id": id, "kind": "individual", "name": id}, nil)
		c.post("/v1/accounts", object{"id": id, "customer": id, "currency": "EUR"}, nil)
		c.pay(x[1], "")
		c.post("/v1/subscriptions", object{
			"id": id, "account": id, "home": "main", "login": id, "password": "secret", "offering": x[0],
		}, nil)
		people[id] = c
	}
	desk, own, poor := people["desk"], people["own"], people["poor"]
	renew := func(id string) object { return object{"subscription": id, "action": "renew"} }
	tenthDay := time.Date(2028, time.January, 5, 15, 0, 0, 0, berlin())
	s.advance(object{"to": tenthDay.Format(time.RFC3339)})
	desk.wantRefused("/v1/orders", renew("desk"), "not used up")
	for id := range people {
		s.session(id, tenthDay, 2_000_000_000)
	}
	s.settle()
	desk.want("a login without volume", s.admits("desk", "secret"), "false")
	desk.wantRefused("/v1/orders", renew("monthly"), "cannot begin early")

	var shown struct {
		Total     string
		NextFeeAt time.Time `json:"next_fee_at"`
	}
	desk.get("/v1/subscriptions/desk/order-preview?action=renew", &shown)
	desk.want("the preview", shown.Total+" "+dayOf(shown.NextFeeAt).String(), "30.00 2028-02-04")
	b := signedInBrowser(desk)
	b.Open("/console/customers/desk")
	b.See("the allowance is used up until")
	b.Open("/console/customers/desk/renew?service=desk")
	b.Check("renew")
	b.Click("Begin the next period now")
	b.See("The next period has begun.")
	s.settle()
	desk.wantRefused("/v1/orders", renew("desk"), "not used up")
	poor.do("/v1/orders", renew("poor"), nil)
	portal := own.signInToSelfCare()
	portal.get("/my/api/services/own/renewal", &shown)
	own.want("the preview in self-care", shown.Total, "30.00")
	s.must(portal.err)
	b.SetCookie("meridian_customer", portal.token)
	b.Resize(375, 740)
	b.Open("/my/services/own")
	b.Click("Begin the next period now")
	b.Check("my-renew")
	b.Click("Buy for 30.00 EUR")
	b.See("The next period has begun.")
	b.Close()
	s.settle()

	for _, step := range []struct{ at, renewed string }{
		{"2028-01-05T16:00:00+01:00", "30.00"},
		{"2028-02-04T12:00:00+01:00", "30.00"}, // the first period's end has passed
		{"2028-02-04T18:00:00+01:00", "0.00"},
	} {
		s.advance(object{"to": step.at})
		for _, c := range []*customer{desk, own} {
			c.want("the balance of "+c.id+" at "+step.at, c.balance(c.id), step.renewed)
			c.want("a login of "+c.id+" at "+step.at, s.admits(c.id, "secret"), "true")
		}
		poor.want("the balance that did not cover the fee", poor.balance("poor"), "10.00")
	}
	for _, c := range people {
		s.must(c.err)
	}
	desk.bill()
	desk.want("the error of an invoice", desk.err, "<nil>")
	s.wantNoWrongFees()
	s.verify()
}

func signedInBrowser(c *customer) *webtest.Browser {
	const password = "a long enough password"
	c.site.post("/v1/users", object{"login": "olga", "role": "admin"})
	c.site.post("/v1/users/olga/sign-in/password", object{"password": password})
	b := webtest.New(c.t, c.url)
	b.Open("/console/sign-in")
	b.Fill("Login", "olga")
	b.Fill("Password", password)
	b.Click("Sign in")
	return b
}
