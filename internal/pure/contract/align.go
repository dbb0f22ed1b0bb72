package contract

import (
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Align corrects the anniversaries of a restored contract. Restore counts them from the first fee, but the region
// counted them from the activation, which is earlier if that fee was paid late. A paid period that is still running
// ends on an anniversary, so it shows the right day and time.
func (p *Plan) Align(s *State, now int64) {
	for i := range p.Recurring {
		r := &p.Recurring[i]
		x := s.part(r.Name)
		if x == nil || !prorates(r) || r.Anchor == tariff.Calendar || r.Due == tariff.Arrears || x.Next <= now || x.Paid == 0 && s.Rest >= x.Next {
			continue
		}
		if w := p.span(r, x); p.clock(r, x.Anchor).instant(w.begin) == x.Next {
			continue
		}
		x.Anchor = p.anniversaryBefore(r, x.Next, x.Anchor)
		s.Activated = min(s.Activated, x.Anchor)
	}
}

// anniversaryBefore returns the last instant up to limit from which periods lead to an anniversary at end.
func (p *Plan) anniversaryBefore(r *tariff.Recurring, end, limit int64) int64 {
	k := p.clock(r, end)
	_, _, wanted := tariff.Civil(k.start)
	begin, _ := rating.Billing(r, k.start, k.day(limit))
	for r.Every.Unit == tariff.Month || r.Every.Unit == tariff.Year { // skip months that lack the day
		if _, _, day := tariff.Civil(begin); day == wanted {
			break
		}
		begin, _ = rating.Billing(r, k.start, begin-1)
	}
	return k.instant(begin)
}
