package parallel

import (
	"cmp"
	"slices"

	"meridian/internal/pure/money"
)

// stop is a pause or a bar in a span.
type stop struct {
	interval
	pause bool
	// atDue says that the stop is known only from a gap in the fees. It begins when the first fee after from is due.
	atDue bool
	// assumed says that nothing else in the package confirms it.
	assumed bool
}

// findStops gives a span the stops of its history, and those that gaps in its fees show.
func (r *Replay) findStops(a *Account, x *span, all []*span, fees []Entry, sharesFees bool) {
	s := &a.Services[x.service]
	fees = between(fees, interval{x.from, never})
	x.readStatuses(s, len(fees) > 0)
	switch {
	case x.price == 0:
	case len(fees) > 0:
		for i := range fees {
			if fees[i].At >= x.until {
				break
			}
			var next *Entry
			if i+1 < len(fees) {
				next = &fees[i+1]
			}
			r.explainGap(a, x, all, fees[i].At, next)
		}
	case !sharesFees:
		r.explainGap(a, x, all, x.from-x.length(r, x.from), nil)
	case r.stoppedNow(a, s) && !s.PaidUntil.IsZero() && a.end(s) == 0:
		x.stops = append(x.stops, stop{interval: interval{unix(s.PaidUntil) - day, never}, atDue: true})
	}
	slices.SortStableFunc(x.stops, func(a, b stop) int { return cmp.Compare(a.from, b.from) })
}

// readStatuses reads a service's history. A fee at the span's start shows that the service ran then.
func (x *span) readStatuses(s *Service, beginsWithFee bool) {
	for i, h := range s.History {
		if !statusIs(h.Status, "paused", "blocked", "closed", "suspended") {
			continue
		}
		t := interval{unix(h.Time), never}
		for _, later := range s.History[i+1:] {
			if later.Status != "" {
				t.until = unix(later.Time)
				break
			}
		}
		switch {
		case statusIs(h.Status, "suspended"):
			x.unserved = append(x.unserved, t)
		case t.until > x.from && t.from < x.until && (t.from >= x.from || !beginsWithFee):
			x.stops = append(x.stops, stop{interval: t, pause: statusIs(h.Status, "paused")})
		}
	}
}

// length returns the seconds from a fee to the next.
func (x *span) length(r *Replay, at int64) int64 {
	if x.adapt(0).Has(Daily) {
		return day
	}
	return r.addPeriods(at, x.every, 1) - at
}

// stoppedNow reports whether the package says that a service is not charged at the extract.
func (r *Replay) stoppedNow(a *Account, s *Service) bool {
	stopped := statusIs(s.Status, "paused", "blocked") || statusIs(s.Status, "suspended") && !a.paidAhead()
	return stopped || a.closed(s) || !s.FreeUntil.IsZero()
}

// explainGap adds a stop if no fee followed one when it was due, and the package gives no cause for that. A lack of
// money is no stop: the way of charging must explain it. Nor is a time with sessions. next is nil after the last fee.
func (r *Replay) explainGap(a *Account, x *span, all []*span, fee int64, next *Entry) {
	length, until := x.length(r, fee), r.extracted
	if next != nil {
		until = next.At
	}
	due, grace := fee+length, min(length*3/4, 5*day)
	overlaps := func(s stop) bool { return !s.atDue && s.from < until && s.until > fee }
	found := stop{interval: interval{fee + min(length/2, day), until}, atDue: true}
	if next == nil && r.stoppedNow(a, &a.Services[x.service]) && !slices.ContainsFunc(x.stops, overlaps) {
		found.until = never
		x.stops = append(x.stops, found)
		return
	}
	charged := x.withPlan(a, all, due)
	if until <= charged+grace || due >= x.until || slices.ContainsFunc(x.stops, overlaps) {
		return
	}
	if a.paidAhead() && !r.wouldCharge(x, a.balanceBefore(charged+grace)+a.credit()) {
		return
	}
	left, back := a.offline(x.service, due+grace/2)
	if min(back, until)-left < grace || back < until-length-grace {
		return
	}
	found.assumed = true
	if back < until-day {
		found.until, found.pause = back, true
	} else if next != nil {
		found.pause = !r.near(next.Amount, x.price)
	}
	x.stops = append(x.stops, found)
}

// wouldCharge reports whether the old system had no reason to wait with a fee at a balance.
func (r *Replay) wouldCharge(x *span, balance money.Amount) bool {
	const shortestMonth = 28
	switch {
	case r.overdraws:
		return balance >= 0
	case x.adapt(0).Has(Daily):
		return balance > x.price/shortestMonth
	}
	return balance >= x.price
}

// withPlan returns when a fee that is due could be charged. That of an add-on waits for the next fee of a plan.
func (x *span) withPlan(a *Account, all []*span, due int64) int64 {
	if !x.addOn() {
		return due
	}
	for _, e := range between(a.Entries, interval{due - day/2, never}) {
		if e.Kind == Fee && slices.ContainsFunc(all, func(p *span) bool { return p.service == e.Service && !p.addOn() }) {
			return max(e.At, due)
		}
	}
	return never - MaxDays*day
}

// offline returns the time around an instant in which a service had no session. It is empty if one ran then.
func (a *Account) offline(service int32, at int64) (from, until int64) {
	for _, s := range a.Sessions {
		switch {
		case s.Service != service:
		case s.Stop <= at:
			from = max(from, s.Stop)
		case s.Start <= at:
			return at, at
		default:
			return from, s.Start
		}
	}
	return from, never
}
