package rating

import (
	"math"
	"math/bits"

	"meridian/internal/pure/money"
)

// exactly is a price: micro-units, and what is below one in parts of the component's
// denominator.
type exactly struct{ whole, part uint64 }

// times is n such prices; false when they do not fit.
func (e exactly) times(n, den uint64) (whole, part uint64, ok bool) {
	over, whole := bits.Mul64(n, e.whole)
	if e.part == 0 {
		return whole, 0, over == 0
	}
	hi, lo := bits.Mul64(n, e.part)
	more, part := bits.Div64(hi, lo, den) // the part is below den, and so is hi
	whole, carry := bits.Add64(whole, more, 0)
	return whole, part, over+carry == 0
}

// add raises the exact price of the event by n times a price. It tells whether the
// sum fits.
func (s *Tally) add(n uint64, e exactly, den uint64) bool {
	q, rem, ok := e.times(n, den)
	if !ok || q > math.MaxInt64 {
		return false
	}
	if s.Rem += rem; s.Rem >= den {
		s.Rem -= den
		q++
	}
	if q > math.MaxInt64-uint64(max(s.Whole, 0)) {
		return false
	}
	s.Whole += money.Amount(q)
	return true
}

// sub lowers it.
func (s *Tally) sub(n uint64, e exactly, den uint64) bool {
	q, rem, ok := e.times(n, den)
	if !ok || q >= math.MaxInt64/2 || s.Whole < math.MinInt64/2 {
		return false
	}
	if s.Rem < rem {
		s.Rem += den
		q++
	}
	s.Rem -= rem
	s.Whole -= money.Amount(q)
	return true
}

// exact is the total of the state, bounded, in micro-units and a remainder in
// parts of the component's denominator.
func (s *Tally) exact(c *component) (money.Amount, uint64) {
	whole, rem := s.Whole, s.Rem
	if s.HasUsage && c.minEvent > 0 && whole < c.minEvent { // weighted units may be fewer than when this version began
		whole, rem = c.minEvent, 0
	}
	if whole, rem = s.bounded(c, whole, rem); whole < s.Floor {
		return s.Floor, 0
	}
	return whole, rem
}

// plain is the total without minima.
func (s *Tally) plain(c *component) money.Amount {
	whole, _ := s.bounded(c, s.Whole, s.Rem)
	return whole
}

func (s *Tally) bounded(c *component, whole money.Amount, rem uint64) (money.Amount, uint64) {
	if whole >= c.maxEvent {
		whole, rem = c.maxEvent, 0
	}
	whole, rem = whole+s.Done, rem+s.DoneRem
	if rem >= c.den {
		whole, rem = whole+1, rem-c.den
	}
	if whole >= c.maxPeriod {
		whole, rem = c.maxPeriod, 0
	}
	if whole < s.Stands {
		return s.Stands, 0
	}
	return whole, rem
}

// steps is the largest n for which the price stays below end when n steps are added to
// whole + rem/den.
func steps(whole money.Amount, rem uint64, end money.Amount, e exactly, den uint64) uint64 {
	if e == (exactly{}) {
		return math.MaxUint64
	}
	if end <= whole {
		return 0
	}
	over, num := bits.Mul64(e.whole, den)
	num, carry := bits.Add64(num, e.part, 0)
	if over+carry != 0 { // a dear step of a fine denominator
		n := uint64(end-whole) / e.whole
		for least := uint64(0); least < n; {
			mid := n - (n-least)/2
			if s := (Tally{Whole: whole, Rem: rem}); s.add(mid, e, den) && s.Whole < end {
				least = mid
			} else {
				n = mid - 1
			}
		}
		return n
	}
	// n·num < (end − whole)·den − rem
	hi, lo := bits.Mul64(uint64(end-whole), den)
	lo, borrow := bits.Sub64(lo, rem, 0)
	hi -= borrow
	lo, borrow = bits.Sub64(lo, 1, 0)
	hi -= borrow
	if hi >= num {
		return math.MaxUint64
	}
	n, _ := bits.Div64(hi, lo, num)
	return n
}

func gcd(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}
