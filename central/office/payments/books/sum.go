package books

import (
	"fmt"
	"math/big"
	"strings"

	"meridian/internal/pure/money"
)

// sum is an amount in micro-units without a bound: years of turnover in a weak currency do not fit in 64 bits.
// A sum never changes, and its zero value is 0.
type sum struct{ n *big.Int }

func sumOf(micro int64) sum { return sum{big.NewInt(micro)} }

func (a sum) value() *big.Int {
	if a.n == nil {
		return new(big.Int)
	}
	return a.n
}

// Scan implements sql.Scanner, for a whole number that is selected as TEXT.
func (a *sum) Scan(src any) error {
	text, _ := src.(string)
	n, ok := new(big.Int).SetString(text, 10)
	if !ok {
		return fmt.Errorf("%v is not a whole number", src)
	}
	a.n = n
	return nil
}

func (a sum) plus(b sum) sum  { return sum{new(big.Int).Add(a.value(), b.value())} }
func (a sum) minus(b sum) sum { return sum{new(big.Int).Sub(a.value(), b.value())} }
func (a sum) negated() sum    { return sum{}.minus(a) }
func (a sum) sign() int       { return a.value().Sign() }
func (a sum) micro() string   { return a.value().String() }

// sides puts a balance into the debit or the credit column.
func (a sum) sides() (debit, credit sum) {
	if a.sign() < 0 {
		return sum{}, a.negated()
	}
	return a, sum{}
}

func minorUnit(currency string) int64 { return int64(money.Currency(currency).MinorUnit()) }

// truncated drops what is less than the currency's minor unit.
func (a sum) truncated(currency string) sum {
	return a.minus(sum{new(big.Int).Rem(a.value(), big.NewInt(minorUnit(currency)))})
}

// rounded rounds to the currency's minor unit, halves away from zero.
func (a sum) rounded(currency string) sum {
	return a.plus(sumOf(minorUnit(currency) / 2 * int64(a.sign()))).truncated(currency)
}

// text writes the amount with the currency's decimal places, and more where they are needed.
func (a sum) text(currency string) string {
	whole, fraction, _ := strings.Cut(new(big.Rat).SetFrac(a.value(), big.NewInt(money.Micro)).FloatString(6), ".")
	places := max(len(strings.TrimRight(fraction, "0")), money.Currency(currency).Places())
	return strings.TrimSuffix(whole+"."+fraction[:places], ".")
}

// MarshalText implements encoding.TextMarshaler with an exact decimal.
func (a sum) MarshalText() ([]byte, error) { return []byte(a.text("")), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (a *sum) UnmarshalText(text []byte) error {
	whole, fraction, _ := strings.Cut(string(text), ".")
	return a.Scan(whole + (fraction + "000000")[:6])
}
