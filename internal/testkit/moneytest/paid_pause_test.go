package moneytest

import (
	"strings"
	"testing"
)

// The services begin on 10 April at noon. Their year has 365 days.
func TestAPauseNeverMakesAPeriodDearer(t *testing.T) {
	t.Parallel()
	w := newOutageWorld(t)
	for id, fee := range map[string]string{"year": "price: 299.00, every: year",
		"net": "price: 30.00, every: 30 days", "small": "price: 30.00, every: 30 days",
		"large": "price: 60.00, every: 30 days"} {
		w.post("/v1/offerings", strings.Replace(outagePlan(id, fee), "anchor: calendar, ", "", 1))
	}
	w.post("/v1/billing/tax/net-prices", object{"offering": "net", "net": true})
	w.moveTo(april(10, 12, 0))
	of := func(id string) *customer { return &customer{client: w.client(), site: w.sandbox, t: t, id: id} }
	credited, prepaid, morning, afternoon := of("credited"), of("prepaid"), of("morning"), of("afternoon")
	morning.connect("small")
	afternoon.connect("small")
	business := of("business")
	business.connect("net")
	credited.open("year")
	credited.bill()
	credited.do("/v1/invoices/"+credited.invoice.ID+"/credit-notes", object{"reason": "sorry", "amount": "149.50"}, nil)

	prepaid.post("/v1/customers", object{"id": "prepaid", "kind": "individual", "name": "prepaid"}, nil)
	prepaid.post("/v1/accounts", object{"id": "prepaid", "customer": "prepaid", "currency": "EUR"}, nil)
	prepaid.pay("324.20", "") // the year, and the rest of April on a second line
	for _, plan := range []string{"year", "home"} {
		prepaid.do("/v1/subscriptions", object{"id": plan, "account": "prepaid", "home": mainRegion, "login": plan,
			"password": "secret", "offering": plan}, nil)
	}
	prepaid.do("/v1/subscriptions/year/pauses", object{"from": "2028-04-25", "until": "2028-05-02"}, nil)

	var cost struct {
		AtStart string `json:"at_start"`
		AtEnd   string `json:"at_end"`
	}
	credited.get("/v1/subscriptions/credited/pause-preview?from=2028-04-12&until=2028-04-19", &cost)
	credited.want("a week costs 5.73, of which 2.87 are credited", cost, "{0.00 -2.86}")
	credited.do("/v1/subscriptions/credited/pauses", object{"from": "2028-04-12", "until": "2028-04-19"}, nil)
	var ahead struct{ Bills []struct{ Total string } }
	credited.get("/v1/subscriptions/credited/timeline", &ahead)
	credited.want("the timeline's refund", ahead.Bills[0], "{-2.86}")

	var taxed object
	business.get("/v1/subscriptions/business/pause-preview?from=2028-04-15&until=2028-04-25", &taxed)
	business.want("ten days at a net price", []any{taxed["at_end"], taxed["tax"]}, "[-10.00 -1.90]")
	business.do("/v1/subscriptions/business/pauses", object{"from": "2028-04-15", "until": "2028-04-25"}, nil)

	for i, c := range []*customer{morning, afternoon} {
		w.moveTo(april(20, 8+6*i, 0))
		c.changeService(object{"process": "plan_change", "offering": "large"})
		c.want("ten days, and a new period in the "+c.id, c.balance(c.id), "-70.00")
	}
	resumed := business.mass(object{"action": "resume"}, "subscriptions", business.id)
	w.settle()
	business.want("the preview of an early end of the pause", business.massTotal(resumed).Amount, "-5.00")
	business.want("25 days", business.balance(business.id), "-25.00")
	note := credited.newest("credit_note")
	credited.want("the note", []any{note.Total, note.From, note.To}, "[-2.86 2028-04-12 2028-04-18]")
	credited.want("the credited year", credited.balance(credited.id), "-146.64")

	w.moveTo(april(32, 9, 0))
	prepaid.want("the two lines", of("year").state()+of("home").state(), "[{active}][{unpaid}]")
	prepaid.want("only the paused week is refunded", prepaid.balance(prepaid.id), "5.73")
	w.verify()
}
