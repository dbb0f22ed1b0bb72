package moneytest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

// timeline has what happens at noon on days of 2027, such as "02-10".
type timeline map[string]func(*customer)

// planCase begins with the sale of a plan in the morning of 1 January 2027, and ends on 2 March.
type planCase struct {
	name, plan string
	steps      timeline
	balance    string // at the end
}

func (c *customer) changeTo(plan string) {
	c.post("/v1/orders", object{"subscription": c.id, "action": "change_offering", "offering": plan + "-eur"}, nil)
}

func (c *customer) leave() {
	c.post("/v1/terminations", object{"subscriptions": []string{c.id}, "reason": "moving"}, nil)
}

func changeTo(plan string) func(*customer) { return func(c *customer) { c.changeTo(plan) } }

func planCases() []planCase {
	creditedAndChanged := func(plan string) timeline {
		return timeline{"02-10": func(c *customer) {
			c.bill()
			c.creditInvoice()
			c.changeTo(plan)
		}, "02-14": (*customer).leave, "03-02": func(c *customer) {
			var notes amount
			for _, d := range c.documents(c.id) {
				notes += d.Total * amount(count(d.Corrects == c.invoice.ID))
			}
			c.want("the invoice and its notes", []amount{c.invoice.Total, notes}, "[60.00 -60.00]")
		}}
	}
	return []planCase{
		{"a rise in arrears leaves the month before alone", "rising", nil, "-62.00"},
		{"a renamed fee is not charged again", "renamed", nil, "-365.00"},
		{"credited, changed to a dearer plan, terminated", "flat", creditedAndChanged("home"), "0.00"},
		{"credited, changed to a cheaper plan, terminated", "flat", creditedAndChanged("light"), "0.00"},
		// 364 days of the year are worth 119.67. The new plan costs 87.10 for January, and 90.00 twice.
		{"a cheap year does not buy a dear plan", "slow", timeline{"01-02": changeTo("fast")}, "-267.43"},
		{"a year is not escaped through a dearer plan", "year", timeline{"01-11": changeTo("home"), "01-12": (*customer).leave}, "-365.00"},
		{"a year is not escaped through a cheaper plan", "year", timeline{"01-11": changeTo("light"), "01-12": (*customer).leave}, "-365.00"},
		// One day of home costs 1.00. The fee in arrears costs 30.00, of which 21.00 count towards the 60.97 of January.
		{"a whole fee in arrears is carried over", "home", timeline{"01-02": changeTo("late"), "01-11": changeTo("fast")}, "-250.97"},
		// The rest of January costs 42.00. The promotion takes off 21.00, and the unused days 20.32.
		{"an invoice names a promotion and unused days", "flat", timeline{"01-11": changeTo("intro"), "01-12": func(c *customer) {
			var invoice struct {
				Lines []struct{ Description string }
			}
			c.bill()
			c.get("/v1/invoices/"+c.invoice.ID, &invoice)
			lines := strings.Join(strings.Fields(fmt.Sprint(invoice.Lines)), " ")
			c.want(lines, strings.Contains(lines, "(less the unused days of the previous plan) (Intro until 31 Jan 2027)"), "true")
		}}, "-154.68"},
		// January costs 31.00 and 10.00, and ten days of February 11.07 and 3.57.
		{"an add-on ends with its plan", "home", timeline{"01-01": func(c *customer) {
			c.post("/v1/subscriptions", object{"id": c.id + "b", "account": c.id, "home": mainRegion, "login": c.id + "b",
				"password": "secret", "offering": "address-eur"}, nil)
		}, "02-10": (*customer).leave}, "-55.64"},
	}
}

func dayIn2027(month time.Month, date int) day {
	return dayOf(time.Date(2027, month, date, 0, 0, 0, 0, time.UTC))
}

func casePlans() []*plan {
	euro := currencies()[0]
	yearly := func(name string, price amount) *plan {
		return newPlan(name, euro, &recurring{name: "fee", price: price * whole, months: 12, proration: none, cancel: none})
	}
	monthly := func(name string, price amount, proration, cancel string) *plan {
		return newPlan(name, euro, &recurring{name: "fee", price: price * whole, months: 1, firstDay: 1, proration: proration, cancel: cancel})
	}
	inMarch := func(p *plan, name string, price amount) *plan {
		f := *p.versions[0].fees[0]
		f.name, f.price = name, price*whole
		p.versions = append(p.versions, version{from: dayIn2027(time.March, 1), fees: []*recurring{&f}})
		return p
	}
	home, address, rising := monthly("home", 31, actualDays, unused), monthly("address", 10, actualDays, unused), monthly("rising", 31, actualDays, none)
	address.requires, rising.versions[0].fees[0].arrears = home, true
	late := monthly("late", 31, none, none)
	late.versions[0].fees[0].arrears = true
	intro := monthly("intro", 62, actualDays, unused)
	intro.discount = &promotion{percent: 50, periods: 1}
	return []*plan{home, address, late, intro, inMarch(rising, "fee", 62),
		inMarch(yearly("renamed", 365), "rental", 365), yearly("year", 365), yearly("slow", 120),
		monthly("flat", 30, none, none), monthly("fast", 90, none, none), monthly("light", 10, actualDays, unused)}
}

// sameAmountCases returns three cases for a kind of fee that must all cost the same: a plain one, one with versions
// that change nothing, and one with a change that is cancelled before its date.
func sameAmountCases(name string, terms recurring) ([]planCase, []*plan) {
	terms.price = 47_110_000
	plain, revised := newPlan(name, currencies()[0], &terms), newPlan(name+"-revised", currencies()[0], &terms)
	for _, from := range []day{dayIn2027(time.January, 20), dayIn2027(time.February, 1), dayIn2027(time.February, 15)} {
		revised.versions = append(revised.versions, version{from: from, fees: []*recurring{&terms}})
	}
	steps := timeline{"03-01": (*customer).leave, "02-10": func(c *customer) {
		c.post("/v1/subscriptions/"+c.id+"/pauses", object{"from": "2027-02-12", "until": "2027-02-20"}, nil)
	}}
	var made struct{ Order string }
	cancelled := maps.Clone(steps)
	cancelled["01-02"] = func(c *customer) {
		c.post("/v1/service-changes", object{"process": "plan_change", "subscription": c.id, "offering": "fast-eur", "date": "2027-02-05"}, &made)
	}
	cancelled["01-12"] = func(c *customer) { c.post("/v1/service-changes/"+made.Order+"/cancel", object{}, nil) }
	return []planCase{
		{name: terms.String(), plan: plain.name, steps: steps},
		{name: "versions that change nothing", plan: revised.name, steps: steps},
		{name: "a cancelled change", plan: plain.name, steps: cancelled},
	}, []*plan{plain, revised}
}

// amounts lists the balance and the totals of the documents.
func (c *customer) amounts() string {
	all := []amount{c.balance(c.id)}
	for _, d := range c.documents(c.id) {
		all = append(all, d.Total, d.Tax)
	}
	return fmt.Sprint(all)
}

// TestPlanChanges has worked examples of docs/office/plan-changes.md, and properties that need no model.
func TestPlanChanges(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, time.Date(2027, time.January, 1, 10, 0, 0, 0, berlin()))
	s.post("/v1/taxes", object{"code": "STD", "percent": "19%"})
	cases, catalog := planCases(), casePlans()
	worked := len(cases)
	for i, terms := range feeKinds() {
		more, plans := sameAmountCases(fmt.Sprint("kind", i), terms)
		cases, catalog = append(cases, more...), append(catalog, plans...)
	}
	s.publish(catalog)
	customers, days := make([]*customer, len(cases)), []string{"03-02"}
	for i, w := range cases {
		customers[i] = &customer{client: s.client(), site: s, t: t, id: fmt.Sprint("plans", i)}
		customers[i].connect(w.plan + "-eur")
		days = slices.AppendSeq(days, maps.Keys(w.steps))
	}
	slices.Sort(days)
	for _, date := range slices.Compact(days) {
		s.advance(object{"to": "2027-" + date + "T12:00:00+01:00"})
		for i, w := range cases {
			if step := w.steps[date]; step != nil {
				step(customers[i])
			}
		}
	}
	for i, w := range cases {
		if c := customers[i]; i < worked {
			c.want(w.name, c.balance(c.id), w.balance)
		} else if plain := i - (i-worked)%3; i == plain {
			c.want(w.name+" has a final invoice", len(c.documents(c.id)) > 0, "true")
		} else {
			c.want(cases[plain].name+" with "+w.name, c.amounts(), customers[plain].amounts())
		}
	}
	s.wantNoWrongFees()
	s.verify()
}
