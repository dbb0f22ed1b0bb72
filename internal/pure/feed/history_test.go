package feed

import (
	"slices"
	"testing"

	"meridian/internal/pure/journal"
)

// A paid year runs on under a plan in arrears, until a change to a third plan carries it over.
func TestAFeeThatNeverBeganHidesNoLaterCharge(t *testing.T) {
	got := FeesOf([]journal.Entry{
		{Kind: journal.KindRecurring, Ref: "s/fee/100", Quantity: 365, Amount: 365},
		{Kind: journal.KindBegun, Ref: "s/fee/465"},
		{Kind: journal.KindBegun, Ref: "s/fee/200", Detail: journal.CarriedDetail(265)},
		{Kind: journal.KindRecurring, Ref: "s/fee/200", Quantity: 30, Amount: 40},
	})
	if want := (Fees{{Component: "fee", First: 100, Last: 200, Until: 230, Paid: 40}}); !slices.Equal(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}
