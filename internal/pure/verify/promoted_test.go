package verify

import (
	"strings"
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// By hand: a promotion of a tenth and 5 takes at most 16 of 100, a part of a micro-unit of before
// included; its budget loses as much as the record says.
func TestAPromotionTakesWhatItsVersionSays(t *testing.T) {
	o := &tariff.Offering{Promotions: []tariff.Promotion{{ID: "p", Percent: 100_000, Amount: 5, Budget: 99}}}
	for _, c := range []struct {
		promotion string
		took      money.Amount
		drawn     int64
		want      string
	}{
		{"p", 15, 15, ""},
		{"p", 16, 16, ""},
		{"p", 17, 17, "promotion p discounted 17 micro-units from 100: more than it allows"},
		{"p", -1, 0, "promotion p discounted -1 micro-units from 100: more than it allows"},
		{"p", 15, 14, "takes 15 of bucket promotion/o/p/budget by its version's terms, 14 are charged: off by -1"},
		{"q", 1, 0, "promotion q, which discounted 1 micro-units, is not in o@1"},
	} {
		k := offeringKey{"o", 1}
		w := &walk{a: &audit{prices: map[offeringKey]*price{k: {promotions: promotionsOf(o)}}}, region: &Region{Name: "north"}}
		p := &journal.UsagePart{Slices: []journal.PaidSlice{{Rule: c.promotion, Kind: rating.KindOff, Amount: -c.took}}}
		off, _ := p.Off()
		e := &journal.Entry{Usage: &journal.UsageRecord{Offering: "o", OfferingVersion: 1}}
		if sum := w.promoted(e, p, off, wideOf(100)); sum != wideOf(int64(c.took)) {
			t.Errorf("%+v: took %s", c, sum)
		}
		w.group = group{open: true, cut: 1}
		w.cover(w.a.prices[k], "o", p)
		if c.drawn > 0 {
			w.charge(&journal.Entry{Kind: journal.KindPromoted, Bucket: feed.BudgetBucket("o", "p"), Unit: "EUR", Amount: c.drawn, Cut: 1})
		}
		w.closeGroup()
		if got := w.a.v2.first; (got == "") != (c.want == "") || !strings.HasSuffix(got, c.want) {
			t.Errorf("%+v: found %q, want %q", c, got, c.want)
		}
	}
}
