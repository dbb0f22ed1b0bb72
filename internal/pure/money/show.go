package money

import (
	"math"
	"strings"
)

// Show writes an amount for people: rounded by Round, with exactly the currency's decimals, such as 1250.50, 1251 or
// 1250.500. Every balance, charge and total on a page, in a message or in a document is written by it.
func (c Currency) Show(a Amount) string { return c.Exact(c.Round(a)) }

// Exact writes an amount with the currency's decimals, and more where it has more. It is for unit prices, the steps of
// a calculation, and fields that programs read.
func (c Currency) Exact(a Amount) string {
	whole, fraction, _ := strings.Cut(a.String(), ".")
	fraction = strings.TrimRight(fraction, "0")
	fraction += strings.Repeat("0", max(c.Places()-len(fraction), 0))
	return strings.TrimSuffix(whole+"."+fraction, ".")
}

// Round rounds an amount to the currency's minor unit, halves away from zero. An amount at the very end of the range
// is rounded towards zero.
func (c Currency) Round(a Amount) Amount {
	unit := c.MinorUnit()
	rest := a % unit
	switch a -= rest; {
	case 2*rest >= unit && a <= math.MaxInt64-unit:
		return a + unit
	case -2*rest >= unit && a >= math.MinInt64+unit:
		return a - unit
	}
	return a
}

// RoundParts rounds the parts of a total so that they add up to it. The total is whole minor units, such as the rounded
// sum of the parts. Each part is rounded by Round. Each minor unit that is then missing, or too much, goes to the part
// that rounding moved furthest the other way. A part of whole minor units never changes, and no part moves by a whole
// minor unit, so a total that is far from the sum is not reached.
func (c Currency) RoundParts(total Amount, parts []Amount) []Amount {
	out := make([]Amount, len(parts))
	for i, part := range parts {
		out[i] = c.Round(part)
		total -= out[i]
	}
	unit, sign := c.MinorUnit(), Amount(1)
	if total < 0 {
		sign = -1
	}
	for left := total * sign; left >= unit; left -= unit {
		best, most := -1, Amount(0)
		for i, part := range parts {
			if lost := (part - out[i]) * sign; lost > most {
				best, most = i, lost
			}
		}
		if best < 0 {
			break
		}
		out[best] += unit * sign
	}
	return out
}
