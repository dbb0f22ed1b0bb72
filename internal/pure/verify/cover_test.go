package verify

import (
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// By hand: 7 counts at three halves a count are 10 of the allowance, of which 4 were taken
// for the first 3; without a factor the 4 counts are 4.
func TestAnAllowanceTakesWhatItsVersionSays(t *testing.T) {
	for _, c := range []struct {
		factor tariff.Ratio
		paid   int64
		want   string
	}{
		{tariff.Ratio{Num: 3, Den: 2}, 6, ""},
		{tariff.Ratio{Num: 3, Den: 2}, 7, "takes 6 of bucket b by its version's terms, 7 are charged: off by 1"},
		{tariff.Ratio{}, 4, ""},
		{tariff.Ratio{}, 3, "takes 4 of bucket b by its version's terms, 3 are charged: off by -1"},
	} {
		w := &walk{a: &audit{}, region: &Region{Name: "north"}}
		w.group = group{open: true, cut: 1}
		w.cover(&price{allowances: allowancesOf(&tariff.Offering{Allowances: []tariff.Allowance{{Name: "pack", Factor: c.factor}}})}, "o",
			&journal.UsagePart{Draws: []journal.Draw{{Bucket: "b", Counts: 3, Taken: 4}}, Slices: []journal.PaidSlice{{Rule: "pack", Kind: rating.KindCovered, Quantity: 4, Charged: 4, Bucket: "b"}}})
		w.charge(&journal.Entry{Kind: journal.KindCharge, Bucket: "b", Unit: "bytes", Amount: c.paid, Cut: 1})
		w.closeGroup()
		if got := w.a.v2.first; (got == "") != (c.want == "") || !strings.HasSuffix(got, c.want) {
			t.Errorf("%v: found %q, want %q", c.factor, got, c.want)
		}
	}
}
