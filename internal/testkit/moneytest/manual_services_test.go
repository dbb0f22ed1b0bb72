package moneytest

import (
	"fmt"
	"regexp"
	"strings"
	"time"
)

// This file has the manual's examples of selling, changing and ending a service.

func annLeeJoins(e *example) {
	starter, err := e.site.program("catalog", "example", "starter").Output()
	e.site.must(err)
	e.post("/v1/offerings", string(starter), nil)
	e.on("2027-01-10")
	c := e.prepaid("starter", "25.00")
	e.download(c.id, 300)
	e.on("2027-01-11")
	e.says("Ann Lee joins the plan `starter` at 0.01 per MB, and pays 25.00. After she uses 300 MB, her balance is %s.",
		e.balance(c.id))
}

// usageBeyondTheAllowance publishes the page's own file.
func usageBeyondTheAllowance(e *example) {
	file := one(e, regexp.MustCompile("id: evening-50[^`]*").FindAllString(readPage(e.t, e.page), 1))
	e.post("/v1/offerings", file, nil)
	e.on("2027-03-01")
	c := e.postpaid("evening-50")
	e.download(c.id, 52_000)
	e.on("2027-03-10")
	e.says("a plan costs 19.90 a month, includes 50 GB, and charges 2.00 for each further GB. "+
		"A customer who uses 52 GB in a month pays %s.", -e.balance(c.id))
}

func unpaidServiceResumes(e *example) {
	e.on("2027-03-01")
	c := e.prepaid(e.plan("30.00"+refunded, ""), "42.00")
	e.on("2027-04-01")
	before := e.balance(c.id)
	stopped, toPay := c.shownState()
	c.pay("20.00", "")
	resumed, _ := c.shownState()
	e.holds("the states", stopped+" "+resumed, "unpaid ready")
	e.says("a service is Unpaid because its fee is 30.00 and the balance is %s. The page asks for %s. "+
		"You take 20.00: the fee is charged, service resumes, and %s remains.", before, toPay, e.balance(c.id))
}

func nextBillsOfAChange(e *example) {
	e.on("2027-01-01")
	c := e.postpaid(e.plan("31.00"+refunded, ""))
	c.changeService(object{"process": "plan_change", "offering": e.plan("62.00"+refunded, ""), "date": "2027-01-22"})
	var shown struct {
		Bills [3]struct {
			Total amount
			Lines [2]struct{ Amount amount }
		}
	}
	e.get("/v1/subscriptions/"+c.id+"/timeline", &shown)
	bills := shown.Bills
	e.says("a service costs 31.00 a month, and changes to a plan of 62.00 on 22 January. "+
		"Its next bill refunds %s for the last ten days of January, and charges %s for them. "+
		"The two bills after that are %s each.",
		-bills[0].Lines[0].Amount, bills[0].Lines[1].Amount, each(bills[1].Total, bills[2].Total))
	e.holds("the bills are then charged", e.costs(c.id, "2027-01-22", "2027-02-01", "2027-03-01"),
		fmt.Sprint([]amount{bills[0].Total, bills[1].Total, bills[2].Total}))
}

// each returns the amount that all of them have, or else lists them.
func each(sums ...amount) string {
	for _, sum := range sums {
		if sum != sums[0] {
			return fmt.Sprint(sums)
		}
	}
	return sums[0].String()
}

// shownCost is the preview of a sale, a plan change or a termination.
type shownCost struct {
	At           time.Time
	ChargedAgain amount `json:"charged_again"`
	Cost         struct {
		Total, Carried amount
		PastDays       amount `json:"past_days"`
		Lines          []struct{ Amount, Counted amount }
	}
	Termination struct {
		Services []struct {
			PastDays amount `json:"past_days"`
		}
	}
}

func (c *customer) previewOfChange(plan string) (shown shownCost) {
	request := object{"process": "plan_change", "subscription": c.id, "offering": plan}
	c.post("/v1/service-changes/preview", request, &shown)
	return shown
}

func (c *customer) changePlanNow(plan string) {
	c.changeService(object{"process": "plan_change", "offering": plan})
}

// feeLines returns what the service's timeline has charged so far, and what it has given back.
func (c *customer) feeLines(service string) (charged, returned []amount) {
	var shown struct {
		Periods []struct {
			Amount   amount
			Returned []struct{ Amount amount }
		}
	}
	c.get("/v1/subscriptions/"+service+"/timeline", &shown)
	for _, period := range shown.Periods {
		charged = append(charged, period.Amount)
		for _, back := range period.Returned {
			returned = append(returned, back.Amount)
		}
	}
	return charged, returned
}

func connectionInApril(e *example) {
	e.on("2027-04-11")
	c := e.prepaid(e.plan("30.00"+refunded, ""), "50.00")
	charged, _ := c.feeLines(c.id)
	e.says("A customer pays 50.00 and is connected on 11 April. "+
		"Meridian charges %s for the remaining 20 days, and %s stays on the balance.", one(e, charged), e.balance(c.id))
}

func changeInApril(e *example) {
	e.on("2027-04-01")
	c := e.prepaid(e.plan("30.00"+refunded, ""), "50.00")
	e.on("2027-04-11")
	c.changePlanNow(e.plan("60.00"+refunded, ""))
	charged, returned := c.feeLines(c.id)
	e.holds("the fees", len(charged), "2")
	e.says("a customer has paid %s for April, on a plan that refunds unused days. On 11 April they change to a plan of "+
		"60.00 a month. For the remaining 20 days, Meridian refunds %s and charges %s.",
		charged[0], one(e, returned), charged[len(charged)-1])
}

func whenAChangeStarts(e *example) {
	e.on("2027-01-01")
	c := e.postpaid(e.plan("365.00, every: year", ""))
	e.on("2027-01-11")
	start := func(price string) string {
		at := c.previewOfChange(e.plan(price+refunded, "")).At
		if at.IsZero() {
			return "starts at once"
		}
		e.holds("the day of the change", dayOf(at.In(berlin())), "2028-01-01")
		return "is scheduled for the year's end"
	}
	e.says("a customer has paid %s for a year. A change to a plan of 20.00 a month %s, "+
		"and one to a plan of 62.00 a month %s.", -e.balance(c.id), start("20.00"), start("62.00"))
}

func earlierDates(e *example) {
	plan := e.plan("31.00"+refunded, "")
	e.on("2027-03-01")
	leaver := e.postpaid(plan)
	leaver.bill()
	e.on("2027-03-20")
	e.says("| on 20 March, for 31.00 a month | result |")

	joiner := e.creditAccount("EUR")
	sale := object{"process": "new_connection", "customer": joiner.id, "account": joiner.id, "offering": plan,
		"login": joiner.id, "password": "secret", "region": mainRegion, "date": "2027-02-01"}
	var shown shownCost
	e.post("/v1/service-changes/preview", sale, &shown)
	joiner.do("/v1/service-changes", sale, nil)
	e.says("| first day of service: 1 February | February and March are charged now: %s, "+
		"of which %s is for the days before today. |", -e.balance(joiner.id), shown.Cost.PastDays)

	end := leaving("2027-03-10")
	end["subscription"] = leaver.id
	e.post("/v1/service-changes/preview", end, &shown)
	back := -leaver.costOf(func() { leaver.changeService(end) })
	past := one(e, shown.Termination.Services).PastDays
	e.says("| last day of service: 10 March | A credit note credits %s, "+
		"in addition to the refund of %s for the rest of March. |", past, back-past)
}

// withAddOn connects a customer to a plan and to an add-on with the same fee, and returns the add-on's id.
func (e *example) withAddOn(fee string) (c *customer, addOn string) {
	plan := e.plan(fee+refunded, "")
	c, addOn = e.postpaid(plan), e.newID()
	c.subscribe(addOn, e.plan(fee+refunded, "requires: ["+plan+"]"))
	return c, addOn
}

func addOnEndsWithPlan(e *example) {
	e.on("2027-04-01")
	c, addOn := e.withAddOn("30.00")
	e.site.settle()
	c.changeService(leaving("2027-04-10"))
	e.on("2027-04-11")
	charged, returned := c.feeLines(addOn)
	e.says("a plan is terminated at the end of 10 April. Its add-on of %s a month has `cancel: unused`, "+
		"so %s is refunded.", one(e, charged), one(e, returned))
}

func decliningExitFee(e *example) {
	e.on("2027-01-01")
	c := e.creditAccount("EUR")
	plan := e.plan("31.00"+refunded, "term: {months: 12, exit_fee: 120.00, declining: true}")
	var sold struct{ Subscription string }
	c.do("/v1/service-changes", object{"process": "new_connection", "customer": c.id, "account": c.id, "offering": plan,
		"login": c.id, "password": "secret", "region": mainRegion}, &sold)
	e.on("2027-03-10")
	c.do("/v1/terminations", object{"subscriptions": []string{sold.Subscription}, "reason": "moving"}, nil)
	e.says("A fee of 120.00 for 12 months is %s during the third month.", -one(e, c.statementLines("exit_fee")))
}

func (c *customer) statementLines(kind string) (sums []amount) {
	var statement struct {
		Lines []struct {
			Kind   string
			Amount amount
		}
	}
	c.get("/v1/accounts/"+c.id+"/statement", &statement)
	for _, line := range statement.Lines {
		if line.Kind == kind {
			sums = append(sums, line.Amount)
		}
	}
	return sums
}

func pauseInJuly(e *example) {
	e.on("2027-07-01")
	c, addOn := e.withAddOn("31.00")
	e.post("/v1/subscriptions/"+c.id+"/pauses", object{"from": "2027-07-10", "until": "2027-07-20"}, nil)
	e.on("2027-07-20")
	charged, returned := c.feeLines(c.id)
	e.says("a fee of %s for July and a pause from the 10th until the 20th give a refund of %s on the 20th.",
		one(e, charged), one(e, returned))
	charged, returned = c.feeLines(addOn)
	e.says("a plan is paused from 10 July until 20 July. Its add-on of %s a month is refunded %s.",
		one(e, charged), one(e, returned))
}

func yearIsCarriedOver(e *example) {
	e.on("2027-01-01")
	c := e.postpaid(e.plan("365.00, every: year, anchor: calendar", ""))
	e.on("2027-01-11")
	plan := e.plan("62.00"+refunded, "")
	shown := c.previewOfChange(plan)
	c.changePlanNow(plan)
	paid := -e.balance(c.id)
	costs := e.costs(c.id, "2027-06-01", "2027-07-01")
	e.holds("the cost until June", costs[0], "0.00")
	lines := e.printed(c.newest("invoice").ID).Lines
	july := one(e, lines[max(len(lines)-1, 0):])
	e.holds("the cost of July", costs[1], july.Amount.String())
	january := one(e, shown.Cost.Lines).Counted
	e.says("a customer pays %s for a year that is not refundable. On 11 January they move to a plan of 62.00 a month, "+
		"and %s is carried over. It pays %s for the rest of January, February to June in full, and %s of July.",
		paid, shown.Cost.Carried, january, july.Discount)
}

func creditedFeeIsCarriedOver(e *example) {
	e.on("2027-01-01")
	c := e.postpaid(e.plan("31.00, "+calendarMonth, ""))
	c.bill()
	c.do("/v1/invoices/"+c.invoice.ID+"/credit-notes", object{"amount": "20.00", "reason": "outage"}, nil)
	e.on("2027-01-10")
	plan := e.plan("62.00"+refunded, "")
	shown := c.previewOfChange(plan)
	c.changePlanNow(plan)
	e.says("20.00 of %s was credited and %s is carried over, so the note is for %s.",
		c.invoice.Total, one(e, shown.Cost.Lines).Counted, each(c.newest("debit_note").Total, shown.ChargedAgain))
}

func tenPercentUntilJune(e *example) {
	e.on("2027-03-01")
	c := e.postpaid(e.plan("30.00"+refunded, ""))
	e.on("2027-03-10")
	var given struct{ Worth amount }
	c.do("/v1/subscriptions/"+c.id+"/discounts",
		object{"percent": "10", "until": "2027-06-30", "reason": "loyal"}, &given)
	march := -e.balance(c.id)
	fees := e.costs(c.id, "2027-04-01", "2027-05-01", "2027-06-01")
	line := one(e, e.printed(c.newest("invoice").ID).Lines)
	e.holds("the line "+line.Description, strings.Contains(line.Description, "Personal discount"), "true")
	e.says("a customer pays %s on the 1st of each month. On 10 March you give 10%% until 30 June. The fees of April, "+
		`May and June are then %s, and each invoice line shows a "Personal discount" of %s.`,
		each(march, e.costs(c.id, "2027-07-01")[0]), each(fees...), line.Discount)
	e.says("The discount's whole value, %s above,", given.Worth)
}

func threeMonthsOff(e *example) {
	const budget = 9000 * whole
	var offer struct {
		ID       string
		Promised amount
	}
	plan := e.plan("30.00"+refunded, "")
	e.post("/v1/promotions", object{"name": "Welcome", "plans": []string{plan}, "percent": "20", "periods": 3,
		"to": "new-customers", "budget": budget, "urgent": "for the new year"}, &offer)
	e.on("2027-01-01")
	c := e.postpaid(plan)
	e.get("/v1/promotions/"+offer.ID, &offer)
	first := -e.balance(c.id)
	fees := e.costs(c.id, "2027-02-01", "2027-03-01", "2027-04-01")
	e.says("a plan costs 30.00 a month, and new customers get 20%% off for three months. A customer who starts at the "+
		"beginning of a period pays %s three times, and then %s. Each such sale promises %s of discount, "+
		"so a budget of 9,000.00 is enough for %d customers.",
		each(first, fees[0], fees[1]), fees[2], offer.Promised, int64(budget/max(offer.Promised, 1)))
}

func adviceForAYear(e *example) {
	e.on("2027-01-01")
	e.plan("18.00, every: 30 days", "", "EUR", "NZD")
	var advice struct{ Options []struct{ Total amount } }
	e.post("/v1/plan-advice", object{"currency": "NZD", "months": 12}, &advice)
	e.says("So 18.00 every 30 days is %s for 365 days.", one(e, advice.Options).Total)
}

func partsOfABundle(e *example) {
	e.on("2027-01-01")
	c := e.postpaid(e.plan("49.90, every: month, parts: [{name: internet, service: internet, percent: 60%}, "+
		"{name: telephone, service: voice, percent: 15%}, {name: television, service: tv, percent: 25%}]",
		"services: [voice, tv]"))
	c.bill()
	parts := map[string]amount{}
	for _, line := range e.printed(c.invoice.ID).Lines {
		parts[regexp.MustCompile("internet|telephone|television").FindString(line.Description)] += line.Amount
	}
	e.says("%s at 60, 15 and 25 %% is %s, %s and %s.",
		c.invoice.Total, parts["internet"], parts["telephone"], parts["television"])
}
