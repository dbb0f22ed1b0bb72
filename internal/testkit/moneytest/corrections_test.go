package moneytest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

// The services are sold on 3 July 2029, and the mistakes are made on 11 July.
const (
	correctedSale = august - 29
	mistakeDay    = august - 21
)

// correctionPlans cost 1.00, 2.00 or 3.00 for a day of July or August.
func correctionPlans() string {
	const refundable = calendarMonth + ", cancel: unused"
	term := func(setUp, exitFee string) string {
		return "one_time: [{name: set-up, tax: STD, price: " + setUp + "}]\nterm: {months: 12, exit_fee: " + exitFee + "}\n"
	}
	const intro = "promotions: [{id: intro, name: Intro, kind: discount, percent: 50%, applies: [fee], periods: 2}]"
	return strings.Join([]string{
		speedPlan("home", 10, "31.00, "+refundable, term("9.00", "120.00, declining: true")+intro),
		speedPlan("plus", 20, "62.00, "+refundable, term("5.00", "150.00")),
		speedPlan("max", 30, "93.00, "+refundable, term("7.00", "240.00")),
		speedPlan("year", 10, "365.00, every: year", term("20.00", "300.00")),
		speedPlan("month", 10, "31.00, every: month", ""),
		speedPlan("double", 20, "62.00, every: month, proration: actual-days, cancel: unused", ""),
		speedPlan("arrears", 10, "31.00, due: arrears, "+calendarMonth, ""),
		speedPlan("net", 20, "62.00, "+refundable, term("5.00", "150.00")),
		speedPlan("tv", 1, "31.00, "+refundable, "requires: [home]\nterm: {months: 12, exit_fee: 48.00}"),
	}, "---\n")
}

// slip is a wrong action, the right one, and the correction that leads from one to the other.
type slip struct {
	name, sold   string // sold is empty if the mistake is the sale
	addOn        bool
	wrong, right func(*slipLine) // right is nil for nothing
	correction   object
	lostDay      amount // the price of each day that the mistake leaves without service
	postpaidOnly bool
}

func sells(plan string) func(*slipLine) { return func(l *slipLine) { l.sell(plan, "") } }

func changesTo(plan, date string) func(*slipLine) {
	return func(l *slipLine) { l.order(object{"process": "plan_change", "offering": plan, "date": date}) }
}

func ends(date string) func(*slipLine) {
	return func(l *slipLine) { l.order(object{"process": "termination", "reason": "moving", "date": date}) }
}

func pausesFor(from, until day) func(*slipLine) {
	return func(l *slipLine) {
		l.post("/v1/subscriptions/"+l.service+"/pauses", object{"from": from.String(), "until": until.String()}, nil)
	}
}

func slips() []slip {
	undo := func(mistake string) object { return object{"mistake": mistake, "undo": true} }
	plan := func(mistake, id string) object { return object{"mistake": mistake, "offering": id} }
	on := func(mistake string, d day) object { return object{"mistake": mistake, "date": d.String()} }
	notice, later := ends((august + 14).String()), changesTo("max", (august+14).String())
	const sale, change, end = "sale", "plan_change", "termination"
	return []slip{
		{name: "yearly", wrong: sells("year"), right: sells("home"), correction: plan(sale, "home")},
		{name: "credited", wrong: func(l *slipLine) { l.sell("year", ""); l.creditsAll = true }, right: sells("home"),
			correction: plan(sale, "home")},
		{name: "unwanted", wrong: sells("plus"), correction: undo(sale)},
		{name: "early", wrong: sells("month"), right: func(l *slipLine) { l.sell("month", (mistakeDay - 4).String()) },
			correction: on(sale, mistakeDay-4)},

		{name: "other-line", sold: "home", addOn: true, wrong: changesTo("max", ""), correction: undo(change), lostDay: whole},
		{name: "carried", sold: "month", wrong: changesTo("max", ""), correction: undo(change)},
		{name: "ran-on", sold: "year", wrong: changesTo("home", "now"), correction: undo(change)},
		{name: "other-plan", sold: "home", wrong: changesTo("max", ""), right: changesTo("plus", ""), correction: plan(change, "plus")},
		{name: "carries", sold: "month", wrong: changesTo("year", "now"), right: changesTo("double", ""),
			correction: plan(change, "double")},
		{name: "waits", sold: "month", wrong: changesTo("max", ""), right: changesTo("home", ""), correction: plan(change, "home")},
		{name: "too-soon", sold: "arrears", wrong: changesTo("plus", ""), right: changesTo("plus", august.String()),
			correction: on(change, august)},
		{name: "to-net", sold: "double", wrong: changesTo("net", ""), right: changesTo("max", ""),
			correction: plan(change, "max"), postpaidOnly: true},
		{name: "kept-to-net", sold: "month", wrong: changesTo("max", ""), right: changesTo("net", ""),
			correction: plan(change, "net"), postpaidOnly: true},

		{name: "paused", sold: "double", wrong: pausesFor(mistakeDay, august+10), correction: undo("pause"), lostDay: 2 * whole},
		{name: "short-pause", sold: "plus", wrong: pausesFor(mistakeDay+1, mistakeDay+2), right: pausesFor(mistakeDay, august+4),
			correction: object{"mistake": "pause", "date": mistakeDay.String(), "until": (august + 4).String()}},

		{name: "stranger", sold: "home", addOn: true, wrong: ends(""), correction: undo(end), lostDay: 3 * whole / 2},
		{name: "kept-fee", sold: "month", wrong: ends(""), correction: undo(end), lostDay: whole},
		{name: "in-arrears", sold: "arrears", wrong: ends(""), correction: undo(end), lostDay: whole},
		{name: "backdated", sold: "plus", wrong: ends((mistakeDay - 3).String()), correction: undo(end), lostDay: 2 * whole},
		{name: "notice", sold: "plus", wrong: ends(""), right: ends((august + 14).String()), correction: on(end, august+14),
			lostDay: 2 * whole},
		{name: "left-before", sold: "home", addOn: true, wrong: ends(""), right: ends((mistakeDay - 3).String()),
			correction: on(end, mistakeDay-3)},
		{name: "had-notice", sold: "plus", wrong: func(l *slipLine) { notice(l); ends("")(l) }, right: notice,
			correction: undo(end), lostDay: 2 * whole},
		{name: "had-change", sold: "plus", wrong: func(l *slipLine) { later(l); ends("")(l) }, right: later,
			correction: undo(end), lostDay: 2 * whole},
		{name: "net-end", sold: "net", wrong: ends(""), correction: undo(end), lostDay: 238 * whole / 100, postpaidOnly: true},
	}
}

// slipLine is a customer with one login.
type slipLine struct {
	*client
	id, service string
	paid        amount
	creditsAll  bool // a clerk credits the first invoice
}

func (l *slipLine) join(postpaid bool) {
	l.post("/v1/customers", object{"id": l.id, "kind": "individual", "name": l.id, "emails": []string{l.id + "@example.org"}}, nil)
	l.post("/v1/accounts", object{"id": l.id, "customer": l.id, "currency": "EUR"}, nil)
	if postpaid {
		l.post("/v1/accounts/"+l.id+"/credit-limit", object{"amount": "80", "kind": "usage"}, nil)
		return
	}
	l.paid = 500 * whole
	l.post("/v1/deposits", object{"account": l.id, "amount": l.paid, "method": "bank"}, nil)
}

func (l *slipLine) connect(plan, login, date string) string {
	var made struct{ Subscription string }
	l.post("/v1/service-changes", object{"process": "new_connection", "customer": l.id, "account": l.id, "date": date,
		"region": mainRegion, "offering": plan, "login": login, "password": "secret"}, &made)
	return made.Subscription
}

func (l *slipLine) sell(plan, date string) { l.service = l.connect(plan, l.id, date) }

func (l *slipLine) order(request object) {
	request["subscription"] = l.service
	l.post("/v1/service-changes", request, nil)
}

// cost invoices the account, so that it has the tax on net prices.
func (l *slipLine) cost() amount {
	l.try("/v1/accounts/"+l.id+"/invoices", object{}, nil)
	return l.paid - l.balance(l.id)
}

func (l *slipLine) running() (list []storyService) {
	var page struct{ Services []storyService }
	l.get("/v1/customers/"+l.id+"/overview", &page)
	list = slices.DeleteFunc(page.Services, func(s storyService) bool { return s.State == "terminated" })
	slices.SortFunc(list, func(a, b storyService) int { return strings.Compare(a.Plan.ID, b.Plan.ID) })
	return list
}

// describe says what the customer has, and what is to come.
func (l *slipLine) describe(w *world) string {
	text := fmt.Sprint("served ", w.admits(l.id, "secret"))
	for _, s := range l.running() {
		text += fmt.Sprintf("; %s %s, next fee on %s", s.Plan.ID, s.State, localDay(s.NextFeeAt))
		if s.Plan.ID != "arrears" { // a correction charges its earlier days at once
			text += fmt.Sprint(": ", s.NextFee)
		}
	}
	var outlook struct {
		Terms []struct {
			EndsAt  time.Time `json:"ends_at"`
			ExitFee string    `json:"exit_fee"`
		}
	}
	l.get("/v1/customers/"+l.id+"/service-changes", &outlook)
	for _, t := range outlook.Terms {
		text += fmt.Sprintf("; bound until %s for %s", localDay(t.EndsAt), t.ExitFee)
	}
	var credit struct {
		Limit amount `json:"credit_limit"`
	}
	if l.get("/v1/accounts/"+l.id+"/credit", &credit); len(l.running()) > 0 {
		text += fmt.Sprint("; limit ", credit.Limit)
	}
	return text
}

func (l *slipLine) topics() (topics []string) {
	var messages struct{ Items []struct{ Topic string } }
	l.get("/v1/customers/"+l.id+"/messages?limit=100", &messages)
	for _, m := range slices.Backward(messages.Items) {
		topics = append(topics, m.Topic)
	}
	return topics
}

// slipCase is a slip on one kind of account, with the day of its correction.
type slipCase struct {
	slip
	postpaid   bool
	on         day
	line, twin *slipLine

	before, shown amount
	told          int
}

// lost is the price of the days without service. The day of an end was served, and the first of a pause was not.
func (c *slipCase) lost() amount {
	days := c.on - mistakeDay - day(count(c.correction["mistake"] != "pause"))
	return c.lostDay * amount(max(days, 0))
}

func (c *slipCase) correct() {
	l, path := c.line, "/v1/subscriptions/"+c.line.service+"/correction"
	request := maps.Clone(c.correction)
	request["reason"] = "a slip"
	var shown struct{ Card struct{ Total amount } }
	l.post(path+"/preview", request, &shown)
	l.post(path, request, nil)
	c.shown = shown.Card.Total
}

// TestACorrectedCustomerEndsUpAsTheTwin corrects each slip on the same day, three days later, or after the month's
// invoice; with -all-variants, on each of these days and for both kinds of account. The region then begins a new epoch,
// and all services end within their terms.
func TestACorrectedCustomerEndsUpAsTheTwin(t *testing.T) {
	t.Parallel()
	w := newFeeWorld(t, correctedSale.at(10, 0))
	w.connectThroughRelay()
	w.post("/v1/offerings", correctionPlans())
	w.post("/v1/billing/tax/net-prices", object{"offering": "net", "net": true})
	days := []day{mistakeDay, mistakeDay + 3, august + 2}
	var cases []*slipCase
	for n, s := range slips() {
		for variant := range 2 * len(days) {
			if id := fmt.Sprint(s.name, "-", variant); *allVariants || variant == n%(2*len(days)) {
				cases = append(cases, &slipCase{slip: s, postpaid: variant%2 == 1 || s.postpaidOnly, on: days[variant%len(days)],
					line: &slipLine{client: w.client(), id: id}, twin: &slipLine{client: w.client(), id: id + "-twin"}})
			}
		}
	}
	each := func(do func(*slipCase)) {
		sideBySide(cases, func(c *slipCase) {
			if c.line.err == nil && c.twin.err == nil {
				do(c)
			}
		})
		w.moveTo(w.now.Add(stepLasts))
	}
	want := func(c *slipCase, what string, got, twins any) {
		if c.line.err == nil && c.twin.err == nil && fmt.Sprint(got) != fmt.Sprint(twins) {
			t.Errorf("%s, %s: %v, want %v", c.line.id, what, got, twins)
		}
	}
	compare := func(c *slipCase, when string) {
		want(c, when, c.line.describe(w), c.twin.describe(w))
	}

	each(func(c *slipCase) {
		for _, l := range []*slipLine{c.line, c.twin} {
			if l.join(c.postpaid); c.sold != "" {
				l.sell(c.sold, "")
			}
			if c.addOn {
				l.connect("tv", l.id+"-tv", "")
			}
		}
	})
	w.moveTo(mistakeDay.at(12, 0))
	each(func(c *slipCase) {
		if c.wrong(c.line); c.right != nil {
			c.right(c.twin)
		}
	})
	each(func(c *slipCase) {
		if l := c.line; l.creditsAll {
			l.cost()
			l.post("/v1/invoices/"+l.documents(l.id)[0].ID+"/credit-notes", object{"reason": "wrong plan"}, nil)
		}
	})
	for _, on := range days {
		w.moveTo(on.at(15, 0))
		due := func(do func(*slipCase)) {
			each(func(c *slipCase) {
				if c.on == on {
					do(c)
				}
			})
		}
		due(func(c *slipCase) {
			c.before = c.line.paid - c.line.balance(c.line.id)
			if c.postpaidOnly {
				c.before = c.line.cost()
			}
		})
		due(func(c *slipCase) { c.told = len(c.line.topics()); c.correct() })
		due(func(c *slipCase) {
			want(c, "the messages", c.line.topics()[c.told:], "[service.corrected]")
			if c.correction["mistake"] != "pause" {
				want(c, "the cost by the preview", c.line.cost()-c.before, c.shown)
			}
			compare(c, "after the correction")
		})
	}
	w.moveTo((august + 5).at(12, 0))
	w.setCut(true)
	w.loseRegion()
	for range 2 { // the first call is a proposal
		w.run("ctl", "region", "release-suspense", "--region", mainRegion, "--epoch", "1", "--reason", "fire")
	}
	w.moveTo((august + 45).at(12, 0))
	each(func(c *slipCase) {
		compare(c, "in September")
		for _, l := range []*slipLine{c.line, c.twin} {
			for _, s := range slices.DeleteFunc(l.running(), func(s storyService) bool { return s.Plan.ID == "tv" }) {
				l.post("/v1/service-changes", object{"process": "termination", "subscription": s.ID, "reason": "moving"}, nil)
			}
		}
	})
	each(func(c *slipCase) { want(c, "the cost in all", c.line.cost(), c.twin.cost()-c.lost()) })
	for _, c := range cases {
		if c.line.err != nil || c.twin.err != nil {
			t.Errorf("%s: %v, and its twin: %v", c.line.id, c.line.err, c.twin.err)
		}
	}
	w.wantNoWrongFees()
	w.verify()
}

// The price has risen, so the customer may leave without the exit fee of 150.00.
func TestACorrectedServiceKeepsTheRightToLeaveAfterARise(t *testing.T) {
	t.Parallel()
	w := newFeeWorld(t, correctedSale.at(10, 0))
	const fee, term = calendarMonth + ", cancel: unused", "term: {months: 12, exit_fee: 150.00}\n"
	w.post("/v1/offerings", speedPlan("plus", 20, "62.00, "+fee, term))
	l := &slipLine{client: w.client(), id: "ann"}
	l.join(false)
	for i, step := range []func(){
		func() { l.sell("plus", "") },
		func() {
			w.post("/v1/offerings", speedPlan("plus", 20, "93.00, "+fee, term+"valid_from: "+august.String()))
		},
		func() { ends("")(l) },
		func() {
			var made struct{ Successor string }
			request := object{"mistake": "termination", "undo": true, "reason": "a slip"}
			l.post("/v1/subscriptions/"+l.service+"/correction", request, &made)
			l.service = made.Successor
		},
		func() { ends("")(l) },
	} {
		w.moveTo((correctedSale + day(i)).at(11, 0))
		step()
	}
	w.moveTo(mistakeDay.at(11, 0))
	if cost := l.cost(); l.err != nil || cost != 10*whole {
		t.Errorf("five days at 2.00 have cost %s, with the error %v", cost, l.err)
	}
}

// wrongYearIsCorrected is the manual's example.
func wrongYearIsCorrected(e *example) {
	right := e.plan("31.00"+refunded, "")
	e.on("2027-03-01")
	c := e.prepaid(e.plan("365.00, every: year", ""), "400.00")
	e.on("2027-03-04")
	request := object{"mistake": "sale", "offering": right, "reason": "a slip"}
	var shown struct {
		Card struct {
			Lines    [2]struct{ Amount amount }
			NextBill struct{ Date string } `json:"next_bill"`
		}
	}
	e.post("/v1/subscriptions/"+c.id+"/correction/preview", request, &shown)
	c.do("/v1/subscriptions/"+c.id+"/correction", request, nil)
	e.holds("the balance and the next fee", fmt.Sprint(e.balance(c.id), " ", shown.Card.NextBill.Date), "369.00 2027-04-01")
	e.says("Meridian credits %s, and charges %s for March. The next fee is due on 1 April.",
		-shown.Card.Lines[0].Amount, shown.Card.Lines[1].Amount)
}
