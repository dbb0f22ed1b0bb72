package moneytest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const (
	from27th  = ", day: 27, cancel: unused, " + calendarMonth
	boundTerm = "term: {months: 12, exit_fee: 120.00}\n"
)

// impose makes a mass change of the customer's service.
func (c *customer) impose(request object) massChange {
	request["force"] = true
	m := c.mass(request, "subscriptions", c.id)
	c.site.settle()
	return m
}

func (c *customer) moveTo(plan, when string) massChange {
	return c.impose(object{"action": "change_plan", "offering": plan, "when": when})
}

func (c *customer) withdrawMass(m massChange) {
	c.do("/v1/mass-changes/"+m.ID+"/cancel", object{}, nil)
	c.awaitMass(&m, func() bool { return m.State == "cancelled" })
}

// undoMass makes the opposite of a plan change.
func (c *customer) undoMass(m massChange) massChange {
	c.awaitMass(&m, func() bool { return m.State == "done" })
	back := c.mass(object{"action": "change_plan", "rows_of": m.ID, "force": true}, "")
	c.site.settle()
	c.awaitMass(&back, func() bool { return back.State == "done" })
	return back
}

func (c *customer) buyBoundAddOn() {
	c.do("/v1/subscriptions", object{"account": c.id, "home": "main", "login": c.id + "-tv", "password": "secret",
		"offering": "tv"}, nil)
}

func (c *customer) previewOfScheduledEnd() string {
	var outlook struct{ Scheduled [1]struct{ Order string } }
	var preview struct{ Termination any }
	c.get("/v1/customers/"+c.id+"/service-changes", &outlook)
	c.get("/v1/sales-orders/"+outlook.Scheduled[0].Order+"/preview", &preview)
	return fmt.Sprint(preview.Termination)
}

// causeCase acts on 27 December, when a month of 31 days is paid. It has the balance on 30 December.
type causeCase struct {
	name, plan string
	act        func(*customer)
	balance    string
}

func setUpCauseCases() []causeCase {
	own := func(c *customer) { c.schedule(object{"process": "plan_change", "offering": "wired"}) }
	return []causeCase{
		{"a move has no set-up charge", "plain", func(c *customer) {
			c.want("the preview", c.massTotal(c.moveTo("wired", "now")), "{0.00 0.00}")
		}, "-31.00"},
		{"nor has one on a day", "plain", func(c *customer) { c.moveTo("wired", "2027-12-29") }, "-31.00"},
		{"a move at a renewal gets that day's version", "daily", func(c *customer) {
			c.want("the preview", c.massTotal(c.moveTo("kept", "2027-12-29")).Amount, "37.42")
		}, "-39.42"},
		{"or the version before, if the old fee is not refunded", "firm", func(c *customer) {
			f := c.forecast(forecasts, object{"plans": []string{"firm"}, "targets": []string{"kept"}, "notice_days": 1,
				"day": "2027-12-29"})
			c.post(forecasts+"/"+f.ID+"/overrule", object{"subscription": c.id, "target": "kept"}, nil)
			c.want("the forecast", c.forecastRows(f.ID)[c.id].New, "20.00")
			c.want("the preview of 29 days", c.massTotal(c.moveTo("kept", "2027-12-29")).Amount, "18.71")
		}, "-20.71"},
		{"a move at a renewal reuses no credited fee", "yearly", func(c *customer) {
			c.bill()
			c.do("/v1/invoices/"+c.invoice.ID+"/credit-notes", object{"reason": "a gift"}, nil)
			c.want("at once", c.moveTo("high", "now").Rows, "map[skipped:1]")
			c.want("at the renewal", c.moveTo("high", "period_end").Rows, "map[scheduled:1]")
		}, "0.00"},
		{"a later change by the customer has one", "plain", func(c *customer) {
			c.moveTo("wired", "now")
			c.moveTo("plain", "now")
			own(c)
		}, "-81.00"},
		{"also after a withdrawal", "plain", func(c *customer) {
			c.withdrawMass(c.moveTo("wired", "period_end"))
			own(c)
		}, "-81.00"},
	}
}

func exitCauseCases() []causeCase {
	leave := func(c *customer) { c.schedule(leaving("2027-12-28")) }
	end := func(request object) func(*customer) {
		return func(c *customer) {
			c.buyBoundAddOn()
			request["action"] = "terminate"
			c.impose(request)
		}
	}
	return []causeCase{
		{"a move begins no term", "plain", func(c *customer) {
			c.moveTo("bound", "now")
			leave(c)
		}, "-2.00"},
		{"an equal bill waives nothing", "bound", func(c *customer) {
			c.moveTo("plain", "now")
			leave(c)
		}, "-122.00"},
		{"a rise frees the add-on too", "bound", func(c *customer) {
			c.buyBoundAddOn()
			c.moveTo("high", "period_end")
			leave(c)
		}, "-4.00"},
		{"a discount follows, so the bill is equal", "bound", func(c *customer) {
			c.do("/v1/subscriptions/"+c.id+"/discounts", object{"percent": "50", "until": "2028-12-01", "reason": "a friend"}, nil)
			c.want("the preview", c.massTotal(c.moveTo("plain", "period_end")), "{15.50 0.00}")
			leave(c)
		}, "-122.00"},
		{"added tax is a rise", "bound", func(c *customer) {
			c.want("the preview", c.massTotal(c.moveTo("net", "period_end")), "{35.70 4.70}") // 30.00 and its tax
			leave(c)
		}, "-2.00"},
		{"a withdrawn rise waives nothing", "bound", func(c *customer) {
			c.withdrawMass(c.moveTo("high", "period_end"))
			leave(c)
		}, "-122.00"},
		{"unless the customer has given notice", "bound", func(c *customer) {
			m := c.moveTo("high", "period_end")
			leave(c)
			c.withdrawMass(m)
		}, "-2.00"},
		{"the provider ends it", "bound", end(object{"caused_by": "operator"}), "-2.00"},
		{"the provider ends it on a day", "bound", func(c *customer) {
			end(object{"caused_by": "operator", "when": "2027-12-28"})(c)
			c.want("an exit fee in the order's preview", strings.Contains(c.previewOfScheduledEnd(), "120.00"), "false")
		}, "-4.00"},
		{"it ends for debt", "bound", end(object{"caused_by": "collections"}), "-242.00"},
		{"no cause is named", "bound", end(object{}), "-242.00"},
	}
}

// riseCases have a term with a fee of 120.00, and leave after two days.
func riseCases() []causeCase {
	leaves := func(name, plan, balance string, act func(*customer)) causeCase {
		return causeCase{name, plan, func(c *customer) {
			act(c)
			c.schedule(leaving("2027-12-28"))
		}, balance}
	}
	return []causeCase{
		leaves("an undone rise", "bound", "-122.00", func(c *customer) { c.undoMass(c.moveTo("high", "now")) }),
		leaves("an undone fall", "bound", "-122.00", func(c *customer) { c.undoMass(c.moveTo("kept", "now")) }),
		leaves("a term that was signed after the fall", "plain", "-2.00", func(c *customer) {
			m := c.moveTo("kept", "now")
			c.site.settle()
			c.do("/v1/service-changes", object{"process": "plan_change", "subscription": c.id, "offering": "bound"}, nil)
			c.moveTo("kept", "now")
			c.site.settle()
			c.undoMass(m)
		}),
		leaves("a rise that is made again", "bound", "-4.00", func(c *customer) {
			c.undoMass(c.undoMass(c.moveTo("high", "now")))
		}),
		leaves("a fall that is undone at a higher price", "former", "-4.00", func(c *customer) {
			m := c.moveTo("kept", "now")
			c.site.post("/v1/offerings?urgent=test", speedPlan("former", 10, "62.00"+from27th, ""))
			c.undoMass(m)
		}),
		leaves("a price for unknown usage", "bound", "-2.00", func(c *customer) { c.moveTo("metered", "period_end") }),
		leaves("the same, undone", "bound", "-122.00", func(c *customer) { c.undoMass(c.moveTo("metered", "now")) }),
	}
}

func TestTheCauseDecidesTermSetUpAndExitFee(t *testing.T) {
	t.Parallel()
	plan := func(id, price, more string) string { return speedPlan(id, 10, price+from27th, more) }
	tv := fmt.Sprintf("id: tv\nname: tv\ncurrency: EUR\nzone: %s\nservices: [tv]\nrequires: [bound]\n"+
		"recurring: [{name: fee, tax: STD, price: 31.00%s}]\n%s", zone, from27th, boundTerm)
	s := retirementSandbox(t, plan("plain", "31.00", ""), plan("wired", "31.00", setUpCharge), plan("net", "30.00", ""),
		plan("bound", "31.00", boundTerm), plan("high", "62.00", ""), plan("kept", "20.00", "grandfathered: true"), tv,
		plan("metered", "31.00", meteredAt("2.00", 1000)), plan("former", "31.00", boundTerm+"grandfathered: true"),
		speedPlan("firm", 10, "1.00, every: day, anchor: calendar", ""), speedPlan("yearly", 10, "366.00, every: year", ""),
		speedPlan("daily", 10, "1.00, every: day, anchor: calendar, proration: actual-days, cancel: unused", ""))
	s.post("/v1/billing/tax/net-prices", object{"offering": "net", "net": true})
	cases := slices.Concat(setUpCauseCases(), exitCauseCases(), riseCases())
	c := &customer{client: s.client(), site: s, t: t, id: "holder"}
	c.connect("kept")
	for i, x := range cases {
		c.id = fmt.Sprint("case", i)
		c.connect(x.plan)
	}
	s.settle()
	s.post("/v1/offerings?urgent=test", plan("kept", "40.00", "valid_from: 2027-12-29"))
	for i, x := range cases {
		c.id = fmt.Sprint("case", i)
		x.act(c)
	}
	s.advance(object{"to": "2027-12-30"})
	for i, x := range cases {
		c.want(x.name, c.balance(fmt.Sprint("case", i)), x.balance)
	}
	c.id = "holder"
	c.want("the rise from the version that is held", c.massTotal(c.moveTo("plain", "period_end")), "{31.00 11.00}")
	var list struct{ Items []struct{ Cause string } }
	c.get("/v1/sales-orders?customer=holder", &list)
	c.want("the order's cause", list.Items, "[{operator}]")
	s.verify()
	s.wantNoWrongFees()
}

// prepaidWith connects an account that has no credit.
func (s *sandbox) prepaidWith(id, plan, sum string) *customer {
	c := &customer{client: s.client(), site: s, t: s.t, id: id}
	c.post("/v1/customers", object{"id": id, "kind": "individual", "name": id}, nil)
	c.post("/v1/accounts", object{"id": id, "customer": id, "currency": "EUR"}, nil)
	c.post("/v1/deposits", object{"account": id, "amount": sum, "method": "bank"}, nil)
	c.do("/v1/subscriptions", object{"id": id, "account": id, "home": "main", "login": id, "password": "secret", "offering": plan}, nil)
	return c
}

// Fees are for three days and are not refunded. The first period ends on 30 December at about 14:00.
func TestAMoveIsCheckedAgainWhenItIsDue(t *testing.T) {
	t.Parallel()
	plan := func(id, price, more string) string { return speedPlan(id, 10, price+", every: 3 days", more) }
	s := retirementSandbox(t, plan("old", "3.00", ""), plan("bound", "3.00", boundTerm), plan("high", "9.00", setUpCharge),
		plan("quiet", "3.00", ""), plan("told", "3.00", ""), plan("retired", "3.00", ""))
	w := &world{sandbox: s, regions: 1}
	w.connectThroughRelay()
	people := s.subscribers("old", "surprised away")
	poor := s.prepaidWith("poor", "old", "3.00")
	const stops = "[{the service would stop in paid days, so move it at the end of its period}]"
	poor.want("a move that the balance does not cover", poor.moveTo("high", "now").Notes, stops)
	dated := poor.moveTo("high", "2027-12-29")
	poor.want("its preview for a later day", dated.Notes, "[{the move needs a payment before its day, or else it is refused}]")
	rich := s.prepaidWith("rich", "old", "12.00")
	rich.want("the same with enough money", rich.moveTo("high", "2027-12-29").Notes, "[]")
	tardy := s.prepaidWith("tardy", "retired", "3.00")
	tardy.wave(tardy.forecast(forecasts, object{"plans": []string{"retired"}, "targets": []string{"old"}, "notice_days": 1,
		"day": "2028-01-01"}).ID, 0)

	c := people["surprised"]
	accepted := c.moveTo("quiet", "period_end")
	s.post("/v1/offerings?urgent=test", plan("quiet", "6.00", "valid_from: 2027-12-29"))
	warned := s.subscribers("bound", "stays leaves")
	for _, c := range warned {
		c.moveTo("told", "period_end")
	}
	s.post("/v1/offerings?urgent=test", plan("told", "6.00", "valid_from: 2027-12-29"))
	c.do("/v1/offerings/told/notice", object{"version": 2}, nil)
	warned["leaves"].schedule(leaving(""))

	s.advance(object{"to": "2027-12-31"})
	c.want("the balances after a price notice", []amount{c.balance("stays"), c.balance("leaves")}, "[-9.00 -3.00]")
	c.awaitMass(&dated, func() bool { return dated.State == "done" })
	c.want("the same on its day", dated.Notes, stops)
	c.awaitMass(&accepted, func() bool { return accepted.State == "done" })
	c.want("a rise whose notice nobody asked for", []any{accepted.Rows, c.balance(c.id)}, "[map[done:1] -9.00]")

	var next struct{ Scheduled []struct{ At string } }
	tardy.do("/v1/deposits", object{"account": "tardy", "amount": "9.00", "method": "bank"}, nil)
	tardy.get("/v1/customers/tardy/service-changes", &next)
	tardy.want("the date after a late payment", next.Scheduled, "[{2028-01-02T22:45:00Z}]")

	// The region misses the orders for 2 and 3 January. Each move waits three days, with its discount and its waiver.
	late := s.subscribers("bound", "late")["late"]
	f := c.forecast(forecasts, object{"plans": []string{"bound"}, "targets": []string{"high"}, "in_term": true,
		"taper_months": 1, "notice_days": 1, "day": "2028-01-02"})
	c.wave(f.ID, 0)
	people["away"].moveTo("high", "period_end")
	w.setCut(true)
	s.advance(object{"to": "2028-01-04", "without": []string{mainRegion}})
	w.setCut(false)
	s.advance(object{"to": "2028-01-07"})
	c.want("three old fees and a new one", c.balance("away"), "-18.00")
	c.want("two old fees and a reduced one", c.balance("late"), "-9.00")
	var outlook struct {
		Terms []struct {
			WaivedUntil string `json:"waived_until"`
		}
	}
	var given struct{ Items []struct{ Until string } }
	late.get("/v1/customers/late/service-changes", &outlook)
	late.get("/v1/subscriptions/late/discounts", &given)
	late.want("the ends of the waiver and the discount", []any{outlook.Terms, given.Items},
		"[[{2028-02-05T23:00:00Z}] [{2028-02-05T23:00:00Z}]]")
	s.verify()
}
