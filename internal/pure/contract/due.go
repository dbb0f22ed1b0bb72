package contract

import (
	"fmt"

	"meridian/internal/pure/invariant"
	"meridian/internal/pure/tariff"
)

// Due is when the next charge falls due; false when none will.
func (p *Plan) Due(s *State) (at int64, ok bool) {
	i, at, _ := p.current(s).first(s)
	return at, i >= 0
}

// first finds the charge that falls due first: of one instant one-time charges
// before arrears before what is paid in advance, then as the offering lists them.
// The index counts the one-time charges, then the recurring components, then State.Former.
func (p *Plan) first(s *State) (index int, at int64, w span) {
	if s.Activated == 0 || s.Ended != 0 {
		return -1, 0, w
	}
	index = -1
	if s.Once < len(p.OneTime) && s.Paused == 0 {
		index, at = s.Once, s.Bought
	}
	for i := range p.Recurring {
		r := &p.Recurring[i]
		x := s.part(r.Name)
		if x == nil || s.Paused != 0 && (r.Due != tariff.Arrears || x.Next >= s.Paused) {
			continue
		}
		next := p.span(r, x)
		due := x.Next
		if r.Due == tariff.Arrears {
			due = next.until
			if s.Paused != 0 && s.Paused < due {
				next = p.cut(r, x, next, s.Paused, true)
				due = s.Paused
			}
		}
		if p.successor != nil {
			var ok bool
			if next, due, ok = p.last(r, x, next, due); !ok {
				continue
			}
		}
		if index < 0 || due < at || due == at && index >= len(p.OneTime) && p.precedes(s, r, &p.Recurring[index-len(p.OneTime)]) {
			index, at, w = len(p.OneTime)+i, due, next
		}
	}
	for i := range s.Former {
		if x := &s.Former[i]; s.Paused == 0 && x.refunded(x.Next) && (index < 0 || x.Next < at) {
			index, at = len(p.OneTime)+len(p.Recurring)+i, x.Next
		}
	}
	return index, at, w
}

// precedes reports whether a fee is charged before one that is listed earlier and is due at the same instant. Fees in
// arrears come first. Carried value is never refunded, so it then goes to the fees that are not refundable anyway.
func (p *Plan) precedes(s *State, r, earlier *tariff.Recurring) bool {
	if earlier.Due == tariff.Arrears {
		return false
	}
	return r.Due == tariff.Arrears || s.Carry > 0 && !p.Before.CarryInListedOrder && refundable(earlier) && !refundable(r)
}

// Used counts the charges at the head of a bill that are for service which was used:
// fees in arrears. They are owed whether or not service goes on, so each stands alone;
// what begins is paid together or not at all.
func (p *Plan) Used(bill []Charge) (n int) {
	for n < len(bill) && bill[n].Arrears {
		n++
	}
	return n
}

// cut ends a span at an instant: after the days that have begun by then, or before
// the day it lies in.
func (p *Plan) cut(r *tariff.Recurring, x *Part, w span, at int64, begun bool) span {
	c := p.clock(r, x.Anchor)
	w.to, w.until = c.day(at), at
	if begun {
		w.to = c.begun(at)
	}
	w.to = max(min(w.to, w.next), w.from)
	return w
}

// Next is the charge that falls due first, if it is due by now. The state stays as
// it is: see Take. The error is money.ErrOverflow's.
func (p *Plan) Next(s *State, f *Facts, now int64) (c Charge, due bool, err error) {
	by := p.current(s)
	if c, due, err = by.next(s, f, now); !due {
		return c, false, err
	}
	if by != p && c.Offering == "" {
		c.Offering, c.Version = by.ID, by.Version
	}
	s.count(&c)
	return c, true, nil
}

func (p *Plan) next(s *State, f *Facts, now int64) (c Charge, due bool, err error) {
	i, at, w := p.first(s)
	if i < 0 || at > now {
		return c, false, nil
	}
	if k := i - len(p.OneTime) - len(p.Recurring); k >= 0 {
		l := s.Former[k].term()
		c, due, err = p.rest(l.fee, l.Part, at)
		l.name(&c)
		c.former = k + 1
		return c, due, err
	}
	if i < len(p.OneTime) {
		o := &p.OneTime[i]
		c = Charge{Kind: OneTime, Component: o.Name, From: at, To: at, Due: at, Days: 1, Of: 1}
		if c.Price, err = p.Prorate(o.Price, 1, 1); err != nil {
			return c, false, fmt.Errorf("price of %s: %w", o.Name, err)
		}
	} else {
		r := &p.Recurring[i-len(p.OneTime)]
		x := s.part(r.Name)
		if c, due, err = p.rest(r, x, x.Next); due || err != nil {
			c.Arrears = r.Due == tariff.Arrears
			return c, due, err
		}
		if free, ok := p.waived(r, x, &w); ok {
			return free, true, nil
		}
		c = Charge{Kind: Fee, Component: r.Name, From: x.Next, To: w.until, Due: at, midPeriod: w.from != w.begin}
		c.Arrears = r.Due == tariff.Arrears
		rule := x.rule(r)
		if w.split {
			rule = byDays(r)
		}
		if c.Price, c.Days, c.Of, err = p.price(rule, &w); err != nil {
			return c, false, fmt.Errorf("price of %s: %w", r.Name, err)
		}
	}
	err = p.promote(s, f, &c)
	return c, err == nil, err
}

// Take notes that a charge of Next was executed.
func (p *Plan) Take(s *State, c *Charge) {
	p.current(s).take(s, c)
	p.succeed(s)
}

func (p *Plan) take(s *State, c *Charge) {
	switch c.Kind {
	case OneTime:
		s.Once++
	case Fee:
		x, r := s.part(c.Component), p.recurring(c.Component)
		if c.former > 0 {
			x, r = &s.Former[c.former-1].Part, &s.Former[c.former-1].Fee
		}
		invariant.Check(x != nil && x.Next == c.From && c.To > c.From, "charge %s from %d to %d does not go on from the contract", c.Component, c.From, c.To)
		x.Next = c.To
		if s.Paused == 0 {
			x.Interrupted = Interruption{}
		}
		switch {
		case r == nil:
		case r.Due != tariff.Arrears:
			x.From, x.To, x.Paid, x.Counted = c.From, c.To, c.Amount+c.Counted, c.Counted
			if !c.Resumed {
				x.Listed = 0
			}
		case c.Price != 0:
			x.To = c.To
		}
		s.forgetFormer(c.Due)
	}
	s.use(c)
}
