package moneytest

import (
	"strings"
	"testing"
	"time"
)

// dated has customers who have paid April 2028, on "home" for 30.00 or on "big" for 60.00. Neither plan refunds anything.
type dated struct {
	*world
	of map[string]*customer
}

func newDated(t *testing.T, home, big string) dated {
	w := dated{&world{sandbox: newSandbox(t, april(1, 0, 10)), regions: 2}, map[string]*customer{}}
	w.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD", "scheduled": false})
	w.post("/v1/regions", object{"name": otherRegion})
	w.connectThroughRelay()
	for plan, x := range map[string]struct{ price, ids string }{"home": {"30.00", home}, "big": {"60.00", big}} {
		w.post("/v1/offerings", outagePlan(plan, "every: month, price: "+x.price))
		for id := range strings.FieldsSeq(x.ids) {
			w.of[id] = &customer{client: w.client(), site: w.sandbox, t: t, id: id}
			w.of[id].connect(plan)
			w.post("/v1/accounts/"+id+"/collection-holds", object{"reason": "no late fees"})
		}
	}
	w.settle()
	return w
}

// order places a change without waiting for the region, and returns its sales order.
func (w dated) order(id string, request object) string {
	var made struct{ Order string }
	request["subscription"] = id
	w.of[id].post("/v1/service-changes", request, &made)
	w.must(w.of[id].err)
	return made.Order
}

func (w dated) relocate(id, region string) {
	w.post("/v1/orders", object{"subscription": id, "action": "move", "to": region})
	w.advance(object{"by": "1hour"})
}

func downgrade(date string) object {
	return object{"process": "plan_change", "offering": "home", "date": date}
}

func TestAnOrderCountsFromItsDate(t *testing.T) {
	t.Parallel()
	w := newDated(t, "notice late-notice stays too-late late-pause missed-pause mass-notice mass-pause mass-end late-end",
		"downgrade late-downgrade blocked moved discounted imposed")
	w.post("/v1/offerings", outagePlan("later", "every: month, price: 30.00, due: arrears, proration: actual-days"))
	inArrears := &customer{client: w.client(), site: w.sandbox, t: t, id: "in-arrears"}
	inArrears.open("later")
	w.post("/v1/offerings", outagePlan("tv", "every: month, price: 30.00, due: arrears, proration: actual-days")+"\nrequires: [home]\n")
	w.post("/v1/subscriptions", object{"id": "tv", "account": "stays", "home": mainRegion, "login": "tv",
		"password": "secret", "offering": "tv"})
	w.post("/v1/subscriptions/discounted/discounts", object{"amount": "10.00", "until": "2028-12-31", "reason": "loyal"})
	w.post("/v1/accounts/in-arrears/collection-holds", object{"reason": "no late fees"})
	cancel := func(order string) { w.post("/v1/service-changes/"+order+"/cancel", object{}) }
	notice := w.order("notice", leaving("2028-04-30"))
	changed := w.order("downgrade", downgrade(""))
	cancel(w.order("stays", leaving("2028-04-30")))
	w.relocate("moved", otherRegion)
	w.order("moved", downgrade(""))
	w.relocate("moved", mainRegion)
	w.order("blocked", downgrade("2028-04-28"))
	w.post("/v1/customers/change", object{"customer": "blocked", "phones": []string{"+4915112345678"}})
	w.post("/v1/blocklist", object{"kind": "phone", "value": "+4915112345678", "reason": "fraud"})

	var made struct{ Token string }
	c := w.of["notice"]
	c.post("/v1/users", object{"login": "leaver", "role": "admin", "new_token": true}, &made)
	clerk := &client{url: c.url, token: made.Token}
	notices := clerk.mass(object{"action": "terminate", "when": "2028-04-30"}, "subscriptions", "mass-notice")
	clerk.mass(object{"action": "terminate", "when": "2028-04-20", "caused_by": "operator"}, "subscriptions", "mass-end")
	clerk.mass(object{"action": "pause", "when": "2028-04-11", "until": "2028-04-21"}, "subscriptions", "mass-pause")
	w.must(clerk.err)
	w.post("/v1/users/leaver/disable", object{})
	c.post("/v1/users", object{"login": "last", "role": "admin", "new_token": true}, &made)
	clerk = &client{url: c.url, token: made.Token}
	held := clerk.mass(object{"action": "terminate", "when": "2028-04-30", "caused_by": "operator"}, "subscriptions", "too-late")
	w.must(clerk.err)
	c.mass(object{"action": "terminate", "when": "2028-04-30", "caused_by": "operator"}, "subscriptions", "late-end")
	c.mass(object{"action": "change_plan", "offering": "home", "when": "period_end"}, "subscriptions", "imposed")

	w.moveTo(april(27, 12, 0))
	w.setCut(true)
	for _, order := range []string{notice, changed} {
		c.wantRefused("/v1/service-changes/"+order+"/cancel", object{}, "the region is offline")
	}
	w.post("/v1/users/last/disable", object{})
	w.post("/v1/subscriptions/late-pause/pauses", object{"from": "2028-04-28", "until": "2028-06-01"})
	w.post("/v1/subscriptions/missed-pause/pauses", object{"from": "2028-04-28", "until": "2028-04-30"})
	w.moveTo(april(29, 6, 0))
	w.order("late-downgrade", downgrade(""))
	w.order("discounted", downgrade(""))
	w.moveTo(april(30, 20, 0))
	w.order("late-notice", leaving(""))
	w.moveTo(april(30, 23, 45))
	w.moveTo(april(31, 3, 0))
	w.setCut(false)
	w.moveTo(april(33, 3, 0))
	var shown struct{ State, Problem string }
	c.get("/v1/mass-changes/"+held.ID, &shown)
	c.want("the operator's ends, which nobody has adopted", shown.State+shown.Problem, "cancelled")
	c.get("/v1/mass-changes/"+notices.ID, &shown)
	c.want("the customers' notices, which were carried out", shown.State+shown.Problem, "done")

	for id, want := range map[string]string{
		"notice": "-30.00", "late-notice": "-30.00", "stays": "-90.00", "too-late": "-60.00",
		"late-end": "-30.00", "imposed": "-90.00", "discounted": "-80.00",
		"downgrade": "-90.00", "late-downgrade": "-90.00", "blocked": "-120.00", "moved": "-90.00",
		"missed-pause": "-58.00", "mass-notice": "-30.00", "mass-pause": "-50.00", "mass-end": "-60.00",
	} {
		c.want("the balance of "+id, c.balance(id), want)
	}
	back := object{"process": "plan_change", "subscription": "late-downgrade", "offering": "big", "date": "now"}
	c.wantOneRefusal(back, "the running fee is credited")
	for _, id := range []string{notice, changed} {
		var order struct{ State string }
		c.get("/v1/sales-orders/"+id, &order)
		c.want("the state of order "+id, order.State, "done")
	}
	for _, id := range []string{"notice", "downgrade", "moved"} {
		for _, d := range c.documents(id) {
			c.want("a document of "+id+", whose region was on time", d.Kind, "invoice")
		}
	}
	w.moveTo(time.Date(2028, time.June, 1, 12, 0, 0, 0, time.UTC))
	c.want("27 days of April, and June", c.balance("late-pause"), "-57.00")

	w.setCut(true)
	for _, id := range []string{"in-arrears", "stays"} {
		w.post("/v1/subscriptions/"+id+"/pauses", object{"from": "2028-06-02", "until": "2028-06-04"})
	}
	w.moveTo(time.Date(2028, time.June, 4, 3, 0, 0, 0, time.UTC))
	w.setCut(false)
	w.moveTo(time.Date(2028, time.July, 1, 12, 0, 0, 0, time.UTC))
	c.want("April, May, and June without a missed pause", c.balance("in-arrears"), "-88.00")
	c.want("four fees and three of an add-on, without two days of each", c.balance("stays"), "-206.00")
	w.wantNoWrongFees()
	w.verify()
}
