package sim

import (
	"math/rand/v2"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// The same reports are rated by two regions: in one allowances take twice the steps and
// by twice the factor, in the other as they should. They never end, and pay at any time
// of the day. The centre, from the first one's ledger alone, tells for each session what
// the allowances have taken too much: what is left is what the second one's took.
func TestCorrectedAllowancesTakeWhatTheEdgeWouldHaveTaken(t *testing.T) {
	side := func(wrong int64) (*x4Edge, []journal.Entry) {
		e := newX4Edge(t, 24, 240, func(_ int, rng *rand.Rand, o *tariff.Offering) {
			x4Rich(rng, o)
			for i := range o.Allowances {
				a := &o.Allowances[i]
				if a.Filter.Windows, a.Rollover = nil, nil; a.Unit == tariff.Money {
					continue
				}
				a.Amount, a.Step = 1<<50, max(a.Step, 1)*wrong
				if a.Shared != nil {
					a.Shared.PerChild = 0
				}
				if a.Factor != (tariff.Ratio{}) {
					a.Factor.Num *= wrong
				}
			}
		})
		for range 120 {
			e.round()
		}
		return e, e.ledger()
	}
	edge, ledger := side(2)
	other, truth := side(1)
	wrong, right := newX4Centre(t, edge.bodies).parts, newX4Centre(t, other.bodies).parts
	type part struct {
		session journal.SessionKey
		unit    journal.Unit
	}
	money := map[journal.SessionKey]bool{} // an allowance that could not pay at some time: what it paid for stays paid by it
	newest := map[journal.SessionKey]uint32{}
	took, want, all := map[part]int64{}, map[part]int64{}, int64(0)
	for i := range ledger {
		switch e := &ledger[i]; {
		case e.Kind == journal.KindUsage:
			newest[e.Session] = e.Usage.Number
		case e.Kind == journal.KindCharge && !e.Unit.IsMoney():
			took[part{e.Session, e.Unit}] += e.Amount
			all += e.Amount
		case e.Kind == journal.KindCharge || e.Kind == journal.KindOverrun:
			money[e.Session] = true
		}
	}
	for i := range truth {
		if e := &truth[i]; e.Kind == journal.KindCharge && !e.Unit.IsMoney() {
			want[part{e.Session, e.Unit}] += e.Amount
		}
	}
	changes, back := map[string]*replay.Change{}, int64(0)
	for i := range ledger {
		e := &ledger[i]
		if e.Kind != journal.KindUsage || len(e.Usage.Parts) == 0 {
			continue
		}
		id := e.Usage.Offering
		if changes[id] == nil {
			var err error
			if changes[id], err = replay.NewChange(wrong[id], right[id]); err != nil {
				t.Fatal(err)
			}
		}
		last := e.Usage.Number == newest[e.Session]
		_, units, err := changes[id].Record(e, x4PaidIn(ledger, i), last)
		if err != nil {
			t.Fatalf("record %d of %s: %v", e.Usage.Number, e.Session, err)
		}
		for _, u := range units {
			if last {
				took[part{e.Session, u.Unit}] -= u.Amount
				back += u.Amount
			}
		}
	}
	compared := 0
	for k, n := range took {
		if money[k.session] {
			continue
		}
		if compared++; n != want[k] {
			t.Errorf("session %s: allowances took %d %s after the correction, the edge would have taken %d", k.session, n, k.unit, want[k])
		}
	}
	if compared < 100 || back < all/10 {
		t.Errorf("%d parts of sessions, %d of %d counts back: there were to be more", compared, back, all)
	}
}
