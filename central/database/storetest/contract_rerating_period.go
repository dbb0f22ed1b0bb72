package storetest

import (
	"fmt"
	"testing"

	"meridian/central/core/rerating"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// By hand. 10 MB a month are free; a megabyte costs 0.02 by version 1, 0.05 by version 2,
// which was wrong, and 0.03 by version 3. Three sessions use 5 MB by version 1, then 15 MB
// and 10 MB by version 2: 0.50 each. By version 3 they cost 0.30 each: 0.40 come back, 0.20
// with the last one when it alone is asked for, and the rest once all of them are.
func testReratingPeriod(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	version := func(price money.Amount) *replay.Version {
		o := Offering("monthly")
		o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Counted: tariff.ByPeriod, Free: tariff.Free{Units: 10 * mega}, Rates: []tariff.Rate{{Price: tariff.Price{Amount: price, Per: mega}}}}}
		return w.version(o)
	}
	v1, v2 := version(20_000), version(50_000)
	version(30_000)
	e := NewEdge("north")
	e.Add(Epoch())
	const november = start/1e6 - 20*86400
	by, at := v1, replay.State{}
	for i, x := range []struct {
		by        *replay.Version
		megabytes int64
		cost      int64
	}{{v1, 5, 0}, {v2, 15, 500_000}, {v2, 10, 500_000}} {
		if x.by != by {
			by, at.Tally = x.by, x.by.Plan.Continue(0, by.Plan, at.Tally)
		}
		record := inParts(1, by, []rating.Use{{Quantity: x.megabytes * mega, New: true}}, at)
		record.Session.ID = fmt.Sprint("s", i)
		u := record.Usage
		u.CumulativeIn, u.Parts[0].Period = u.InOctets, november
		r, _, err := by.Record(record.Session.Start, u, nil)
		w.must(err)
		if int64(r.Amount()) != x.cost {
			t.Fatalf("session %d costs %s", i, r.Amount())
		}
		u.Parts[0].Slices, at = r.Parts[0].Slices, r.Parts[0].After
		charge := Charge("u1", x.cost)
		charge.Session = record.Session
		if e.Add(record); x.cost > 0 {
			e.Add(charge)
		}
	}
	w.Ingest(e, e.All())
	w.clock.Store(start + 3600e6)
	request := rerating.Request{Offering: "monthly", Version: 2, Corrected: 3, From: start + 5_000_000, To: start + 3600e6, Undercharge: rerating.Owe}
	if got := w.page(request, "run-1"); got.Records != 1 || got.Refunded != 200_000 || len(got.Skipped) != 0 {
		t.Errorf("the last session: %+v", got)
	}
	request.From = 0
	if got := w.page(request, "run-2"); got.Records != 1 || got.Before != 1 || got.Refunded != 200_000 || got.Owed != 0 || len(got.Skipped) != 0 {
		t.Errorf("all of them: %+v", got)
	}
	if got := w.page(request, "run-3"); got.Before != 2 || got.Refunded != 0 {
		t.Errorf("again: %+v", got)
	}
	s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
	w.must(err)
	if s.Closing != 4_400_000 {
		t.Errorf("the statement closes at %s", s.Closing)
	}
	w.holds("V1", "V2", "V7")
}
