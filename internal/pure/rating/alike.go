package rating

import (
	"math"

	"meridian/internal/pure/tariff"
)

// Opens tells whether the flat part of a period's first tier may be due with the next report, be it of
// nothing.
func (p *Plan) Opens(c Context, s *Tally) bool {
	return p.components[c.Component].opens && s.FlatTo == 0 && s.Events <= 1
}

// Alike is for how many counts of the usage of ctx, one at least, the rate and the tier by which a
// component prices them, its own or another, stay those of the next one: where they are priced, and where
// an allowance covers them, which leaves free units alone. Of volume and events the edges of windows are not
// looked for. Neither component has volume tiers or weights.
// The plan prices has the component of by.
func (p *Plan) Alike(ctx Context, prices *Plan, by Context, s Tally, u Use) (priced, covered int64) {
	own, t := &p.components[ctx.Component], max(u.At(0), 0)
	if own.unit == tariff.Seconds {
		t = max(ctx.Start+s.Quantity-s.Base, 0)
	}
	rate, tier := u.Quantity, int64(math.MaxInt64)
	r, until := prices.rateAt(&prices.components[by.Component].zones[by.Zone], t)
	if own.unit == tariff.Seconds && until < math.MaxInt64 {
		rate = min(rate, until-t)
	}
	if r != nil {
		tier = r.segments[r.segment(&s)].to - s.Covered
	}
	free := (&walk{c: own, s: s}).free(u.Quantity) // these do not move in the tier
	return max(min(rate, max(tier, free)), 1), max(min(rate, tier), 1)
}
