package journal

import (
	"strings"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// ReadOff lists what promotions took off a fee, as its detail says it. Their names may lack their beginning.
func ReadOff(detail string) (out []rating.Reduction) {
	for part := range strings.SplitSeq(detail, "; ") {
		if r, ok := Off(part); ok {
			out = append(out, r)
		}
	}
	return out
}

// Off reads what one promotion took off: "Spring (spring) -0.25".
func Off(s string) (r rating.Reduction, ok bool) {
	i, k := strings.LastIndex(s, " -"), strings.LastIndex(s, " (")
	if i < 0 || k < 0 || k+2 > i || s[i-1] != ')' {
		return r, false
	}
	amount, err := money.Parse(s[i+2:])
	return rating.Reduction{Name: s[:k], Promotion: s[k+2 : i-1], Amount: amount}, err == nil
}

const paidBefore = " paid before"

// WithPaidBefore returns the detail of a further entry of a bundle's fee, of which other balances have paid an amount.
func WithPaidBefore(detail string, paid money.Amount) string {
	return withNote(detail, paid, paidBefore)
}

// CutPaidBefore undoes WithPaidBefore. It returns any other detail as it is, with zero. It drops the notes of
// WithUncounted and WithCapped too, so the rest is the same for all entries of a fee.
func CutPaidBefore(detail string) (rest string, paid money.Amount) {
	detail, _ = cutNote(detail, uncountedSuffix)
	detail, _ = cutNote(detail, cappedSuffix)
	return cutNote(detail, paidBefore)
}

// PaidBefore is what earlier entries have paid of the same fee of a bundle.
func (e *Entry) PaidBefore() money.Amount {
	_, paid := CutPaidBefore(e.Detail)
	return paid
}
