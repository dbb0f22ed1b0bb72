package journal

import (
	"strings"

	"meridian/internal/money"
)

const uncountedSuffix = " outside the credit limit"

// WithUncounted returns the detail of an owed fee, of which an amount does not count against a usage limit.
func WithUncounted(detail string, amount money.Amount) string {
	if detail == "" {
		return amount.String() + uncountedSuffix
	}
	return amount.String() + uncountedSuffix + "; " + detail
}

// cutUncounted undoes WithUncounted. It returns any other detail as it is, with zero.
func cutUncounted(detail string) (rest string, amount money.Amount) {
	first, rest, _ := strings.Cut(detail, "; ")
	text, ok := strings.CutSuffix(first, uncountedSuffix)
	if !ok {
		return detail, 0
	}
	amount, err := money.Parse(text)
	if err != nil || amount <= 0 {
		return detail, 0
	}
	return rest, amount
}

// Uncounted is the part of an owed fee that does not count against the account's usage limit, in micro-units.
func (e *Entry) Uncounted() int64 {
	if e.Kind != KindOwed {
		return 0
	}
	_, amount := cutUncounted(e.Detail)
	return min(int64(amount), e.Amount)
}

// OwedOnce reports whether the entry is a one-time charge that a usage limit has left to be owed.
func (e *Entry) OwedOnce() bool { return e.Quantity == 0 && e.Uncounted() > 0 }
