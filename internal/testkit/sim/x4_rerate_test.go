package sim

import (
	"math/rand/v2"
	"strings"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// The same reports are rated by two regions: one by the prices that were wrong, one
// by those that are right. The centre, from the first one's ledger alone, tells for
// each session what the second one has charged. Subscribers who ran out of money are
// left out: at other prices allowances would have paid for other usage, and what they
// have paid for stays paid.
func TestCorrectedPricesComeToWhatTheEdgeWouldHaveCharged(t *testing.T) {
	t.Parallel()
	t.Run("by session", func(t *testing.T) { x4Wronged(t, func(*rand.Rand, *tariff.Offering) {}) })
	t.Run("by period", func(t *testing.T) { x4Wronged(t, x4Counted) })
	t.Run("by volume tiers", func(t *testing.T) { x4Wronged(t, x4Volume) })
}

// x4Volume has an offering price all usage of a session, or day, by the tier that it reaches.
func x4Volume(rng *rand.Rand, o *tariff.Offering) {
	x4Timeless(o)
	o.Usage, o.Allowances, o.Profile.SessionLimit = o.Usage[:1], nil, 1
	u := &o.Usage[0]
	scale := int64(60)
	if u.Unit == tariff.Bytes {
		scale = 1 << 20
	}
	if u.MinEvent, u.MaxEvent = 0, 0; rng.IntN(2) == 0 {
		u.Counted, u.Every = tariff.ByPeriod, &tariff.Period{Unit: tariff.Day, Count: 1}
	}
	u.Rates = []tariff.Rate{{Mode: tariff.Volume, Fee: money.Amount(rng.Int64N(9000)), Tiers: []tariff.Tier{
		{UpTo: (1 + rng.Int64N(20)) * scale, Price: tariff.Price{Amount: 20_000, Per: scale}}, {Price: tariff.Price{Amount: money.Amount(rng.Int64N(20_000)), Per: scale}}}}}
}

// x4Counted has all that an offering prices be counted by day or month.
func x4Counted(rng *rand.Rand, o *tariff.Offering) {
	o.Profile.SessionLimit = 1
	for i := range o.Usage {
		u := &o.Usage[i]
		if o.Aside(u.Name) {
			continue
		}
		if u.Counted = tariff.ByPeriod; rng.IntN(2) == 0 {
			u.Every = &tariff.Period{Unit: tariff.Day, Count: 1}
		}
		if rng.IntN(2) == 0 {
			u.Free.Units = rng.Int64N(1000) * u.Rates[0].Price.Per
		}
		if rng.IntN(2) == 0 {
			u.MaxPeriod = money.Amount(1+rng.Int64N(30)) * money.Micro
		}
		for k := range u.Rates { // which is a session's
			u.Rates[k].First = 0
		}
	}
}

func x4Wronged(t *testing.T, edit func(*rand.Rand, *tariff.Offering)) {
	side := func(wrong bool) (*x4Edge, []journal.Entry) {
		e := newX4Edge(t, 24, 240, func(_ int, rng *rand.Rand, o *tariff.Offering) {
			x4Rich(rng, o)
			x4Priced(rng, o)
			if edit(rng, o); !wrong {
				x4Reprice(o)
			}
		})
		for range 400 {
			e.round()
		}
		return e, e.ledger()
	}
	edge, ledger := side(true)
	other, truth := side(false)
	wrong, right := newX4Centre(t, edge.bodies).parts, newX4Centre(t, other.bodies).parts
	changes, got, want := map[string]*replay.Change{}, map[journal.SessionKey]money.Amount{}, map[journal.SessionKey]money.Amount{}
	records, differ := 0, 0
	for i := range ledger {
		e := &ledger[i]
		if e.Kind != journal.KindUsage || len(e.Usage.Parts) == 0 || strings.HasSuffix(e.Account, "0") {
			continue
		}
		id := e.Usage.Offering
		if changes[id] == nil {
			var err error
			if changes[id], err = replay.NewChange(wrong[id], right[id]); err != nil {
				t.Fatal(err)
			}
		}
		more, _, err := changes[id].Record(e, x4PaidIn(ledger, i), false)
		if err != nil {
			t.Fatalf("record %d of %s: %v", e.Usage.Number, e.Session, err)
		}
		got[e.Session] += sumOf(e.Usage) + more
		if records++; more != 0 {
			differ++
		}
	}
	for i := range truth {
		if e := &truth[i]; e.Kind == journal.KindUsage {
			want[e.Session] += sumOf(e.Usage)
		}
	}
	off := 0
	for key, sum := range got {
		if sum != want[key] {
			off++
			t.Errorf("session %s comes to %s, the edge would have charged %s", key, sum, want[key])
		}
	}
	if records < 1000 || differ < records/2 {
		t.Errorf("%d records, %d of them at another price: there were to be more", records, differ)
	}
	t.Logf("%d sessions, %d records, %d at another price, %d differ", len(got), records, differ, off)
}

// x4PaidIn is what the charges of the cut say whose record is the i-th entry.
func x4PaidIn(ledger []journal.Entry, i int) (paid []replay.Paid) {
	for k := i + 1; k < len(ledger) && ledger[k].Session == ledger[i].Session && ledger[k].Cut == ledger[i].Cut; k++ {
		if e := &ledger[k]; e.Kind == journal.KindCharge {
			paid = append(paid, replay.Paid{Bucket: e.Bucket, Unit: e.Unit, Amount: e.Amount})
		}
	}
	return paid
}

func sumOf(u *journal.UsageRecord) (sum money.Amount) {
	for i := range u.Parts {
		for _, x := range u.Parts[i].Slices {
			sum += x.Amount
		}
	}
	return sum
}

// x4Reprice changes what an offering's usage costs, and nothing else.
func x4Reprice(o *tariff.Offering) {
	for i := range o.Usage {
		u := &o.Usage[i]
		u.MinEvent /= 2
		u.MaxEvent *= 3
		u.MaxPeriod *= 2
		u.Free.Units /= 2
		for k := range u.Rates {
			r := &u.Rates[k]
			if r.Fee *= 2; len(r.Tiers) == 0 {
				r.Price.Amount = r.Price.Amount*3/2 + 17
			}
			for n := range r.Tiers {
				r.Tiers[n].Price.Amount = r.Tiers[n].Price.Amount/2 + 5
				r.Tiers[n].Flat *= 2
			}
		}
	}
}
