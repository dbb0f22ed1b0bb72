package moneytest

import (
	"fmt"
	"testing"
	"time"
)

// schedule previews a change and confirms it. It returns the order, and the total of a connection or a plan change.
func (c *customer) schedule(request object) (order, total string) {
	var preview struct{ Cost struct{ Total string } }
	var made struct{ Order string }
	if request["customer"] == nil {
		request["subscription"] = c.id
	}
	c.post("/v1/service-changes/preview", request, &preview)
	c.do("/v1/service-changes", request, &made)
	return made.Order, preview.Cost.Total
}

// bind changes to the plan of 10.00 with a term, and a fee of 59.50 for leaving early.
func (c *customer) bind(months int) {
	order, _ := c.schedule(object{"process": "plan_change", "offering": "small", "all_steps": true})
	c.sign(order, months, "59.50")
	c.site.settle()
}

func leaving(date string) object {
	return object{"process": "termination", "reason": "moving", "date": date}
}

// scheduledCase begins on 27 December with a fee that is paid until 27 January. It has the balance on the next day,
// and on 28 January.
type scheduledCase struct {
	name, offering string
	today          func(*customer)
	before, after  string
}

func scheduledCases() []scheduledCase {
	change := func(c *customer, date, total string) {
		_, got := c.schedule(object{"process": "plan_change", "offering": "small", "date": date})
		c.want("the preview", got, total)
	}
	return []scheduledCase{
		{"terminated at the end of the period", "gross", func(c *customer) { c.schedule(leaving("period_end")) }, "-119.00", "-119.00"},
		{"terminated at the end of a period that is not refunded", "whole", func(c *customer) { c.schedule(leaving("period_end")) }, "-119.00", "-119.00"},
		{"terminated after 10 days", "gross", func(c *customer) { c.schedule(leaving("2028-01-05")) }, "-119.00", "-38.39"},
		{"a termination is cancelled", "gross", func(c *customer) {
			order, _ := c.schedule(leaving("2028-01-05"))
			c.do("/v1/service-changes/"+order+"/cancel", object{}, nil)
		}, "-119.00", "-238.00"},
		{"changed after 10 days", "gross", func(c *customer) { change(c, "2028-01-06", "-73.84") }, "-119.00", "-55.16"},
		{"changed at the end of the period", "gross", func(c *customer) { change(c, "period_end", "10.00") }, "-119.00", "-129.00"},
		{"changed at the end of a period that is not refunded", "whole", func(c *customer) { change(c, "period_end", "0.00") }, "-119.00", "-129.00"},
		{"a return to a plan does not start its promotion again", "intro", func(c *customer) {
			c.schedule(object{"process": "plan_change", "offering": "small"})
			_, total := c.schedule(object{"process": "plan_change", "offering": "intro", "date": "period_end"})
			c.want("the preview with the set-up charge", total, "129.00")
		}, "-15.00", "-144.00"},
		{"a second service shares the account's promotion", "once", func(c *customer) {
			var shown struct{ Total string }
			var second struct{ Bills [1]struct{ Total string } }
			id := c.id + "b"
			c.get("/v1/customers/"+c.id+"/service-preview?offering=once&region=main&account="+c.id, &shown)
			c.do("/v1/subscriptions", object{"id": id, "account": c.id, "home": "main", "login": id, "password": "secret",
				"offering": "once"}, nil)
			c.get("/v1/subscriptions/"+id+"/timeline", &second)
			c.want("the preview and the next bill", []string{shown.Total, second.Bills[0].Total}, "[119.00 119.00]")
		}, "-178.50", "-416.50"},
		{"a second service starts later", "gross", func(c *customer) {
			_, total := c.schedule(object{"process": "new_connection", "customer": c.id, "account": c.id, "region": "main", "offering": "small",
				"login": c.id + "b", "password": "secret", "date": "2028-01-06"})
			c.want("the preview", total, "6.77")
		}, "-119.00", "-254.77"},
		{"paused for 10 days", "gross", func(c *customer) {
			var cost struct {
				AtStart string `json:"at_start"`
				AtEnd   string `json:"at_end"`
			}
			c.get("/v1/subscriptions/"+c.id+"/pause-preview?from=2028-01-06&until=2028-01-16", &cost)
			c.want("the preview", cost, "{0.00 -38.39}")
			c.do("/v1/subscriptions/"+c.id+"/pauses", object{"from": "2028-01-06", "until": "2028-01-16"}, nil)
		}, "-119.00", "-199.61"},
		{"terminated on the last day of the term", "gross", func(c *customer) {
			c.bind(1)
			c.schedule(leaving("period_end"))
		}, "-10.00", "-10.00"},
		{"terminated later within the term", "gross", func(c *customer) {
			c.bind(12)
			var preview struct{ Termination struct{ Debt string } }
			request := leaving("2028-01-27")
			request["subscription"] = c.id
			c.post("/v1/service-changes/preview", request, &preview)
			c.want("the preview", preview.Termination.Debt, "69.82")
			c.schedule(request)
		}, "-10.00", "-69.82"},
		{"terminated now within the term", "gross", func(c *customer) {
			c.bind(12)
			c.schedule(leaving(""))
			final := c.newest("invoice")
			c.want("the final invoice and its tax", []amount{final.Total, final.Tax}, "[59.82 9.55]")
		}, "-59.82", "-59.82"},
		{"the fee is waived", "gross", func(c *customer) {
			c.bind(12)
			c.do("/v1/subscriptions/"+c.id+"/waive-exit-fee", object{"reason": "no coverage"}, nil)
			c.schedule(leaving(""))
		}, "-0.32", "-0.32"},
	}
}

// scheduledDiscountCases take half off the fee of 27 January, after something has been scheduled.
func scheduledDiscountCases() []scheduledCase {
	halved := func(first func(*customer), want string) func(*customer) {
		return func(c *customer) {
			first(c)
			var shown struct {
				Worth  string
				Fees   int
				AtMost string    `json:"at_most"`
				EndsAt time.Time `json:"ends_at"`
			}
			request := object{"percent": "50", "until": "2028-01-31", "reason": "loyal"}
			c.post("/v1/subscriptions/"+c.id+"/discounts/preview", request, &shown)
			c.want("the discount's preview", []any{shown.Worth, shown.Fees, shown.AtMost, !shown.EndsAt.IsZero()}, want)
			c.do("/v1/subscriptions/"+c.id+"/discounts", request, nil)
		}
	}
	moves := func(c *customer) { c.moveTo("small", "period_end") }
	leavesOn := func(day string) func(*customer) { return func(c *customer) { c.schedule(leaving(day)) } }
	pauses := func(c *customer) {
		c.do("/v1/subscriptions/"+c.id+"/pauses", object{"from": "2028-01-27", "until": "2028-02-27"}, nil)
	}
	return []scheduledCase{
		{"a discount follows a move", "gross", halved(moves, "[5.00 1 59.50 false]"), "-119.00", "-124.00"},
		{"a discount for one day", "gross", halved(leavesOn("2028-01-27"), "[1.92 1 59.50 true]"), "-119.00", "-120.92"},
		{"a discount before a later end", "gross", halved(leavesOn("2028-02-26"), "[59.50 1  false]"), "-119.00", "-178.50"},
		{"a discount within a pause", "gross", halved(pauses, "[0.00 0 59.50 false]"), "-119.00", "-119.00"},
	}
}

// TestScheduledChanges holds previews against what the region charges when the clock reaches the date.
func TestScheduledChanges(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2027, time.December, 27, 14, 0, 0, 0, time.UTC))
	setUpCases(s)
	s.post("/v1/offerings", "id: whole\nname: whole\ncurrency: EUR\nservice: internet\noverrun: owed\nprofile: {session_limit: 1, interim: 60s}\n"+
		"recurring: [{name: fee, every: month, anchor: calendar, day: 27, price: 119.00, tax: STD}]\n")
	for id, rest := range map[string]string{
		"intro": "periods: 1}]\none_time: [{name: set-up, tax: STD, price: 10.00}]", "once": "per_person: 1}]",
	} {
		s.post("/v1/offerings", fmt.Sprintf("id: %s\nname: %[1]s\ncurrency: EUR\nservice: internet\noverrun: owed\n"+
			"recurring: [{name: fee, tax: STD, price: 119.00%s}]\n"+
			"promotions: [{id: half, name: Half, kind: discount, percent: 50%%, %s\n", id, from27th, rest))
	}
	cases := append(scheduledCases(), scheduledDiscountCases()...)
	customers := make([]*customer, len(cases))
	for i, w := range cases {
		c := &customer{client: s.client(), site: s, t: t, id: fmt.Sprint("later", i)}
		c.open(w.offering)
		c.post("/v1/accounts/"+c.id+"/collection-holds", object{"reason": "no late fees"}, nil)
		w.today(c)
		customers[i] = c
	}
	s.advance(object{"to": "2027-12-28"})
	for i, w := range cases {
		customers[i].want(w.name+", before the date", customers[i].balance(customers[i].id), w.before)
	}
	s.advance(object{"to": "2028-01-28"})
	for i, w := range cases {
		customers[i].want(w.name, customers[i].balance(customers[i].id), w.after)
	}
	s.verify()
}
