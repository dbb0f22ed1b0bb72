package moneytest

import (
	"cmp"
	"slices"
)

// This file states docs/office/plan-changes.md.

// waitingChange is carried out a quarter of an hour before the paid period ends.
type waitingChange struct {
	order string
	plan  *plan
	at    instant

	imposed bool
	terms   []term // as they were before an imposed change
}

// startFee adds a fee that begins after the sale. It is charged by days, unless it starts its own anniversaries.
func (s *service) startFee(terms *recurring, at instant) {
	f := &runningFee{recurring: terms, plan: s.plan, origin: s.sold, next: at, byDays: true}
	if terms.proration == none {
		f.origin = at
	} else if at > s.owner.now {
		f.next = max(at, f.dayOn(at.day()))
	}
	s.fees = append(s.fees, f)
}

// kept returns the fees whose running period is paid, has cost something, and is not refundable.
func (s *service) kept() []*runningFee {
	return slices.DeleteFunc(slices.Clone(s.fees), func(f *runningFee) bool {
		return f.paid == nil || f.paid.end <= s.owner.now || f.paid.unused().value == 0 || f.paid.terms.cancel != none
	})
}

// runsOnUntil is the latest end of kept fees that end together, and cost as much per day as a plan.
func (s *service) runsOnUntil(p *plan) instant {
	var price amount
	for _, f := range p.feesOn(s.owner.today) {
		price += f.yearly()
	}
	until := s.owner.now
	for _, last := range s.kept() {
		var running amount
		for _, f := range s.kept() {
			running += f.paid.terms.yearly() * amount(count(f.paid.end == last.paid.end))
		}
		if running >= price {
			until = max(until, last.paid.end)
		}
	}
	return until
}

// canTake leaves out the plans of the other tax basis while a change may carry value over, because that is refused.
func (s *service) canTake(p *plan) bool {
	carries := len(s.kept()) > 0 || slices.ContainsFunc(s.fees, func(f *runningFee) bool {
		return s.accrues(f) && f.proration == none
	})
	return s.canTakeLater(p) && (p.net == s.plan.net || !carries)
}

// canTakeLater is canTake at the end of the period, when only value from earlier changes can be left. The limit of a
// personal discount does not pass to the other tax basis either.
func (s *service) canTakeLater(p *plan) bool {
	limited := slices.ContainsFunc(s.personal, func(d personalDiscount) bool { return d.until > s.owner.now })
	return p != s.plan && (p.net == s.plan.net || s.carried+s.withheld == 0 && s.countedOn == 0 && !limited)
}

// changeTime is now, or the end of a period that is in its last 30 minutes.
func (s *service) changeTime() instant {
	for _, f := range s.fees {
		if end := f.due(); !s.paused && end > s.owner.now && end <= s.owner.now+30 {
			return end
		}
	}
	return s.owner.now
}

// change moves the service to another plan, with a promotion or without.
func (s *service) change(p *plan, deal *promotion) { s.changeBy(false, p, deal) }

func (s *service) changeBy(provider bool, p *plan, deal *promotion) {
	s.beforeMove = new(*s)
	s.freeSetUp = provider
	at := s.changeTime()
	begins, kept := max(s.runsOnUntil(p), at), s.kept()
	var runOn []*runningFee
	var carried amount
	for _, f := range s.fees {
		today := f.dayStart(at)
		switch {
		case slices.Contains(kept, f) && f.paid.end <= begins:
			f.over, runOn = true, append(runOn, f)
		case slices.Contains(kept, f):
			s.refundPaused(f, today)
			carried += s.carryAway(f, f.paid, today)
		case s.accrues(f) && f.proration == none:
			carried += s.carryAway(f, s.chargeFee(f, f.due()), today)
		default:
			s.chargeUsedDays(f, at)
			s.refundFee(f, cmp.Or(f.pausedSince, today))
		}
	}
	excess := s.endPeriod(s.owner.today)
	s.fees, s.carried, s.withheld = runOn, s.carried+s.withheld+carried, 0
	s.take(p, deal)
	for _, terms := range p.feesOn(s.owner.today) {
		s.startFee(terms, begins)
		if p.discount != nil && s.promoted[promotedFee{fee: terms.name}] == 0 {
			s.inherit(terms.name, func(string) bool { return true })
		}
	}
	s.renew()
	s.owner.written = append(s.owner.written, excess...)
}

// adoptVersion follows the plan's version of today.
func (s *service) adoptVersion() {
	version := s.feesOn(s.owner.today)
	named := func(name string) func(*recurring) bool { return func(x *recurring) bool { return x.name == name } }
	added := slices.DeleteFunc(slices.Clone(version), func(x *recurring) bool {
		return slices.ContainsFunc(s.fees, func(f *runningFee) bool { return !f.over && f.name == x.name })
	})
	paidUntil, before := s.owner.now, map[string]bool{}
	for _, f := range s.fees {
		if f.paid != nil {
			paidUntil = max(paidUntil, f.paid.end)
		}
		if f.over {
			continue
		}
		before[f.name] = true
		var terms *recurring
		if i := slices.IndexFunc(version, named(f.name)); i >= 0 {
			terms = version[i]
		} else if i := slices.IndexFunc(added, func(x *recurring) bool { return x.months == f.months }); i >= 0 {
			terms = added[i]
			added = slices.Delete(added, i, i+1)
		}
		if terms == nil || terms.price != f.price {
			if c := s.chargeUsedDays(f, f.dayOn(s.owner.today)); c != nil {
				c.billableFrom, c.until = c.end, (c.end-1).day()+1
			}
		}
		if f.over = terms == nil; !f.over {
			s.inherit(terms.name, func(name string) bool { return name == f.name })
			f.recurring = terms
		}
	}
	for _, terms := range added {
		s.startFee(terms, paidUntil)
		s.inherit(terms.name, func(name string) bool { return before[name] })
	}
}
