package contract

import (
	"slices"

	"meridian/internal/pure/tariff"
)

// A pause frees the days of a fee in arrears, except those whose volume is used. They are charged when a fee in advance
// would be refunded: see paused_days.go.

// pauseArrears notes that a fee in arrears is paused from its next day on, if it includes volume.
func (p *Plan) pauseArrears(l term, now int64) {
	measured := slices.ContainsFunc(p.Allowances, func(a tariff.Allowance) bool { return p.Measures(l.Component, &a) })
	if !measured || l.fee.Due != tariff.Arrears || p.Before.RefundsPauseAhead {
		return
	}
	if end := p.span(l.fee, l.Part).until; now < end-EndMargin {
		l.Interrupted.Since, l.To = l.Next, end
	}
}

// usedInPause ends the pause of a fee in arrears. It charges those days before the day of until that have no volume.
func (p *Plan) usedInPause(s *State, f *Facts, l term, now, until int64) ([]Charge, error) {
	days, w := p.clock(l.fee, l.Anchor), p.span(l.fee, l.Part)
	paused := max(min(days.day(until), w.next)-w.from, 0)
	w.to = w.from + paused - p.unusedDays(f, l, l.Next, paused)
	l.Interrupted.Since, l.To = 0, l.Next
	if w.to == w.from || now <= l.Next {
		return nil, nil
	}
	c := Charge{Kind: Fee, Component: l.Component, From: l.Next, To: min(days.instant(w.to), now), Due: now}
	c.Arrears, c.midPeriod = true, true
	var err error
	if c.Price, c.Days, c.Of, err = p.price(byDays(l.fee), &w); err != nil {
		return nil, err
	}
	if err := p.promote(s, f, &c); err != nil {
		return nil, err
	}
	s.count(&c)
	s.use(&c)
	f.Take(&c)
	l.Next, l.To = c.To, c.To
	return []Charge{c}, nil
}
