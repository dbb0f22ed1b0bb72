package rating

import (
	"math"

	"meridian/internal/tariff"
)

// Opens tells whether the flat part of a period's first tier may be due with the next report, be it of
// nothing.
func (p *Plan) Opens(c Context, s *Tally) bool {
	return p.components[c.Component].opens && s.FlatTo == 0 && s.Events <= 1
}

// Alike is for how many counts of the usage, one at least, the rate and the tier stay
// those of the next one. Of volume and events the edges of windows are
// not looked for. The component has no volume tiers and no weights.
func (p *Plan) Alike(ctx Context, s Tally, u Use) int64 {
	c, t := &p.components[ctx.Component], max(u.At(0), 0)
	if c.unit == tariff.Seconds {
		t = max(ctx.Start+s.Quantity-s.Base, 0)
	}
	r, until := p.rateAt(&c.zones[ctx.Zone], t)
	if r == nil {
		return u.Quantity
	}
	g := &r.segments[r.segment(&s)]
	n := min(u.Quantity, g.to-s.Covered)
	n = max(n, (&walk{c: c, s: s}).free(u.Quantity)) // free units do not move in the tier
	if c.unit == tariff.Seconds && until < math.MaxInt64 {
		n = min(n, until-t)
	}
	return max(n, 1)
}
