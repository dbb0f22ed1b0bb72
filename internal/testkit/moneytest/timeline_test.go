package moneytest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// comingBills returns a service's next bills as text, and the sum of those before an instant.
func (c *customer) comingBills(service string, before time.Time) (text string, sum amount) {
	var shown struct {
		Bills []struct {
			At    time.Time
			Total amount
		}
	}
	c.get("/v1/subscriptions/"+service+"/timeline", &shown)
	var parts []string
	for _, b := range shown.Bills {
		parts = append(parts, b.At.In(berlin()).Format("2 Jan ")+b.Total.String())
		if b.At.Before(before) {
			sum += b.Total
		}
	}
	return strings.Join(parts, ", "), sum
}

func (c *customer) signInToSelfCare() *client {
	var entry struct{ Login, Code, Token string }
	c.post("/v1/customers/"+c.id+"/portal/access-code", object{}, &entry)
	(&client{url: c.url}).post("/my/api/sign-in", object{"login": entry.Login, "code": entry.Code}, &entry)
	return &client{url: c.url, token: entry.Token}
}

func (c *customer) wasTold(kind string) bool {
	var history struct{ Items []struct{ Kind string } }
	c.get("/v1/customers/"+c.id+"/history?limit=100", &history)
	return slices.Contains(history.Items, struct{ Kind string }{kind})
}

func changeOn(date, plan string) func(*customer) {
	return func(c *customer) { c.schedule(object{"process": "plan_change", "offering": plan, "date": date}) }
}

func pauseBetween(from, until string) func(*customer) {
	return func(c *customer) {
		c.do("/v1/subscriptions/"+c.id+"/pauses", object{"from": from, "until": until}, nil)
	}
}

// aheadCase joins on 27 January. The plan home costs 31.00 a month, and the add-on tv 3.10.
type aheadCase struct {
	id, plan     string
	order        func(*customer)
	bills, addOn string
}

func aheadCases() []aheadCase {
	return []aheadCase{
		{"upgrade", "home", changeOn("2027-01-30", "big"), "30 Jan 2.00, 1 Feb 62.00, 1 Mar 62.00", "30 Jan -0.20"},
		{"joins", "home", changeOn("2027-02-01", "rising"), "1 Feb 29.00, 1 Mar 29.00, 1 Apr 29.00", ""},
		{"pauses", "home", pauseBetween("2027-01-28", "2027-01-30"), "30 Jan -2.00, 1 Feb 31.00, 1 Mar 31.00",
			"30 Jan -0.20, 1 Feb 3.10, 1 Mar 3.10"},
		{"away", "home", pauseBetween("2027-02-01", "2027-02-15"), "15 Feb 15.50, 1 Mar 31.00, 1 Apr 31.00", ""},
		{"leaves", "home", func(c *customer) { c.schedule(leaving("2027-01-29")) }, "29 Jan -2.00", "29 Jan -0.20"},
		{"keeps", "kept", func(*customer) {}, "1 Feb 20.00, 1 Mar 20.00, 1 Apr 20.00", ""},
		{"returns", "offer", func(*customer) {}, "1 Feb 10.00, 1 Mar 20.00, 1 Apr 20.00", ""},
		{"barred", "home", func(c *customer) {
			c.do("/v1/orders", object{"subscription": c.id, "action": "bar", "not_before": "2027-01-30T00:00:00Z"}, nil)
		}, "", ""},
		{"discount", "home", func(c *customer) {
			c.do("/v1/subscriptions/"+c.id+"/discounts", object{"percent": "50", "until": "2027-03-31", "reason": "loyal"}, nil)
			var advice struct{ Current struct{ Total amount } }
			c.post("/v1/plan-advice", object{"subscription": c.id, "start": "2027-02-01", "months": 3, "traffic_gb": 1}, &advice)
			c.want("the advisor's cost of staying", advice.Current.Total, "62.00")
		}, "1 Feb 15.50, 1 Mar 15.50, 1 Apr 31.00", ""},
	}
}

// shortOfTheNextPlan has 41.00 on 1 February, which covers its present plan and not the ordered one.
func (c *customer) shortOfTheNextPlan() {
	c.post("/v1/customers", object{"id": c.id, "kind": "individual", "name": c.id}, nil)
	c.post("/v1/accounts", object{"id": c.id, "customer": c.id, "currency": "EUR"}, nil)
	c.pay("46.00", "")
	c.do("/v1/subscriptions", object{"id": c.id, "account": c.id, "home": "main", "login": c.id, "password": "secret", "offering": "home"}, nil)
	changeOn("2027-02-01", "big")(c)
	var shown struct {
		DaysLeft int `json:"days_left"`
		Services []struct {
			NextFee amount `json:"next_fee"`
		}
	}
	c.signInToSelfCare().get("/my/api/accounts/"+c.id, &shown)
	c.want("the days left", shown.DaysLeft, "4")
	c.want("the next fee", shown.Services[0].NextFee, "62.00")
}

func TestTheTimelineShowsWhatRegionsWillCharge(t *testing.T) {
	t.Parallel()
	s, end := newSandbox(t, time.Date(2027, time.January, 27, 10, 0, 0, 0, berlin())), time.Date(2027, time.February, 2, 0, 0, 0, 0, berlin())
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD", "scheduled": false})
	s.post("/v1/warnings/settings", object{"price_changes": true, "days_ahead": 3})
	publish := func(plans ...[3]string) {
		for _, p := range plans {
			s.post("/v1/offerings?urgent=test", speedPlan(p[0], 100, p[1]+", cancel: unused, "+calendarMonth, p[2]))
		}
	}
	publish([][3]string{{"home", "31.00"}, {"big", "62.00"}, {"rising", "22.00"}, {"offer", "20.00"},
		{"kept", "20.00", "grandfathered: true"}, {"tv", "3.10", "requires: [home]"}}...)
	of := func(id string) *customer { return &customer{client: s.client(), site: s, t: t, id: id} }
	for _, w := range aheadCases() {
		c := of(w.id)
		if c.open(w.plan); w.addOn != "" {
			id := c.id + "-tv"
			c.do("/v1/subscriptions", object{"id": id, "account": c.id, "home": "main", "login": id, "password": "secret", "offering": "tv"}, nil)
		}
		w.order(c)
	}
	of("short").shortOfTheNextPlan()
	const from = "valid_from: 2027-01-31"
	publish([][3]string{{"rising", "29.00", from}, {"kept", "30.00", from}, {"offer", "10.00", from + "\nvalid_until: 2027-02-10"}}...)
	s.settle()

	var preview struct{ Total amount }
	s.client().get("/v1/subscriptions/keeps/order-preview?offering=rising&at=2027-01-31T23:00:00Z", &preview)
	of("keeps").want("a dated change to a plan with a later version", preview.Total, "29.00")
	balances := map[string]amount{}
	for _, w := range aheadCases() {
		c := of(w.id)
		text, sum := c.comingBills(c.id, end)
		c.want(c.id, text, w.bills)
		balances[c.id] = c.balance(c.id) - sum
		if w.addOn != "" {
			text, sum = c.comingBills(c.id+"-tv", end)
			c.want(c.id+"'s add-on", text, w.addOn)
			balances[c.id] -= sum
		}
	}
	s.advance(object{"to": end.Format(time.RFC3339)})
	for id, want := range balances {
		of(id).want(id+"'s balance", of(id).balance(id), want.String())
	}
	told := fmt.Sprint(of("joins").wasTold("price.changed"), of("keeps").wasTold("price.changed"), of("short").wasTold("balance.short"))
	of("").want("who was told", told, "true false true")
	of("pauses").looksAtTheTimeline()
	s.verify()
}

func (c *customer) looksAtTheTimeline() {
	c.bill()
	changeOn("2027-03-22", "big")(c)
	b := signedInBrowser(c)
	b.Open("/console/customers/" + c.id + "/service?service=" + c.id)
	rows := []string{"Paused", "Refund of unused days", c.invoice.Number, "New plan: big", "20.00", "62.00"}
	b.See(rows...)
	b.See("At the customer's request · Entered by admin")
	b.Check("service-timeline")
	b.Click(c.invoice.Number)
	c.want("the period's link", strings.Contains(b.Path(), c.invoice.ID+"/lines/"), "true")

	b.SetCookie("meridian_customer", c.signInToSelfCare().token)
	b.Resize(375, 740)
	b.Open("/my/services/" + c.id)
	b.See(rows...)
	b.NotSee("Entered by")
	b.Check("self-care-timeline")
	b.Click("New plan: big")
	c.want("the change's link", strings.HasPrefix(b.Path(), "/my/scheduled"), "true")
}
