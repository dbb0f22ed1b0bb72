package moneytest

import (
	"fmt"
	"slices"
	"time"
)

// recentDay returns one of the last days before today, within the year.
func (t *turn) recentDay(most int) day {
	return max(t.today-1-day(t.dice.IntN(most)), dayOf(time.Date(2028, time.January, 1, 0, 0, 0, 0, time.UTC)))
}

// byCalendarDays reports whether a plan has one fee, which is prorated by the calendar and never changes.
func (p *plan) byCalendarDays() bool {
	fees := p.versions[0].fees
	return p.promotable() && p.parts == nil && len(fees) == 1 && fees[0].firstDay > 0 && fees[0].proration == actualDays
}

// onlyFee returns the service's fee, if it has one with an invoice line for each period. TestPairs has the other plans.
func (t *turn) onlyFee() *runningFee {
	s := t.service
	if !t.served() || s.plan.parts != nil || len(s.fees) != 1 || s.fees[0].over || s.fees[0].daily() {
		return nil
	}
	return s.fees[0]
}

func (f *runningFee) proratedByCalendar() bool {
	return f != nil && f.firstDay > 0 && f.proration != none
}

func (t *turn) hasAddOn() bool {
	return slices.ContainsFunc(t.services, func(x *service) bool { return x.plan.requires == t.service.plan })
}

// startInThePast charges at once what a start on the earlier day would have cost by now.
func startInThePast(t *turn) string {
	if t.offline || t.hasRandomID || len(t.services) > mostServices {
		return ""
	}
	p := pick(t, t.plans(), func(p *plan) bool { return p.byCalendarDays() && p.versions[0].fees[0].firstDay == 1 })
	since := max(t.recentDay(90), t.world.launched+1) // the model has no start across versions
	if since >= t.today {
		return ""
	}
	// The model does not keep the balances of past days. See TestABackdatedFeeSpendsNoLaterGoodwill.
	if t.gifts > 0 && (p.versions[0].fees[0].arrears || t.givenBy(since.start()) < t.given) {
		return ""
	}
	sale := t.saleOf(p)
	request := object{"process": "new_connection", "customer": t.id, "account": t.id, "region": t.home, "offering": p.id(),
		"login": sale["login"], "password": "secret", "date": since.String()}
	var shown struct {
		Cost struct {
			Total amount
		}
	}
	var made struct{ Subscription string }
	t.post("/v1/service-changes/preview", request, &shown)
	t.post("/v1/service-changes", request, &made)
	t.service = t.newService(made.Subscription, p, nil)
	s, f, before := t.service, t.service.fees[0], len(t.written)
	s.sold = t.now - (t.today.start() - since.start())
	f.origin, f.next = s.sold, s.sold
	for s.renew(); f.due() <= t.now; s.renew() {
		s.chargeArrears()
	}
	var total amount
	for _, c := range t.written[before:] {
		total += c.exact
		if c.kind == fee {
			c.from = c.begin.day()
		}
	}
	t.same("the preview's total", shown.Cost.Total, total)
	return fmt.Sprintf("start as of %s on %s", since, p.name)
}

// endInThePast credits the days after the last day that the region's refund leaves charged.
func endInThePast(t *turn) string {
	s, f := t.service, t.onlyFee()
	if !f.proratedByCalendar() || f.cancel != unused || t.hasAddOn() || t.deposit != nil {
		return ""
	}
	last := max(t.recentDay(60), s.planSince.day()+1)
	carried := func(c *charge) bool {
		return c.service == s.id && c.kind == fee && c.end > (last+1).start() && c.value != c.exact
	}
	reviewed := func(d *debt) bool { return d.lateFee != nil && d.lateFee.due > last }
	if slices.ContainsFunc(t.history, carried) || slices.ContainsFunc(t.debts, reviewed) {
		return ""
	}
	if last >= t.today || slices.ContainsFunc(s.terms, func(x term) bool { return x.waivedThrough != 0 }) {
		return ""
	}
	var made struct{ Termination string }
	t.post("/v1/service-changes", object{"process": "termination", "subscription": s.id, "reason": "moving",
		"date": last.String()}, &made)
	t.then = func() { t.closeTermination(made.Termination) }
	text := t.endedOn(last, "a last day of "+last.String())
	credits := t.overcharges(s, f, last)
	if slices.ContainsFunc(t.unbilled, func(c *charge) bool { return credits[c] > 0 }) {
		t.invoice()
		credits = t.overcharges(s, f, last)
	}
	for _, d := range t.debts {
		parts, most := map[*charge]amount{}, d.chargesLeft()
		for _, c := range slices.Backward(d.lines) {
			if credits[c] > 0 && min(c.left, most) > 0 {
				parts[c] = min(t.share(c.billed, int64(credits[c]/t.coin), int64(c.exact/t.coin), false), c.left, most)
				most -= parts[c]
			}
		}
		if len(parts) > 0 {
			t.correct(d, parts, last+1)
		}
	}
	return text
}

// overcharges returns what each fee still charges for the days after the last one. A day that was refunded for a pause,
// or compensated for an outage, is not credited again.
func (t *turn) overcharges(s *service, f *runningFee, last day) map[*charge]amount {
	credits, total := map[*charge]amount{}, amount(0)
	for _, c := range t.history {
		if c.service != s.id || c.kind != fee || c.plan != s.plan || c.end <= (last+1).start() {
			continue
		}
		then, refunded := *c, amount(0) // the fee as it was on the last day, and what was refunded since
		then.rest = nil
		for _, r := range t.history {
			switch {
			case r.reduces != c:
			case r.paused && r.end <= last.start():
				then.rest = r.rest
			default:
				refunded -= r.exact
			}
		}
		from := (last + 1).start()
		for _, r := range t.history {
			if r.reduces == c && r.paused && r.end > last.start() {
				from = min(from, r.begin)
			}
		}
		credits[c] = max(f.worth(&then, from)-refunded, 0) - t.compensatedFrom(c, last+1)
		total += credits[c]
	}
	for _, c := range slices.Backward(t.history) {
		credits[c] = max(min(credits[c], total), 0)
		total -= credits[c]
	}
	return credits
}

// forfeitsValue reports whether an end would lose paused days that are paid, or value that was carried over.
func (s *service) forfeitsValue() bool {
	return s.carried > 0 || slices.ContainsFunc(s.fees, func(f *runningFee) bool {
		if f.pausedSince != 0 {
			return f.paid.terms.cancel == none || f.worth(f.paid, f.pausedSince) > f.paid.unused().cash
		}
		if f.paid == nil || f.paid.terms.cancel != unused || f.paid.unused().cash == 0 || f.paid.end <= s.owner.now {
			return false
		}
		return f.worth(f.paid, f.dayStart(s.owner.now)+oneDay) > f.paid.unused().cash
	})
}

// handOver gives the service to the other account. That pays from the first day that this one does not pay for.
func handOver(t *turn) string {
	if t.served() && t.service.forfeitsValue() {
		t.world.open(t.client, t.other)
		request := object{"process": "handover", "subscription": t.service.id, "customer": t.other.id,
			"account": t.other.id, "password": "secret"}
		t.same("a handover that loses paid days is accepted", t.try("/v1/service-changes", request, nil), false)
		return "try to hand over in vain"
	}
	if !t.changeable() || !t.onlyFee().proratedByCalendar() || t.deposit != nil {
		return ""
	}
	if p := t.service.plan; p.discount != nil || len(p.feesOn(t.today)) > 1 { // the new holder buys today's version
		return ""
	}
	if t.other.home != t.home || len(t.other.services) > mostServices || t.service.fees[0].cancel == full {
		return ""
	}
	old, f, withTerm := t.service, t.service.fees[0], t.dice.IntN(2) == 0
	if !f.arrears && f.paid == nil || t.other.hasRandomID {
		return ""
	}
	if t.world.open(t.client, t.other); len(t.other.services) == 0 {
		(&turn{account: t.other, client: t.client, dice: t.dice}).grantLimit()
	}
	var made struct{ Subscription, Termination string }
	t.post("/v1/service-changes", object{"process": "handover", "subscription": old.id, "customer": t.other.id,
		"account": t.other.id, "password": "secret", "take_over_term": withTerm}, &made)
	t.then = func() { t.closeTermination(made.Termination) }
	paidUntil := (t.today + 1).start()
	if !f.arrears && (f.cancel == none || f.paid.exact == 0 && f.paid.value > 0) {
		paidUntil = f.next
	}
	next := t.other.newService(made.Subscription, old.plan, nil)
	next.login, next.setUpDue, next.fees[0].next = old.login, false, paidUntil
	if t.other.quietUntil = max(t.other.quietUntil, paidUntil); withTerm {
		next.terms, old.terms = old.terms, nil
	}
	return "hand over, and " + t.ended("that")
}

// payOnTime books a transfer that reached the bank on the due date of an invoice that has had its late fee.
func payOnTime(t *turn) string {
	d := t.document(func(d *debt) bool { return d.lateFee != nil && d.open == d.lateAmount && d.due > t.today-90 })
	if d == nil || t.paidOnTime {
		return ""
	}
	var booked struct{ ID string }
	sum := d.open
	t.post("/v1/deposits", object{"account": t.id, "amount": sum, "currency": t.code, "method": "bank", "invoice": d.id,
		"received_on": d.due.String(), "not_duplicate": t.world.restored}, &booked)
	f := t.receive(sum, sum, d)
	t.payments, t.paidOnTime = append(t.payments, &payment{booked.ID, "bank", sum, f}), true
	t.receivedOn(d.due, f)
	return "pay " + d.String() + " on time, which is booked only now"
}

// repair sends a technician, who notes a new port. It moves no money, and blocks no other order.
func repair(t *turn) string {
	if t.service == nil {
		return ""
	}
	var ticket, order struct{ ID string }
	t.post("/v1/tickets", object{"customer": t.id, "subject": "no light", "text": "on the router"}, &ticket)
	t.post("/v1/sales-orders", object{"process": "repair", "ticket": ticket.ID, "subscription": t.service.id,
		"address": object{"street": "1 Mill Lane", "city": "Ely"}}, &order)
	t.post("/v1/subscriptions/"+t.service.id+"/fields", object{"fields": object{"port": order.ID}}, nil)
	if t.dice.IntN(2) == 0 {
		t.post("/v1/sales-orders/"+order.ID+"/installation", object{"completed": true, "result": "moved the fibre",
			"installer": "admin", "appointment": t.world.now}, nil)
	}
	var found struct{ Items []struct{ ID string } }
	t.get("/v1/subscriptions?fields=port%3D"+order.ID, &found)
	t.same("the services on the port", found.Items, "[{"+t.service.id+"}]")
	return "order a repair"
}
