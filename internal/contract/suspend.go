package contract

import (
	"meridian/internal/money"
	"meridian/internal/rating"
	"meridian/internal/tariff"
)

// AfterPause is what the entry of a Resumed charge says.
const AfterPause = "after a pause"

// Interruption is what a suspension leaves of a component's period, until the rest of the period is charged.
type Interruption struct {
	ByDays   bool         // the rest is prorated, also where the component does not prorate
	Refunded money.Amount // of a fee in advance, for the days from Part.To to Until
	Until    int64
}

// Suspend pauses a contract so that only its active days are charged. It returns the fees in arrears for the days
// before, and the refunds of the days that were paid in advance. After Resume the rest of the period is charged at the
// rate of that refund, so a discount is kept and is not used twice. The day of the suspension is free, and the day of
// Resume is charged.
func (p *Plan) Suspend(s *State, f *Facts, at int64) ([]Charge, error) {
	until := make([]int64, len(s.Parts))
	for i := range s.Parts {
		x := &s.Parts[i]
		until[i] = x.To
		x.Interrupted.ByDays = x.Interrupted.ByDays || s.Paused == 0 || x.To > at
	}
	charges, err := p.close(s, f, at, false)
	if err != nil {
		return nil, err
	}
	for i := range s.Parts {
		x := &s.Parts[i]
		if r := p.recurring(x.Component); r != nil && r.Due == tariff.Arrears && s.Paused == 0 {
			x.Next = max(x.Next, at)
		}
		for _, c := range charges {
			if c.Kind == Credit && c.Component == x.Component {
				x.Next, x.Interrupted.Refunded, x.Interrupted.Until = at, c.Amount, until[i]
			}
		}
	}
	s.Pause(at)
	return charges, nil
}

// rule returns the component as it applies to the part's next charge.
func (x *Part) rule(r *tariff.Recurring) *tariff.Recurring {
	if x == nil || !x.Interrupted.ByDays || prorates(r) {
		return r
	}
	byDays := *r
	byDays.Proration = tariff.ActualDays
	return &byDays
}

// rest is the charge for the part of a refunded stretch that begins at an instant. It is not ok if the stretch is over.
func (p *Plan) rest(r *tariff.Recurring, x *Part, from int64) (c Charge, ok bool, err error) {
	if x.Interrupted.Refunded == 0 || from >= x.Interrupted.Until {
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
	for i := range s.Parts {
		x := &s.Parts[i]
		r := p.recurring(x.Component)
		if r == nil || r.Cancel == tariff.PartCredit || r.Cancel == tariff.FullCredit || at <= x.From {
			continue
		}
		c, ok, err := p.rest(r, x, at)
		if err != nil {
			return nil, err
		}
		if ok {
			charges = append(charges, c)
		}
	}
	return charges, nil
}

// Portable returns the state without its interruptions, in a form that regions of every feature level read.
func (s *State) Portable() *State {
	out := s.Clone()
	for i := range out.Parts {
		out.Parts[i].Interrupted = Interruption{}
	}
	return out
}
