package sim

import (
	"math/rand/v2"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Each record is priced again by its own version from what stands in it and in its cut's charges,
// slice by slice, whoever paid: allowances before and after money, promotions, people who run out
// of money in the midst of a tier or a minimum. Sessions are silent for up to 29 days.
func TestX4RecordsArePricedAgainWhoeverPaid(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		seed uint64
		edit func(i int, rng *rand.Rand, o *tariff.Offering)
	}{
		{"allowances at other prices", 0, func(_ int, rng *rand.Rand, o *tariff.Offering) { x4Rich(rng, o); x4Priced(rng, o) }},
		{"by period", 8, func(_ int, rng *rand.Rand, o *tariff.Offering) { x4Rich(rng, o); x4Priced(rng, o); x4Counted(rng, o) }},
		{"by volume tiers", 0, func(_ int, rng *rand.Rand, o *tariff.Offering) { x4Rich(rng, o); x4Volume(rng, o) }},
		{"promotions", 13, func(i int, rng *rand.Rand, o *tariff.Offering) {
			if i%2 == 0 {
				x4Rich(rng, o)
			}
			if x4Promoted(rng, o); i%3 == 0 {
				o.Promotions[0].Amount, o.Promotions[0].Percent = money.Amount(1+rng.Int64N(900_000)), 0
				o.Promotions = o.Promotions[:1]
			}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := seededX4Edge(t, c.seed, 24, 48, 3, c.edit)
			e.silent = true
			for n := range 200 {
				if n%20 == 19 {
					e.now += []int64{0, 0, 3540, 86_340, 29*86_400 - 60}[e.rng.IntN(5)]
				}
				e.round()
			}
			ledger, parts, records := e.ledger(), newX4Centre(t, e.bodies).parts, 0
			for i := range ledger {
				x := &ledger[i]
				if x.Kind != journal.KindUsage {
					continue
				}
				paid := x4PaidIn(ledger, i)
				if r, exact, err := parts[x.Usage.Offering].Record(x.Session.Start, x.Usage, paid); err != nil || !exact {
					t.Errorf("record %d of %s by %s, paid by %+v: %v\n%+v\n%+v", x.Usage.Number, x.Session, x.Usage.Offering, paid, err, x.Usage, r.Parts)
				}
				records++
			}
			if records < 300 {
				t.Errorf("%d records: there were to be more", records)
			}
		})
	}
}
