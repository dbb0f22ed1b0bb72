package why

import (
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// By hand: 2 GB at 2.50 are 5.00, of which a promotion pays 0.50; the charge of 4.50 says so in
// each language, and so does the record.
func TestWhatPromotionsPaidOfUsageIsTold(t *testing.T) {
	o := *homeVersion(t).Offering
	o.Promotions = []tariff.Promotion{{ID: "spring", Name: "Spring", Kind: tariff.Discount, Amount: 500_000, Applies: []string{"data"}}}
	v, err := replay.NewVersion(&o)
	if err != nil {
		t.Fatal(err)
	}
	record := &journal.Entry{Region: "north", Epoch: 1, Seq: 5, Kind: journal.KindUsage, Account: "a", Session: journal.SessionKey{NAS: "nas", ID: "x", Start: 5}, Cut: 1,
		Usage: &journal.UsageRecord{Number: 1, Service: "internet", Offering: "home", OfferingVersion: 2, TariffHash: v.Hash(), OutOctets: 2e9, Parts: []journal.UsagePart{{Component: "data", Uses: []rating.Use{{Quantity: 2e9}},
			Slices: []journal.PaidSlice{{Rule: "spring", Kind: rating.KindOff, Amount: -500_000}, {Rule: "home@2/data", Quantity: 2e9, Charged: 2e9, Amount: 5_000_000}}}}}}
	charge := &journal.Entry{Region: "north", Epoch: 1, Seq: 6, Kind: journal.KindCharge, Account: "a", Bucket: "a/cash", Unit: "EUR", Amount: 4_500_000, Session: record.Session, Cut: 1}
	for l, said := range map[Language]string{English: "Spring takes 0.50 EUR off data", Russian: "скидка «Spring» 0.50 EUR", Arabic: "خصم «Spring» بقيمة 0.50 EUR"} {
		for _, e := range []*journal.Entry{record, charge} {
			a := Explain(l, &Question{Entry: e, Beside: []*journal.Entry{record, charge}, Versions: []*replay.Version{v}})
			if !a.Explained || a.Recomputed != "4.50" || !strings.Contains(a.Sentence, said) {
				t.Errorf("%s %s: explained %t %s, recomputed %s: %q", l, e.Kind, a.Explained, a.Reason, a.Recomputed, a.Sentence)
			}
		}
	}
}
