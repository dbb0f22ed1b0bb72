package moneytest

import (
	"strings"
	"testing"
	"time"
)

// wantOneRefusal wants a sales order and its preview to be refused with the same words.
func (c *customer) wantOneRefusal(request object, words string) {
	c.t.Helper()
	c.wantRefused("/v1/service-changes/preview", request, words)
	c.wantRefused("/v1/service-changes", request, words)
}

func (c *customer) changeOn(plan, date string) object {
	return object{"process": "plan_change", "subscription": c.id, "offering": plan, "date": date}
}

func (c *customer) connectionOn(plan, date string) object {
	return object{"process": "new_connection", "customer": c.id, "account": c.id, "region": "main",
		"offering": plan, "login": c.id + "-more", "password": "secret", "date": date}
}

func TestAPreviewAndItsChangeGiveOneAnswer(t *testing.T) {
	t.Parallel()
	const refundable = ", cancel: unused, " + calendarMonth
	s := newSandbox(t, time.Date(2027, time.January, 1, 9, 0, 0, 0, berlin()))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	s.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	s.post("/v1/taxes", object{"code": "RISE", "percent": "19%"})
	s.post("/v1/billing/tax/rates", object{"entity": "default", "code": "RISE", "from": "2027-03-01", "percent": "21"})
	s.post("/v1/offerings", strings.Join([]string{
		speedPlan("home", 10, "49.90"+refundable, ""),
		speedPlan("business", 10, "100.00"+refundable, ""),
		speedPlan("winter", 10, "60.00"+refundable, "eligibility: {until: 2027-02-01T00:00:00Z}"),
		speedPlan("pass", 10, "60.00, every: 30 days", ""),
		speedPlan("wired", 10, "30.00, every: 30 days", "one_time: [{name: set-up, price: 9.00, tax: STD}]"),
		speedPlan("extra", 10, "5.00"+refundable, "requires: [home]"),
		feePlan("month", "{name: fee, tax: RISE, price: 62.00"+refundable+"}"),
		feePlan("quarter", "{name: fee, tax: RISE, price: 90.00, every: quarter, anchor: calendar, due: arrears, proration: actual-days}"),
	}, "---\n"))
	for _, id := range []string{"business", "month", "quarter"} {
		s.post("/v1/billing/tax/net-prices", object{"offering": id, "net": true})
	}
	of := map[string]*customer{}
	for id, plan := range map[string]string{"ann": "month", "bob": "quarter", "cat": "business", "dan": "home"} {
		of[id] = &customer{client: s.client(), site: s, t: t, id: id}
		of[id].connect(plan)
	}

	prepaid := s.prepaidWith("eve", "home", "500.00")
	const postpaidOnly = "sold to postpaid accounts only"
	prepaid.wantChangeRefused("business", postpaidOnly)
	for _, date := range []string{"", "now", "period_end", "2027-01-20"} {
		prepaid.wantOneRefusal(prepaid.changeOn("business", date), postpaidOnly)
	}
	for _, date := range []string{"", "2027-01-20"} {
		prepaid.wantOneRefusal(prepaid.connectionOn("business", date), postpaidOnly)
	}
	prepaid.wantOneRefusal(prepaid.changeOn("winter", "2027-02-10"), "the sale of the offering ended")
	prepaid.do("/v1/service-changes", prepaid.changeOn("winter", "2027-01-25"), nil)
	prepaid.wantOneRefusal(prepaid.connectionOn("extra", "2027-01-28"), "requires offering home")

	short := s.prepaidWith("fay", "pass", "60.00")
	short.wantOneRefusal(short.changeOn("wired", "now"), "would stop on paid days")
	short.wantChangeRefused("wired", "would stop on paid days")
	short.pay("9.00", "")
	short.do("/v1/service-changes", short.changeOn("wired", "now"), nil)

	s.changesWithoutMoney()
	s.discountsBetweenTaxBases()

	s.advance(object{"to": "2027-01-20"})
	prepaid.want("a line whose change on the 15th was not covered", of["ann"].planOf("ivy"), "home")
	prepaid.want("its paid days", (&customer{client: s.client(), id: "ivy"}).state(), "[{active}]")
	// Ann has 62.00 twice at 19 %, and 20.00 at 21 %. Bob has 59.00 at 19 %, and 10.00 at 21 %.
	debts := map[string]string{"ann": "171.76", "bob": "82.31"}
	for id, debt := range debts {
		shown := of[id].changeService(object{"process": "termination", "reason": "moving", "date": "2027-03-10"})
		of[id].want("the previewed debt of "+id, shown.Termination.Debt, debt)
	}

	s.advance(object{"to": "2027-02-15"})
	// Half of 119.00 stands against half of 49.90.
	for id, x := range map[string]struct{ plan, total, next string }{
		"cat": {"home", "-34.55", "49.90"}, "dan": {"business", "34.55", "119.00"},
	} {
		c := of[id]
		var shown shownChange
		before := c.balance(id)
		c.post("/v1/service-changes/preview", c.changeOn(x.plan, "now"), &shown)
		c.want("the previewed total of "+id, shown.Cost.Total, x.total)
		c.want("the next fee of "+id, shown.Cost.NextFee, x.next)
		c.do("/v1/service-changes", c.changeOn(x.plan, "now"), nil)
		c.bill()
		c.want("the charge of "+id, before-c.balance(id), x.total)
	}

	s.advance(object{"to": "2027-03-12"})
	for id, debt := range debts {
		of[id].want("the debt of "+id, -of[id].balance(id), debt)
	}
	for _, c := range of {
		s.must(c.err)
	}
	s.must(prepaid.err)
}

func (c *customer) planOf(subscription string) string {
	var sub struct{ Offering string }
	c.get("/v1/subscriptions/"+subscription, &sub)
	return sub.Offering
}

// changesWithoutMoney asks for 60.00 a month on lines that have paid 49.90 for January, and have nothing left.
func (s *sandbox) changesWithoutMoney() {
	s.post("/v1/offerings", speedPlan("fast", 10, "60.00, cancel: unused, "+calendarMonth, ""))
	c := s.prepaidWith("hal", "home", "49.90")
	c.wantOneRefusal(c.changeOn("fast", "now"), "would stop on paid days")
	var shown struct {
		At    time.Time
		ToPay string `json:"to_start_now"`
	}
	c.post("/v1/service-changes/preview", c.changeOn("fast", ""), &shown)
	c.want("without a date it waits", []any{shown.At.In(berlin()).Format(time.DateOnly), shown.ToPay}, "[2027-02-01 10.10]")
	c.pay("10.10", "")
	c.do("/v1/service-changes", c.changeOn("fast", ""), nil)
	c.want("with that payment it starts", []any{c.planOf(c.id), c.state(), c.balance(c.id)}, "[fast [{active}] 0.00]")

	c = s.prepaidWith("ivy", "home", "49.90")
	c.do("/v1/service-changes", c.changeOn("fast", "2027-01-15"), nil)
	s.must(c.err)
}

// discountsBetweenTaxBases gives half off 100.00 net, and half off 49.90 with tax.
func (s *sandbox) discountsBetweenTaxBases() {
	half := object{"percent": "50", "until": "2027-12-31", "reason": "loyal"}
	of := map[string]*customer{}
	for id, plan := range map[string]string{"joe": "business", "kim": "home"} {
		of[id] = &customer{client: s.client(), site: s, t: s.t, id: id}
		of[id].open(plan)
		of[id].do("/v1/subscriptions/"+id+"/discounts", half, nil)
	}
	of["kim"].wantChangeRefused("business", "the limit of the personal discount")
	of["joe"].do("/v1/service-changes", of["joe"].changeOn("home", "now"), nil)
	of["joe"].want("a discount that stays within its limit follows", of["joe"].planOf("joe"), "home")
}
