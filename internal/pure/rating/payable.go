package rating

import (
	"cmp"
	"math"
	"math/big"

	"meridian/internal/pure/money"
)

// Share is the part of a session that one component has priced.
type Share struct {
	Component int
	State     Tally
	Seller    *Plan // that has the component; nil = the session's
}

// PayableOf is Payable for a session that several components have priced, as happens with rated_by. It adds their exact
// totals and rounds once.
func (p *Plan) PayableOf(shares []Share) money.Amount {
	var whole money.Amount
	rest := new(big.Rat)
	for i := range shares {
		c := &cmp.Or(shares[i].Seller, p).components[shares[i].Component]
		amount, rem := shares[i].State.exact(c)
		whole += amount
		if rem != 0 {
			rest.Add(rest, new(big.Rat).SetFrac(new(big.Int).SetUint64(rem), new(big.Int).SetUint64(c.den)))
		}
	}
	// Rounding asks only whether the part of a micro-unit is zero, or below, at or above a half. Quarters can say that.
	halves, beyond := new(big.Int).QuoRem(new(big.Int).Lsh(rest.Num(), 1), rest.Denom(), new(big.Int))
	total := Tally{Whole: whole + money.Amount(halves.Uint64()/2), Rem: halves.Uint64() % 2 * 2, Stands: math.MinInt64, Floor: math.MinInt64}
	if beyond.Sign() != 0 {
		total.Rem++
	}
	sum := Plan{rounding: p.rounding, roundUnit: p.roundUnit, components: []component{{den: 4, maxEvent: math.MaxInt64, maxPeriod: math.MaxInt64}}}
	return sum.Payable(0, total)
}
