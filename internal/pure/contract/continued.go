package contract

import (
	"slices"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/tariff"
)

// A correction replaces a subscription with one that continues the contract as it should have been. The new
// subscription is charged from its first day on, so its ledger has every fee that it may later refund.

// ContinuedSetting is the kind of region setting that holds a Continued. Its key is the new subscription.
const ContinuedSetting = "continued"

// Continued is the contract with which a subscription begins. Regions read it from feature level 10 on.
type Continued struct {
	Offering string `json:"offering"`
	Encoded  []byte `json:"state"`
	Replaces string `json:"replaces"`          // the earlier subscription
	Changed  int64  `json:"changed,omitempty"` // when that one got a wrong plan by a change, in Unix seconds
	Joined   int64  `json:"joined,omitempty"`  // when it got the right plan by a change, or should have
}

// CorrectableDays is for how many days a mistake can be corrected.
const CorrectableDays = 90

// Continue describes a position that Split has returned.
func Continue(x Position, replaces string) Continued {
	var w canon.Writer
	x.State.Append(&w)
	return Continued{Offering: x.Plan.ID, Encoded: w.B, Replaces: replaces}
}

// LeftAfterCorrection returns what a new subscription has of an allowance in the period from one instant to another.
// old is what the earlier subscription had left, after using some. From a wrong plan change on, the right plan's amount
// takes the place of the wrong one's.
func (p *Plan) LeftAfterCorrection(c *Continued, a *tariff.Allowance, old *Remainder, used, from, until int64) int64 {
	if *a.Every != *old.Allowance.Every || until != old.Until {
		return max(a.Amount-used, 0)
	}
	since := max(c.Changed, from)
	left := old.Left + p.shareOf(a, from, until, since, until) - p.shareOf(old.Allowance, from, until, since, until)
	most := a.Amount - used
	if a.Rollover != nil {
		most += a.Rollover.Max
	}
	if a.Rollover != nil || old.Allowance.Rollover == nil { // otherwise only the wrong plan has rolled it over
		most = max(most, old.Left)
	}
	return max(min(left, most), 0)
}

// State decodes the contract. It is nil if there is none, or if it cannot be read.
func (c *Continued) State() *State {
	if c == nil {
		return nil
	}
	r := canon.NewReader(c.Encoded)
	s := Read(r, func(text string) string { return text })
	if r.Close() != nil || s.Activated == 0 {
		return nil
	}
	return &s
}

// Reach is Walk that stops just before the fees of its last instant.
func (x Position) Reach(at int64) (Position, []Step, error) {
	x, steps, err := x.Walk(at - 1)
	x.Now = max(x.Now, at)
	return x, steps, err
}

// Execute carries an event out now, and leaves the fees that it makes due.
func (x Position) Execute(e Event) (Position, []Step, error) {
	w := walker{x: x}
	w.execute(e)
	return w.x, w.steps, w.err
}

// Split divides a running contract at the start of the present day. The steps settle the days before: they charge fees
// in arrears, and return the rest of each paid period. The position has nothing paid, and charges that rest again.
func (x Position) Split() (Position, []Step, error) {
	w := walker{x: x}
	w.sync()
	p, s := *w.x.Plan, w.x.State
	w.note(p.Finish(s, x.facts(&p)))
	before := slices.Clone(s.Parts)
	p.Before.RefundsPauseAhead = true
	w.note(p.Suspend(s, x.facts(&p), x.Now))
	s.Paused = 0
	for i := range s.Parts {
		part := &s.Parts[i]
		if *part != before[i] && part.Next == before[i].Next { // no day of it has moved
			part.Interrupted = before[i].Interrupted
		}
		if r := p.recurring(part.Component); r != nil && r.Due == tariff.Arrears {
			part.To = 0 // the new ledger must say from when it counts
		}
	}
	for _, l := range p.terms(s) {
		l.Paid, l.Counted = 0, 0
	}
	return w.x, w.steps, w.err
}

// sinceActivation dates the fees of a subscription back to the activation of the contract that it continues.
func sinceActivation(charged []Charged, continued *State) []Charged {
	if continued == nil {
		return charged
	}
	charged = slices.Clone(charged)
	for i := range charged {
		charged[i].First = min(charged[i].First, continued.Activated)
	}
	return charged
}

// inherit adds to a recovered contract what its promotions had given before its own ledger began.
func (p *Plan) inherit(s *State, c *Continued) {
	continued := c.State()
	if continued == nil {
		return
	}
	if c.Offering == p.ID {
		s.Bought = continued.Bought
	}
	for _, had := range continued.Uses {
		u := s.useOf(had.Promotion, had.Component)
		u.Times, u.Given = u.Times+had.Times, u.Given+had.Given
		if had.Ends != 0 {
			u.Periods, u.Ends = max(u.Periods, had.Periods), had.Ends
		} else {
			u.Periods += had.Periods
		}
	}
	for i := range p.Recurring {
		p.continuePeriods(s, p.Recurring[i].Name)
	}
}
