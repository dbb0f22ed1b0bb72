package contract

import "meridian/internal/pure/tariff"

// A plan with whole periods charges a period only if the service runs when it begins. A pause refunds nothing, and the
// rest of the period in which it ends is free.

// FreeRest is what the entry of a Waived charge says.
const FreeRest = "free until the next period"

// keepsWhole reports whether a suspension leaves the plan's periods whole. Split divides them all the same.
func (p *Plan) keepsWhole() bool { return p.WholePeriods && !p.Before.RefundsPauseAhead }

// interrupt notes how the period in which a suspension ends will be charged.
func (p *Plan) interrupt(x *Part) {
	if p.keepsWhole() {
		x.Interrupted.Waived = true
	} else {
		x.Interrupted.ByDays = true
	}
}

// Interrupt is State.Interrupt by the plan's rule.
func (p *Plan) Interrupt(s *State, since int64) {
	before := s.Clone()
	s.Interrupt(since)
	for i := range s.Parts {
		s.Parts[i].Interrupted.ByDays = before.Parts[i].Interrupted.ByDays
		p.interrupt(&s.Parts[i])
	}
}

// waived returns the free rest of a period. A region ends a pause a little after its time, so a period that has only
// just begun is charged.
func (p *Plan) waived(r *tariff.Recurring, x *Part, w *span) (_ Charge, ok bool) {
	if !x.Interrupted.Waived || !p.WholePeriods || x.Next < p.clock(r, x.Anchor).instant(w.begin)+EndMargin {
		return Charge{}, false
	}
	return Charge{Kind: Fee, Component: r.Name, From: x.Next, To: w.until, Due: x.Next, Days: 1, Of: 1, Waived: true}, true
}
