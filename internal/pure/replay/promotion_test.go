package replay

import (
	"errors"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// By hand: 100 MB cost 1.00, of which a promotion takes a fifth, and 0.10 once: 0.70, and 0.80
// for the next 100 MB. The corrected version has half the price: 0.50 less 0.20 is 0.30, and
// 0.40: 0.40 less for each record. By one that has no such promotion records alone
// do not say what they come to.
func TestACorrectionKnowsWhatPromotionsPaid(t *testing.T) {
	offering := func(price money.Amount, promotions ...tariff.Promotion) *Version {
		return version(t, func(o *tariff.Offering) {
			o.Allowances, o.Windows, o.Promotions = nil, nil, promotions
			o.Usage[0].Rates = []tariff.Rate{{Price: tariff.Price{Amount: price, Per: 100 * mb}}}
		})
	}
	off := tariff.Promotion{ID: "off", Name: "Off", Kind: tariff.Discount, Percent: 200_000, Amount: 100_000}
	old := offering(money.Micro, off)
	change, err := NewChange(old, offering(money.Micro/2, off))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := NewChange(old, offering(money.Micro/2)); !errors.Is(err, ErrRecord) {
		t.Errorf("by a version without the promotion: %v", err)
	}
	at := State{}
	for i, took := range []money.Amount{300_000, 200_000} {
		p := journal.UsagePart{Component: "data", Before: at.Tally, Uses: []rating.Use{{Quantity: 100 * mb}},
			Slices: []journal.PaidSlice{{Rule: "off", Kind: rating.KindOff, Charged: 200_000, Amount: -took}, {Rule: "home@1/data", Quantity: 100 * mb, Charged: 100 * mb, Amount: money.Micro}}}
		for _, d := range at.Draws {
			p.Draws = append(p.Draws, journal.Draw(d))
		}
		e := &journal.Entry{Session: journal.SessionKey{NAS: "n", ID: "x"}, Usage: &journal.UsageRecord{Number: uint32(i + 1), Parts: []journal.UsagePart{p}}}
		paid := []Paid{{"a/cash", "EUR", int64(money.Micro - took)}}
		r, exact, err := old.Record(0, e.Usage, paid)
		if err != nil || !exact || r.Amount() != money.Micro-took {
			t.Fatalf("record %d: %v, exact %t, %s: %+v", i+1, err, exact, r.Amount(), r.Parts)
		}
		at = r.Parts[0].After
		if more, _, err := change.Record(e, paid, i == 1); err != nil || more != -400_000 {
			t.Errorf("record %d costs %s more, %v; want -0.40", i+1, more, err)
		}
		p.Slices[0].Amount--
		if _, exact, _ := old.Record(0, e.Usage, paid); exact {
			t.Errorf("record %d is exact where the promotion takes more than it may", i+1)
		}
	}
}
