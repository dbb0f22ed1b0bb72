package suite_test

import (
	"fmt"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/billing/collections"
)

// TestAnInvoiceIsCollected follows an invoice of 1000.00 that is due on Monday, 1 March 2027.
func TestAnInvoiceIsCollected(t *testing.T) {
	t.Parallel()
	c := startCollections(t, "2027-03-01")
	s := c.Subscriber("Anna", "anna", "north", "")
	c.Post("/v1/subscriptions", body{"account": s.Account, "home": "north", "login": "anna-paid", "password": "secret", "offering": "home"}, nil)
	invoice := c.bill(s.Account, s.Subscription, "1000.00").ID
	run := func(on int) { c.run(fmt.Sprintf("2027-03-%02d", 1+on), c.Centre) } // twice at once
	want := func(when, want string) {
		t.Helper()
		var a collections.AccountCollections
		c.Get("/v1/accounts/"+s.Account+"/collections", &a)
		got := fmt.Sprint(a.Overdue, " ", len(a.Steps))
		for _, x := range a.Services {
			got += fmt.Sprint(" ", x.Login, "/", x.SpeedKbps, "/", x.Suspension)
		}
		if got != want {
			t.Fatalf("%s: %q, want %q: %+v", when, got, want, a)
		}
	}
	run(1)
	want("without a policy", "1000.00 0")
	c.Post("/v1/collections/policies", `{"class":"standard","active":true,"agency":"Acme","steps":[{"days":1,"action":"late_fee","percent":"10"},
		{"days":2,"action":"slow_down","speed_kbps":512},{"days":5,"action":"suspend"},{"days":5,"action":"agency"}]}`, nil)
	run(1)
	run(1)
	want("one fee", "1100.00 1")
	run(2)
	want("slowed", "1100.00 2 anna/512/")
	run(5)
	want("on Saturday", "1100.00 2 anna/512/")
	for _, path := range []string{"debtors", "dry-run?date=2027-03-08"} {
		var list struct {
			Items []collections.CollectionAccount
		}
		if c.Get("/v1/collections/"+path, &list); len(list.Items) != 1 {
			t.Errorf("%s lists %+v", path, list)
		}
	}
	run(7)
	want("on Monday", "1100.00 4 anna/512/scheduled")
	for _, path := range []string{"policies", "calendar", "handovers", "handovers/file"} {
		c.Get("/v1/collections/"+path, nil)
	}

	var h collections.CollectionHold
	c.Post("/v1/invoices/"+invoice+"/disputes", body{"reason": "No picture"}, &h)
	want("disputed", "100.00 4")
	c.Post("/v1/accounts/"+s.Account+"/collection-holds/"+h.ID+"/release", body{}, nil)
	run(7)
	want("released", "1100.00 4 anna/512/scheduled")
	c.Post("/v1/deposits", body{"account": s.Account, "amount": "1100.00", "method": "bank"}, nil)
	want("paid", "0.00 4")
	c.Equal("caps and pauses that are left", c.Number(`SELECT (SELECT count(*) FROM subscriptions WHERE speed_cap > 0)
		+ (SELECT count(*) FROM orders WHERE action = 'pause') - (SELECT count(*) FROM orders WHERE action = 'resume')`), 0)

	var reversed struct{ Items []struct{ ID string } }
	c.Get("/v1/payments?account="+s.Account, &reversed)
	c.Post("/v1/chargebacks", body{"payment": reversed.Items[0].ID, "reason": "returned"}, nil)
	c.Post("/v1/collections/policies", `{"class":"standard","active":true,"steps":[{"days":5,"action":"terminate"},{"days":5,"action":"write_off"}]}`, nil)
	run(8)
	want("written off after a chargeback", "0.00 6")
	c.Equal("terminated", c.Texts(`SELECT subscription FROM orders WHERE action = 'terminate'`), []string{s.Subscription})
	c.Equal("the termination", c.Texts(`SELECT t.reason || ' ' || o.cause FROM terminations AS t
		JOIN terminated_services AS x ON x.termination = t.id JOIN orders AS o ON o.id = x.command`),
		[]string{"non_payment collections"})
}

func TestAWriteOffLeavesASuspendedServiceOff(t *testing.T) {
	t.Parallel()
	c := startCollections(t, "2027-03-01")
	c.policy(`{"days":1,"action":"suspend"}`)
	admin := c.User("olga", access.Admin)
	for _, route := range []string{"invoice", "account"} {
		s := c.Subscriber(route, route, "north", "")
		invoice := c.bill(s.Account, s.Subscription, "50.00").ID
		c.run(c.Now().AddDate(0, 0, 7).Format(time.DateOnly))
		if route == "account" {
			c.Post("/v1/accounts/"+s.Account+"/adjustments", body{"kind": "write_off", "amount": "50.00", "reason": "hopeless"}, nil)
		} else {
			c.SubmitPage(admin, "/console/invoices/"+invoice+"/write-off", "amount", "50.00", "reason", "hopeless", "_step", "confirm")
		}
		c.run(c.Now().AddDate(0, 0, 7).Format(time.DateOnly))
		state := func() string {
			return fmt.Sprint(c.Number(`SELECT open FROM invoices WHERE id = $1`, invoice),
				c.Texts(`SELECT action FROM orders WHERE subscription = $1 ORDER BY action`, s.Subscription))
		}
		c.Equal("after a write-off on the "+route, state(), "0 [pause]")
		c.pay(s.Account, "10.00")
		c.Contains(state(), "[pause resume]")
	}
}
