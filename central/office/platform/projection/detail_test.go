package projection

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
)

func TestAKeptPacksPriceHasItsSellersTax(t *testing.T) {
	termsOf := func(component, tax string) *terms {
		return &terms{zone: time.UTC, currency: "EUR", tax: map[string]string{component: tax}}
	}
	record := &journal.Entry{Kind: journal.KindUsage, Usage: &journal.UsageRecord{Offering: "next", Parts: []journal.UsagePart{
		{Component: "data", Uses: []rating.Use{{Quantity: 10}}, Slices: []journal.PaidSlice{{Amount: 2_000_000}}},
		{Component: "packs@1/pack price", Uses: []rating.Use{{Quantity: 8}}, Slices: []journal.PaidSlice{{Amount: 800_000}}},
	}}}
	b, own := newBatch(), termsOf("data", "standard")
	b.sellers[versionID{"packs", 1}] = termsOf("pack price", "reduced")
	b.add(&ledgerRow{}, record, record, own)
	b.add(&ledgerRow{}, &journal.Entry{Kind: journal.KindCharge, Unit: "EUR", Amount: 2_800_000}, record, own)
	var got []string
	for key, amount := range b.charges {
		got = append(got, fmt.Sprintf("%s, %s: %s %s", key.Offering, key.Component, amount, b.details[key].taxCode))
	}
	slices.Sort(got)
	if want := []string{"next, data: 2.00 standard", "packs, pack price: 0.80 reduced"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
