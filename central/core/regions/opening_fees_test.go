package regions

import (
	"fmt"
	"slices"
	"testing"

	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// A subscriber came on day 14 of a month of 31 days, for a fee of 30 days, and used 0.70 of at
// least 2.00 until the month's end. The next epoch's contract begins on day 14, not with the
// month: its fee is due on day 44, and what is paid in arrears is not charged for days 0 to 14.
func TestAMinimumIsNoFeeOfTheContract(t *testing.T) {
	const day = 86400
	got := feedrow.FeesOf([]journal.Entry{
		{Kind: journal.KindRecurring, Ref: fmt.Sprintf("s/fee/%d", 14*day), Quantity: 30 * day, Amount: 10 * int64(money.Micro)},
		{Kind: journal.KindRecurring, Ref: "s/data/0", Quantity: 31 * day, Amount: 1_000_000, Detail: journal.Least{Offering: "o", Version: 1, Minimum: 2_000_000, Usage: 700_000}.String()},
		{Kind: journal.KindOwed, Ref: "s/data/0", Quantity: 31 * day, Amount: 300_000, Detail: journal.Least{Offering: "o", Version: 1, Minimum: 2_000_000, Usage: 700_000}.String()},
	})
	want := feedrow.Fees{{Component: "fee", First: 14 * day, Last: 14 * day, Until: 44 * day, Paid: 10 * money.Micro}}
	if !slices.Equal(got, want) {
		t.Errorf("charged %+v, want %+v", got, want)
	}
}
