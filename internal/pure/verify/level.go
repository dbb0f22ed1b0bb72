package verify

import (
	"math/big"

	"meridian/internal/pure/journal"
)

// level is what weighted units have charged when the part ends: each that comes or goes costs
// what its tier does for as much of the period as it counts for.
func (b *bill) level(p *journal.UsagePart) *big.Int {
	t := &b.at
	for i := range p.Slices {
		if _, known := b.lines[p.Slices[i].Rule]; !known {
			b.odd = "there is no price " + p.Slices[i].Rule
		}
	}
	for i := range p.Uses {
		u := &p.Uses[i]
		low, high, goes := t.Quantity, t.Quantity+u.Quantity, u.Quantity < 0
		if goes {
			low, high = high, low
		}
		for j, g := range bands(b.rates[0]) {
			if j > 0 && g.from >= high {
				break
			}
			if g.from >= t.FlatTo {
				b.whole.Add(b.whole, whole(g.flat))
				t.FlatTo = g.from + 1
			}
			end := high
			if g.to > 0 {
				end = min(end, g.to)
			}
			n := max(end-max(low, g.from), 0)
			if goes {
				n = -n
			}
			cost := new(big.Rat).Mul(big.NewRat(n, g.price.Per), big.NewRat(u.Weight, b.WeightScale))
			b.whole.Add(b.whole, cost.Mul(cost, whole(g.price.Amount)))
		}
		t.Quantity += u.Quantity
	}
	t.Covered = t.Quantity
	return b.charged()
}
