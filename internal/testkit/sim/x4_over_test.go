package sim

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"

	"meridian/central/core/rerating"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// Sessions run over a new version whose prices are wrong in one region and right in
// another. The centre, from the first one's ledger alone, tells for each session what the
// second one has charged after the version came: with steps that the old version had
// begun, maxima that count what it charged, minima, tiers and fees.
func TestCorrectedPricesOfSessionsThatRanOverAVersion(t *testing.T) {
	t.Parallel()
	t.Run("by session", func(t *testing.T) { x4OverAVersion(t, func(*rand.Rand, *tariff.Offering) {}) })
	t.Run("by period", func(t *testing.T) { x4OverAVersion(t, x4Counted) })
}

func x4OverAVersion(t *testing.T, edit func(*rand.Rand, *tariff.Offering)) {
	const before, after = 80, 160
	side := func(wrong bool) (*x4Edge, []journal.Entry) {
		e := newX4Edge(t, 24, 240, func(i int, rng *rand.Rand, o *tariff.Offering) {
			if i%2 == 0 {
				x4Rich(rng, o)
				x4Priced(rng, o)
			}
			edit(rng, o)
		})
		for range before {
			e.round()
		}
		for _, body := range e.bodies {
			o := &tariff.Offering{}
			if err := json.Unmarshal(body, o); err != nil {
				t.Fatal(err)
			}
			if o.Version = 2; wrong {
				x4Reprice(o)
			} else {
				x4Bound(o)
			}
			e.bodies = append(e.bodies, e.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o))
		}
		for range after {
			e.round()
		}
		return e, e.ledger()
	}
	edge, ledger := side(true)
	other, truth := side(false)
	half := len(edge.bodies) / 2
	first, wrong, right := newX4Centre(t, edge.bodies[:half]), newX4Centre(t, edge.bodies[half:]), newX4Centre(t, other.bodies[half:])
	sum := func(u *journal.UsageRecord) money.Amount {
		n := sumOf(u)
		for _, x := range u.Slices {
			n += x.Amount
		}
		return n
	}
	changes := map[string]*replay.Change{}
	got, want, over := map[journal.SessionKey]money.Amount{}, map[journal.SessionKey]money.Amount{}, map[journal.SessionKey]bool{}
	for i := range ledger {
		e := &ledger[i]
		if e.Kind != journal.KindUsage || strings.HasSuffix(e.Account, "0") {
			continue
		}
		u := e.Usage
		if changes[u.Offering] == nil {
			var err error
			if changes[u.Offering], err = replay.NewChange(wrong.parts[u.Offering], right.parts[u.Offering]); err != nil {
				t.Fatal(err)
			}
		}
		c, paid := changes[u.Offering], x4PaidIn(ledger, i)
		if u.OfferingVersion == 1 {
			over[e.Session] = true
			if err := c.Over(first.parts[u.Offering], e, paid); err != nil {
				t.Fatal(err)
			}
			continue
		}
		cost, err := x4Corrected(c, right.versions[u.Offering], e, paid)
		if err != nil {
			t.Fatalf("record %d of %s by %s: %v", u.Number, e.Session, u.Offering, err)
		}
		got[e.Session] += cost
	}
	for i := range truth {
		if e := &truth[i]; e.Kind == journal.KindUsage && e.Usage.OfferingVersion == 2 {
			want[e.Session] += sum(e.Usage)
		}
	}
	ran, off := 0, 0
	for key, n := range got {
		if over[key] {
			ran++
		}
		if n != want[key] {
			if off++; off < 10 {
				t.Errorf("session %s (over a version: %t) comes to %s, the edge would have charged %s", key, over[key], n, want[key])
			}
		}
	}
	if ran < 100 || len(got) < 500 {
		t.Errorf("%d sessions, %d of them over a version: there were to be more", len(got), ran)
	}
	t.Logf("%d sessions, %d of them over a version, %d differ", len(got), ran, off)
}

// x4Corrected is what a record comes to by the corrected version.
func x4Corrected(c *replay.Change, right *rerating.Version, e *journal.Entry, paid []replay.Paid) (money.Amount, error) {
	u := e.Usage
	if len(u.Parts) > 0 {
		more, _, err := c.Record(e, paid, false)
		return sumOf(u) + more, err
	}
	if cost, known, err := c.Plain(e.Session, u); known || err != nil {
		return cost, err
	}
	p, err := right.Price(e.Session.Start, u)
	return p.Amount, err
}

// x4Bound changes what usage costs in another way than x4Reprice, with steps and a
// maximum.
func x4Bound(o *tariff.Offering) {
	for i := range o.Usage {
		u := &o.Usage[i]
		if o.Aside(u.Name) {
			continue
		}
		u.MaxEvent = 2_000_000 + u.MinEvent
		for k := range u.Rates {
			r := &u.Rates[k]
			r.Next = r.Next*2 + 7
			if len(r.Tiers) == 0 {
				r.Price.Amount = r.Price.Amount*2 + 3
			}
			for n := range r.Tiers {
				r.Tiers[n].Price.Amount = r.Tiers[n].Price.Amount*2 + 3
			}
		}
	}
}
