package moneytest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// This file has the laws about fees and paid days: 1, 2, 3, 6 and 7. The laws are listed in laws_test.go.

// costBefore notes the cost before an order. Tax on net prices is charged by an invoice, so one is issued first.
func (l *storyLine) costBefore(x storyStep) {
	if x.action.usage || x.isLater() || !l.s.ample() {
		return
	}
	if l.s.hasNetPrices() {
		l.invoiceNow()
	}
	if !l.isTwin() {
		l.before = l.cost()
	}
}

// expectCost wants the step to cost what its preview shows.
//
// Exception: with little money, a change may stay unpaid, and a refund may pay for another service.
// Exception: a pause's preview states the tax of all its amounts in one sum. Each document rounds its tax.
func (l *storyLine) expectCost(what string, shown amount) {
	if !l.s.ample() {
		return
	}
	l.then = append(l.then, func() {
		if l.s.hasNetPrices() {
			l.invoiceNow()
		}
		if l.isTwin() {
			return
		}
		cost := l.cost() - l.before
		untaxed := strings.Contains(what, "pause") && withinCents(cost, shown*119/100, 2)
		same := cost == shown || l.s.hasNetPrices() && (withinCents(cost, shown, 2) || untaxed)
		l.law(1, same, "%s shows %s, and the step has cost %s", what, shown, cost)
	})
}

func withinCents(a, b, cents amount) bool { return max(a-b, b-a) <= cents*whole/100 }

// expectFees wants the service's fees less refunds, from this step until some time, to be what something shows. A
// further step within that time cancels the expectation.
//
// Exception: forecasts assume that each fee is paid on time.
func (l *storyLine) expectFees(what string, until time.Time, shown amount) {
	if l.s.ample() && until.Before(lastStoryDay.at(0, 0)) {
		l.forecasts = append(l.forecasts, feeForecast{what, l.service, l.world.now, until, shown})
	}
}

// expectBills wants the timeline's next bills to come true.
func (l *storyLine) expectBills() {
	if !l.s.ample() {
		return
	}
	l.expectNextBill()
	var sum amount
	bills := l.timeline()
	for i, b := range bills {
		until := b.At.Add(30 * time.Minute)
		sum += b.Total
		// A bill shortly before midnight cannot be told from the one at midnight, which may be beyond the three.
		if i+1 < len(bills) && bills[i+1].At.After(until) || i+1 == len(bills) && len(bills) < 3 {
			l.expectFees("the timeline", until, sum)
		}
	}
}

// checkForecasts compares them with the statement, which has net prices without their tax, and does not say which are.
func (l *storyLine) checkForecasts() {
	for _, f := range l.forecasts {
		fees := l.feeLines(f.service, f.from, f.until)
		sums := []amount{0} // with and without the tax of each fee
		for _, fee := range fees {
			for i := range sums {
				if l.s.hasNetPrices() && f.what != "the timeline" {
					sums = append(sums, sums[i]+fee*119/100)
				}
				sums[i] += fee
			}
		}
		sum, cents := sums[0], amount(2*count(len(sums) > 1))
		// Forecasts know what a credit note has returned of paused days. Only a termination's knows it of other refunds.
		reductions := l.reducedRefunds(f.from, f.until)
		if !strings.Contains(f.what, "termination") {
			reductions = append(reductions, 0)
		}
		same := slices.ContainsFunc(sums, func(s amount) bool {
			return slices.ContainsFunc(reductions, func(r amount) bool { return withinCents(s+r, f.sum, cents) })
		})
		l.law(1, same, "%s of %s shows %s until %s, and the fees were %s", f.what, f.from.Format("2 Jan 15:04"), f.sum,
			f.until.In(storyZone()).Format("2 Jan 15:04"), sum)
	}
}

// checkOrder wants an order that was accepted for a later day to be carried out.
//
// Exception: with little money, the rules may refuse it on its day.
func (l *storyLine) checkOrder() {
	o := l.order
	if o == nil || l.world.now.Before(o.at.Add(time.Hour)) {
		return
	}
	l.order = nil
	done := l.over() || l.shown.Plan.ID == o.plan
	law := 1
	if l.s.twist == keepsClerk || l.s.twist == keepsLink {
		law = 6
	}
	l.law(law, done || !l.s.ample() && o.plan != "", "the order for %s is not carried out", localDay(o.at))
}

// keepPaidDays notes the days that a pause or a credit note must leave. An order that waits may end them.
func (l *storyLine) keepPaidDays() {
	if l.order == nil {
		l.paidUntil = laterOf(l.paidUntil, l.shown.PaidUntil)
	}
}

// checkPaidDay logs in on a day that is paid, and not paused.
//
// Exception: a postpaid fee is charged without being paid, so a debtor has no paid days.
func (l *storyLine) checkPaidDay() {
	now, shown := l.world.now, l.shown
	if l.s.account == debtor || l.paused(l.today()) || l.over() {
		return
	}
	wasPaid := now.Before(l.paidUntil)
	if !wasPaid && !now.Before(shown.PaidUntil) && !l.s.ample() {
		return
	}
	l.served = l.admitted(l.login)
	usedUp := shown.Cause == "allowance_used" || shown.Cause == "no_money"
	if wasPaid {
		l.law(2, l.served || usedUp, "the service was paid until %s, and is stopped: %s", localDay(l.paidUntil), shown.Cause)
	}
	if now.Before(shown.PaidUntil) || l.s.ample() {
		l.law(5, l.served || usedUp, "a paid day is not served: %s", shown.Cause)
		l.checkVolumeLeft()
	}
}

// checkNeighbour wants the account's other service to keep its paid days.
func (l *storyLine) checkNeighbour(shown storyService) {
	paid := l.neighbour.PaidUntil
	if l.neighbour = shown; l.isTwin() || l.s.account == debtor || !l.world.now.Before(paid) {
		return
	}
	l.law(7, !shown.PaidUntil.Before(paid), "the other service was paid until %s, and now until %s",
		localDay(paid), localDay(shown.PaidUntil))
	l.law(7, l.admitted(l.login+"-other"), "the other service is paid, and is stopped: %s", shown.Cause)
}

// checkNeighboursFees wants the other service to cost 1.00 for each of its days. The last one may be free.
func (l *storyLine) checkNeighboursFees() {
	if l.neighbour.ID == "" || !l.s.ample() {
		return
	}
	sum := l.feesOf(l.neighbour.ID, time.Time{}, l.world.now)
	days := amount(lastStoryDay - l.s.saleDay)
	l.law(7, sum == days*whole || sum == (days+1)*whole, "the other service has cost %s for %d days", sum, days+1)
}

// twinLaw is the law that compares the story with its twin.
func (s *story) twinLaw() int {
	switch s.twist {
	case noTwin:
		return -1
	case withoutPause, withoutCredit:
		return 2
	case withoutMove:
		return 3
	case doesRight:
		return 8
	}
	return 6
}

// compareServices wants a service that was moved to an equal plan to look like its twin.
func (s *story) compareServices() {
	if s.twist != withoutMove || s.unequalMove {
		return
	}
	s.twin.observe()
	describe := func(l *storyLine) string {
		if l.over() {
			return "terminated"
		}
		return fmt.Sprintf("plan %d, served %t, paid until %s, with %d included, %d bought and %d bonus", l.plan()+1,
			l.admitted(l.login), localDay(laterOf(l.shown.PaidUntil, l.world.now)),
			l.shown.left("included"), l.shown.left("bought"), l.shown.left("bonus"))
	}
	own, twins := describe(s.line), describe(s.twin)
	s.line.law(3, own == twins, "the service is {%s}, and its twin {%s}", own, twins)
}

// compareTotals compares the sums of all documents. Each document rounds its usage and its tax by up to a cent, and
// a credit note its services' shares.
func (s *story) compareTotals() {
	l, twin := s.line, s.twin
	if twin == nil || s.unequalMove {
		return
	}
	cents := amount(max(len(l.invoices), len(twin.invoices)))
	if !s.hasNetPrices() && !s.does("extra") && (!s.does("credit note") || !s.does("add-on")) {
		cents = 0
	}
	switch s.twinLaw() {
	case 8:
		s.compareCorrectedFees()
	case 2:
		// Exception: if a step is refused only for one of them, they no longer buy the same.
		common := maps.Clone(l.outcomes)
		maps.DeleteFunc(common, func(n int, done bool) bool { return done == twin.outcomes[n] || !twin.takes(n) })
		if len(common) == 0 {
			l.law(2, l.total <= twin.total || withinCents(l.total, twin.total, cents),
				"the customer is charged %s, and the twin only %s", l.total, twin.total)
		}
	case 3:
		l.law(3, withinCents(l.total, twin.total, cents), "the customer is charged %s, and the twin %s", l.total, twin.total)
	case 6:
		// Exception: a fee by anniversary renews at the hour of its sale, and is not refunded. A cheaper plan that is
		// taken before that hour begins a period earlier, and a later step may then find another plan.
		if s.twist == atOtherHours && (s.hourCounts || len(l.outcomes) != len(twin.outcomes)) {
			return
		}
		l.law(6, l.fees() == twin.fees(), "the customer's fees are %s, and the twin's %s", l.fees(), twin.fees())
	}
}

func (l *storyLine) takes(step int) bool {
	return slices.ContainsFunc(l.todo, func(x storyStep) bool { return x.number == step })
}

// fees is the sum of the documents' lines, without usage and rounding.
func (l *storyLine) fees() (sum amount) {
	for _, d := range l.invoices {
		for _, x := range d.Lines {
			if x.Kind != "usage" && x.Kind != "rounding" && !strings.HasPrefix(x.Description, "Extra") {
				sum += x.Amount
			}
		}
	}
	return sum
}
