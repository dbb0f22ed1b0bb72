package moneytest

import (
	"fmt"
	"testing"
	"time"
)

// outcome lists an account's balance and documents.
func (c *customer) outcome() string {
	text := c.balance(c.id).String()
	for _, d := range c.documents(c.id) {
		text += fmt.Sprint(" ", d.Kind, " ", d.Total, " ", d.Tax, " ", d.Open)
	}
	return text
}

// TestUnpaidServicesEndLikeOnesThatStaffEnd has services that lapse on 1 February, and count as left two days later.
func TestUnpaidServicesEndLikeOnesThatStaffEnd(t *testing.T) {
	t.Parallel()
	const settings = "/v1/customer-base/settings"
	january31 := dayOf(time.Date(2029, time.January, 31, 0, 0, 0, 0, time.UTC))
	w := newFeeWorld(t, january31.at(9, 0))
	w.connectThroughRelay()
	fee := "{name: fee, price: 31.00, tax: STD, cancel: unused, " + calendarMonth + "}"
	w.post("/v1/offerings", feePlan("home", fee)+boundTerm+"---\n"+feePlan("tv", fee)+"requires: [home]\n")
	want := map[string]string{"gone": "terminated", "twin": "terminated", "pays": "active", "part": "unpaid",
		"held": "unpaid", "away": "paused", "back": "unpaid", "barred": "barred", "plans": "unpaid"}
	all := map[string]*customer{}
	for id := range want {
		c := &customer{client: w.client(), site: w.sandbox, t: t, id: id}
		c.post("/v1/customers", object{"id": id, "kind": "individual", "name": id}, nil)
		c.post("/v1/accounts", object{"id": id, "customer": id, "currency": "EUR"}, nil)
		c.post("/v1/deposits", object{"account": id, "amount": "2.50", "method": "bank"}, nil)
		for _, s := range [][2]string{{id, "home"}, {"tv-" + id, "tv"}} {
			c.post("/v1/subscriptions", object{"id": s[0], "account": id, "home": mainRegion, "login": s[0],
				"password": "secret", "offering": s[1]}, nil)
		}
		w.must(c.err)
		all[id] = c
	}
	w.settle()
	w.post("/v1/subscriptions/back/pauses", object{"from": "2029-01-31", "until": "2029-02-03"})
	w.post("/v1/subscriptions/away/pauses", object{"from": "2029-02-02", "until": "2029-03-01"})
	w.post("/v1/subscriptions/plans/pauses", object{"from": "2029-02-20", "until": "2029-03-01"})
	w.post("/v1/accounts/held/collection-holds", object{"reason": "in hospital"})
	w.moveTo((january31 + 1).at(9, 0))
	w.post("/v1/orders", object{"subscription": "barred", "action": "bar"})
	w.moveTo((january31 + 3).at(11, 0))

	gone, twin := all["gone"], all["twin"]
	var preview struct{ Services int }
	gone.get(settings+"/preview?unpaid_days=2", &preview)
	gone.want("gone, twin, pays and part would end", preview.Services, "4")
	gone.do(settings, object{"unpaid_days": 2, "terminate": true}, nil)
	w.setCut(true)
	w.moveTo((january31 + 3).at(13, 0))
	w.post("/v1/deposits", object{"account": "pays", "amount": "70.00", "method": "bank"})
	w.post("/v1/deposits", object{"account": "part", "amount": "1.00", "method": "bank"})
	w.setCut(false)
	w.moveTo((january31 + 4).at(11, 0))
	gone.want("after a noon without the region", gone.state(), "[{unpaid}]")

	twin.do("/v1/terminations", object{"subscriptions": []string{"twin"}, "reason": "non_payment"}, nil)
	w.moveTo((january31 + 4).at(16, 0))
	for id, state := range want {
		all[id].want(id, all[id].state(), "[{"+state+"}]")
	}
	var ends struct {
		Items []struct{ Reason, State string }
	}
	gone.get("/v1/terminations", &ends)
	gone.want("the terminations", ends.Items, "[{non_payment closed} {non_payment closed}]")
	gone.want("the money against the twin's", gone.outcome(), twin.outcome())
	w.verify()
}
