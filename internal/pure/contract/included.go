package contract

import (
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// What a fee includes has the fee's days. This file says for which period an allowance is allocated, and what a plan
// change leaves of it. The balances are the caller's.

// Included returns the period of an allowance that holds an instant. It is not ok if the allowance keeps a calendar
// of its own, which no fee moves.
func (p *Plan) Included(s *State, a *tariff.Allowance, at int64) (from, until int64, ok bool) {
	r := p.PayerOf(a)
	if r == nil {
		return 0, 0, false
	}
	x := s.part(r.Name)
	if x == nil {
		return 0, 0, false
	}
	if r.Every != *a.Every {
		from, until = p.Rating.Around(*a.Every, false, x.Anchor, at)
		return from, until, true
	}
	c := p.clock(r, x.Anchor)
	begin, next := rating.Billing(r, c.start, c.day(at))
	if c.instant(begin) > at {
		begin, next = rating.Billing(r, c.start, begin-1)
	}
	return c.instant(begin), c.instant(next), true
}

// periodOf is as Included, but also for an allowance with its own calendar, which counts from first.
func (p *Plan) periodOf(s *State, a *tariff.Allowance, first, at int64) (from, until int64) {
	if from, until, ok := p.Included(s, a, at); ok {
		return from, until
	}
	return p.Rating.Around(*a.Every, a.Anchor == tariff.Calendar, first, at)
}

// Remainder is a running period of an allowance just before a plan change.
type Remainder struct {
	Allowance *tariff.Allowance
	Until     int64
	Left      int64 // negative if more was used than an earlier change has left
	Ahead     int64 // the share of the days from the change on
	LastDay   bool  // it is longer than a day, and ends on the day of the change
	Settled   bool  // what was used beyond both plans' shares is paid by the old fee, and so is not owed
}

// Remainder describes an allowance of which something is left until the end of its period, before a change to another plan.
func (p *Plan) Remainder(s *State, to *Plan, v Volume, first, at int64) Remainder {
	a := v.Allowance
	from, end := p.periodOf(s, a, first, at)
	x := Remainder{Allowance: a, Until: v.Until, Left: v.Left, Ahead: p.shareOf(a, from, end, at, v.Until)}
	x.LastDay = p.daysBetween(from, end) > 1 && p.Rating.DaysOff(at, v.Until, at, v.Until) == 0
	if fee := p.PayerOf(a); fee != nil && p.Allowance(a.Name) == a && p.Measures(fee.Name, a) && p.cutsRefund(to, a) {
		part := s.part(fee.Name)
		x.Settled = part != nil && part.Paid > 0 || fee.Due == tariff.Arrears && prorates(fee)
	}
	return x
}

// PaidUp reports whether the change has charged for the volume that was used ahead. A return to the plan then begins
// with a new share. s is the state after the change.
func (x Remainder) PaidUp(s *State, at int64) bool {
	return x.Settled && x.Left < x.Ahead && !s.Waits(at)
}

// shareOf is an allowance's amount for the days from at to until, where the whole amount is for begin to end.
func (p *Plan) shareOf(a *tariff.Allowance, begin, end, at, until int64) int64 {
	n, err := money.MulDiv(a.Amount, p.daysBetween(at, until), p.daysBetween(begin, end), money.Floor)
	if err != nil {
		return a.Amount
	}
	return n
}

// daysBetween counts the dates from that of one instant to the one before that of another, and at least one.
func (p *Plan) daysBetween(from, to int64) int64 {
	first, _ := p.Rating.Local(from)
	last, _ := p.Rating.Local(to)
	return max(last-first, 1)
}

// Predecessors returns for each of the plan's allowances the index of the remainder that it continues, or -1. That is
// the one with its name, or else the first other one that pays for the same.
func (p *Plan) Predecessors(old []Remainder) []int {
	found := slices.Repeat([]int{-1}, len(p.Allowances))
	sameName := func(a, b *tariff.Allowance) bool { return a.Name == b.Name }
	sameUse := func(a, b *tariff.Allowance) bool {
		return slices.Equal(a.Filter.Windows, b.Filter.Windows) && slices.Equal(a.Filter.Zones, b.Filter.Zones)
	}
	for _, matches := range []func(a, b *tariff.Allowance) bool{sameName, sameUse} {
		for i := range p.Allowances {
			a := &p.Allowances[i]
			for k := 0; k < len(old) && found[i] < 0 && a.Renews(); k++ {
				if b := old[k].Allowance; a.Unit == b.Unit && matches(a, b) && !slices.Contains(found, k) {
					found[i] = k
				}
			}
		}
	}
	return found
}

// Share is an allowance of the new plan just after a plan change.
type Share struct {
	Until int64
	Ahead int64 // the new plan's share of the period
	Left  int64 // both plans' shares, less what was used; it may be negative
	Whole bool  // nothing continues, and the whole period is ahead
}

// Share returns what an allowance has after a change to the plan. s is the state just after Change, and old may be
// nil. A paid period that runs on keeps its end, and at least its own amount.
func (p *Plan) Share(s *State, a *tariff.Allowance, first int64, old *Remainder, at int64) Share {
	from, until := p.periodOf(s, a, first, at)
	x := Share{Until: until}
	waits := slices.ContainsFunc(s.Parts, func(x Part) bool { return x.Next > at+1 })
	runsOn := old != nil && (waits || len(s.Former) > 0)
	if runsOn {
		x.Until = old.Until
	}
	x.Ahead = p.shareOf(a, from, until, at, x.Until)
	switch {
	case old == nil:
		x.Left, x.Whole = x.Ahead, x.Ahead == a.Amount
	case runsOn:
		x.Left = old.Left + max(x.Ahead-old.Ahead, 0)
	case old.Settled:
		x.Left = max(old.Left+x.Ahead-old.Ahead, min(old.Left, 0))
	default:
		x.Left = old.Left + x.Ahead - old.Ahead
	}
	if old != nil && old.LastDay && x.Until > old.Until { // the old period has given no day back
		x.Left = max(x.Left, x.Ahead)
	}
	return x
}

// RunsOn reports whether a period that was paid under an earlier offering holds an instant.
func (s *State) RunsOn(offering string, at int64) bool {
	return slices.ContainsFunc(s.Former, func(x Former) bool { return x.Offering == offering && at < x.end() })
}

// Waits reports whether the plan's fees wait at an instant for the end of a period that was paid on other terms.
func (s *State) Waits(at int64) bool {
	return s.Rest > at || slices.ContainsFunc(s.Former, func(x Former) bool { return at < x.end() })
}
