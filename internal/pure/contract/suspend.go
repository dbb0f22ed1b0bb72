package contract

import (
	"cmp"
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// AfterPause is what the entry of a Resumed charge says.
const AfterPause = "after a pause"

// Interruption is what a suspension leaves of a component's period, until the rest of the period is charged.
type Interruption struct {
	ByDays bool  // the rest is prorated, also where the component does not prorate
	Waived bool  // the rest is free: see whole_periods.go
	Since  int64 // from when paid days are paused and not given back yet; 0 = none are

	// These are of a pause that began below feature level 10.
	Refunded money.Amount // of a fee in advance, for the days from Part.To to Until
	Until    int64
}

// instant is Until, or else Since as a negative number. No part has both, so they share their place in the encoding.
func (x *Interruption) instant() int64 { return cmp.Or(x.Until, -x.Since) }

// Bits of an encoded interruption. Only a plan of feature level 10 sets the second.
const (
	byDaysBit = 1 << iota
	waivedBit
)

func (x *Interruption) bits() (bits byte) {
	if x.ByDays {
		bits |= byDaysBit
	}
	if x.Waived {
		bits |= waivedBit
	}
	return bits
}

func (x *Interruption) setInstant(v int64) { x.Until, x.Since = max(v, 0), max(-v, 0) }

// Suspend pauses a contract so that only its active days are charged. It returns the fees in arrears for the days
// before, and notes that the days paid in advance are paused: see RefundPaused. The day of the suspension is free, and
// the day of Resume is charged.
//
// Below feature level 10 it refunds the rest of the paid periods, which Resume charges again at the same rate.
func (p *Plan) Suspend(s *State, f *Facts, at int64) ([]Charge, error) {
	earlier, err := p.Finish(s, f)
	if err != nil {
		return nil, err
	}
	terms := p.terms(s)
	before := make([]Part, len(terms))
	for i, x := range terms {
		before[i] = *x.Part
		if (s.Paused == 0 || x.To > at) && (x.former == nil || !p.keepsWhole()) {
			p.interrupt(x.Part)
		}
	}
	charges, err := p.close(s, f, at, bySuspension)
	if err != nil {
		return nil, err
	}
	for i, x := range terms {
		if x.fee.Due == tariff.Arrears && s.Paused == 0 {
			x.Next = max(x.Next, at)
			p.pauseArrears(x, at)
		}
		if back := before[i].Paid - x.Paid; back != 0 {
			x.Next, x.Interrupted.Refunded, x.Interrupted.Until = at, back, before[i].To
		}
	}
	for i := range s.Parts {
		x := &s.Parts[i]
		if p.recurring(x.Component) == nil && (s.Paused == 0 || x.To > at) { // of a version that has not been looked at
			p.interrupt(x)
		}
	}
	s.Pause(at)
	return append(earlier, charges...), nil
}

// Interrupt marks a recovered contract as suspended since an instant.
func (s *State) Interrupt(since int64) {
	if s.Activated == 0 {
		return
	}
	if s.Paused == 0 || since < s.Paused {
		s.Paused = since
	}
	for i := range s.Parts {
		s.Parts[i].Interrupted.ByDays = true
	}
}

// suspended reports whether the contract is stopped, and will not pay a whole period when it resumes.
func (s *State) suspended() bool {
	interrupted := func(x Part) bool { return x.Interrupted.ByDays || x.Interrupted.Waived }
	return s.Paused != 0 && slices.ContainsFunc(s.Parts, interrupted)
}

// rule returns the component as it applies to the part's next charge.
func (x *Part) rule(r *tariff.Recurring) *tariff.Recurring {
	if x == nil || !x.Interrupted.ByDays {
		return r
	}
	return byDays(r)
}

// byDays returns the component with a proration.
func byDays(r *tariff.Recurring) *tariff.Recurring {
	if prorates(r) {
		return r
	}
	prorated := *r
	prorated.Proration = tariff.ActualDays
	return &prorated
}

// refunded reports whether a suspension has refunded days at or after an instant that are not charged again yet.
func (x *Part) refunded(at int64) bool {
	return x.Interrupted.Refunded != 0 && at < x.Interrupted.Until
}

// dropEndedRefunds forgets the refunds of periods that end later on the date of an instant. That day is the next period's.
func (p *Plan) dropEndedRefunds(s *State, at int64) {
	for _, l := range p.terms(s) {
		days := p.clock(l.fee, l.Anchor)
		if days.dates && l.refunded(at) && days.day(at) >= days.begun(l.Interrupted.Until) {
			l.Interrupted.Refunded, l.Interrupted.Until = 0, 0
		}
	}
}

// rest is the charge for the part of a refunded stretch that begins at an instant. It is not ok if the stretch is over.
func (p *Plan) rest(r *tariff.Recurring, x *Part, from int64) (c Charge, ok bool, err error) {
	if !x.refunded(from) {
		return c, false, nil
	}
	r = x.rule(r)
	k := p.clock(r, x.Anchor)
	var w span
	w.begin, w.next = rating.Billing(r, k.start, k.day(x.From))
	end := k.begun(x.Interrupted.Until)
	refunded := max(w.days(r, k.day(x.To), end), 1)
	left := max(min(w.days(r, k.day(from), end), refunded), 0)
	amount, err := p.share(x.Interrupted.Refunded, left, refunded)
	c = Charge{Kind: Fee, Component: r.Name, From: from, To: x.Interrupted.Until, Due: from, Days: left, Of: w.days(r, w.begin, w.next),
		Price: amount, Amount: amount, Resumed: true}
	return c, err == nil, err
}

// forfeit returns the charges of a contract that ends while it is suspended, for the refunded days after the end.
// Without them a pause would get a refund of a fee that cancelling does not refund.
func (p *Plan) forfeit(s *State, at int64) (charges []Charge, err error) {
	p.dropEndedRefunds(s, at)
	terms := p.terms(s)
	position := func(l term) int {
		return slices.IndexFunc(s.Parts, func(x Part) bool { return x.Component == l.Component })
	}
	slices.SortStableFunc(terms, func(a, b term) int { return position(a) - position(b) })
	for _, l := range terms {
		if refundable(l.fee) || at <= l.From {
			continue
		}
		c, ok, err := p.rest(l.fee, l.Part, at)
		if err != nil {
			return nil, err
		}
		if ok {
			l.name(&c)
			s.count(&c)
			s.use(&c)
			charges = append(charges, c)
		}
	}
	return charges, nil
}

// Moving returns the state for the account's next home. It leaves out the version, which that region can work out, so
// that an ordinary contract needs no feature level 8 there.
func (s *State) Moving() *State {
	out := s.Clone()
	if out.Version = 0; out.Extended() {
		out.Version = s.Version
	}
	return out
}

// Portable returns the state without its interruptions, as regions below feature level 8 hand it over.
func (s *State) Portable() *State {
	out := s.Clone()
	for i := range out.Parts {
		out.Parts[i].Interrupted = Interruption{}
	}
	return out
}
