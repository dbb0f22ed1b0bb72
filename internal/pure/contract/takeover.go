package contract

import "meridian/internal/pure/tariff"

// TakeOver makes a contract that was just activated continue one of another billing system, which has charged it up to
// paidUntil. No one-time charge is due, no fee is due before then, and anniversaries fall on that date.
//
// A calendar fee starts at the nearest midnight. If it cannot be prorated, it starts with its next whole period.
func (p *Plan) TakeOver(s *State, paidUntil int64) {
	const halfDay = 12 * 3600
	now := s.Activated
	s.Once = len(p.OneTime)
	if paidUntil <= now {
		return
	}
	for i := range p.Recurring {
		r := &p.Recurring[i]
		x := s.part(r.Name)
		if r.Anchor == tariff.Calendar {
			c := p.clock(r, x.Anchor)
			x.Next = max(c.instant(c.day(paidUntil+halfDay)), now)
			if w := p.span(r, x); !prorates(r) && w.from != w.begin {
				x.Next = w.until
			}
		} else {
			x.Next, x.Anchor = paidUntil, p.anniversaryBefore(r, paidUntil, now)
			s.Activated = min(s.Activated, x.Anchor)
		}
		if r.Due != tariff.Arrears {
			x.From, x.To = now, x.Next
		}
		if s.Rest == 0 || x.Next < s.Rest { // a change of offering does not charge that time either
			s.Rest = x.Next
		}
	}
}
