package journal

import (
	"strings"

	"meridian/internal/pure/money"
)

const (
	uncountedSuffix = " outside the credit limit"
	cappedSuffix    = " counted against the credit limit"
)

// WithUncounted returns the detail of an owed fee, of which an amount does not count against a usage limit.
func WithUncounted(detail string, amount money.Amount) string {
	return withNote(detail, amount, uncountedSuffix)
}

// WithCapped returns the detail of a fee, of which an amount counts against a usage limit only while the account is
// overdue. Apply it before WithUncounted.
func WithCapped(detail string, amount money.Amount) string {
	return withNote(detail, amount, cappedSuffix)
}

// withNote puts an amount with its meaning in front of a detail.
func withNote(detail string, amount money.Amount, suffix string) string {
	if detail == "" {
		return amount.String() + suffix
	}
	return amount.String() + suffix + "; " + detail
}

// cutNote undoes withNote. It returns any other detail as it is, with zero.
func cutNote(detail, suffix string) (rest string, amount money.Amount) {
	first, rest, _ := strings.Cut(detail, "; ")
	text, ok := strings.CutSuffix(first, suffix)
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
	_, amount := cutNote(e.Detail, uncountedSuffix)
	return min(int64(amount), e.Amount)
}

// Capped returns the amount that WithCapped has noted in an entry, in micro-units.
func Capped(e *Entry) int64 {
	if e.Kind != KindRecurring && e.Kind != KindOneTime && e.Kind != KindOwed {
		return 0
	}
	detail, _ := cutNote(e.Detail, uncountedSuffix)
	_, amount := cutNote(detail, cappedSuffix)
	return min(int64(amount), e.Amount-e.Uncounted())
}

// OwedOnce reports whether the entry is a one-time charge that a usage limit has left to be owed.
func (e *Entry) OwedOnce() bool { return e.Quantity == 0 && e.Uncounted() > 0 }
