package journal

import (
	"strings"

	"meridian/internal/pure/money"
)

// The unused days of a fee that is not refundable are carried over to the next plan's fees. No money moves: a KindBegun
// entry ends the old fee's period and notes the value, and each later fee says how much of it was counted.
const (
	carriedPrefix = "unused days carried over "
	countedPrefix = "unused days counted "
)

// CarriedDetail is the detail of the entry that carries an amount over.
func CarriedDetail(amount money.Amount) string { return carriedPrefix + amount.String() }

// CountedDetail is the part of a fee's detail that says how much of its price a carried amount paid.
func CountedDetail(amount money.Amount) string { return countedPrefix + amount.String() }

// ReadCounted undoes CountedDetail.
func ReadCounted(part string) (money.Amount, bool) { return amountAfter(countedPrefix, part) }

// Carried returns the amount that the entry carries over, or 0.
func (e *Entry) Carried() money.Amount {
	if amount, ok := amountAfter(carriedPrefix, e.Detail); ok && e.Kind == KindBegun {
		return amount
	}
	return 0
}

// Counted returns how much of the entry's fee a carried amount paid. Each entry of a fee that several balances paid
// names the whole amount. It is the last part of the detail, where no promotion's name can imitate it.
func (e *Entry) Counted() money.Amount {
	last := e.Detail[strings.LastIndex(e.Detail, ";")+1:]
	if amount, ok := ReadCounted(strings.TrimPrefix(last, " ")); ok && e.Kind.Fee() {
		return amount
	}
	return 0
}

func amountAfter(prefix, text string) (money.Amount, bool) {
	text, ok := strings.CutPrefix(text, prefix)
	if !ok {
		return 0, false
	}
	amount, err := money.Parse(text)
	return amount, err == nil && amount > 0
}
