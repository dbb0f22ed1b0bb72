package storetest

import (
	"context"
	"fmt"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/rerating"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// By hand. An allowance of 600 s takes whole minutes by version 1, seconds by version 2,
// half minutes by version 3. In its first period a call of 65 s took 120: the 55 of it
// are lost, for the period has ended. In the second a call of 65 s in two records took
// 120 with its first, at 50 s 60 and then, at 65, another 60; 55 come back, when it has
// ended, and 30 more seconds of a call that has taken 60 and goes on wait. By version 3
// the first calls would have got 30 each: 25 each were given or lost too many.
func testReratingUnits(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	version := func(step int64) *replay.Version {
		o := Offering("minutes")
		o.Usage = []tariff.Usage{{Name: "calls", Unit: tariff.Seconds, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 60_000, Per: 60}}}}}
		o.Allowances = []tariff.Allowance{{Name: "pack", Unit: tariff.Seconds, Amount: 600, Step: step, Every: &tariff.Period{Unit: tariff.Month, Count: 1}}}
		return w.version(o)
	}
	v1 := version(60)
	version(1)
	version(30)
	const bucket = "north/1/2"
	e := NewEdge("north")
	given := func(period int, amount int64) journal.Entry {
		return journal.Entry{Kind: journal.KindGiven, Account: "a-u1", Subscription: "s-u1", Bucket: bucket, Unit: "seconds", Amount: amount, Detail: "pack", Ref: fmt.Sprintf("s-u1/%d", period)}
	}
	call := func(id string, number uint32, before, seconds, charged, held int64, cause uint32) {
		record, charge := Usage("u1", 0), Charge("u1", charged)
		record.Session.ID, record.Cut = id, number
		charge.Session, charge.Cut, charge.Bucket, charge.Unit = record.Session, number, bucket, "seconds"
		u := record.Usage
		u.Number, u.Seconds, u.CumulativeSeconds, u.Offering, u.OfferingVersion, u.TariffHash, u.TerminateCause = number, seconds, before+seconds, v1.ID, v1.Version, v1.Hash(), cause
		p := journal.UsagePart{Component: "calls", Start: record.Session.Start, Uses: []rating.Use{{Quantity: seconds}}}
		if before > 0 {
			p.Before.State.Quantity, p.Before.Covered, p.Before.Started = before, before+held, true
			p.Slices = append(p.Slices, journal.PaidSlice{Rule: rating.Rule(v1.Offering, &v1.Usage[0]), Kind: rating.KindCovered, Quantity: held})
		}
		if n := seconds - held; n > 0 {
			p.Slices = append(p.Slices, journal.PaidSlice{Rule: "pack", Kind: rating.KindCovered, Quantity: n, Charged: charged, Bucket: bucket})
		}
		u.Parts = []journal.UsagePart{p}
		if _, exact, err := v1.Record(record.Session.Start, u, []replay.Paid{{Bucket: bucket, Unit: "seconds", Amount: charged}}); err != nil || !exact {
			t.Fatalf("record %d of %s by hand is none: %v", number, id, err)
		}
		e.Add(record, charge)
	}
	e.Add(Epoch(), given(1, 600))
	call("a", 1, 0, 65, 120, 0, 1)
	e.Add(journal.Entry{Kind: journal.KindExpired, Account: "a-u1", Subscription: "s-u1", Bucket: bucket, Unit: "seconds", Amount: 480, Detail: "pack", Ref: "s-u1/2"}, given(2, 600))
	call("b", 1, 0, 50, 60, 0, 0)
	call("b", 2, 50, 15, 60, 10, 1)
	call("c", 1, 0, 30, 60, 0, 0)
	w.Ingest(e, e.All())
	w.clock.Store(start + 3600e6)

	page := func(corrected uint32, run string) rerating.Report {
		return w.page(rerating.Request{Offering: "minutes", Version: 1, Corrected: corrected, To: start + 3600e6, Undercharge: rerating.Owe}, run)
	}
	for _, run := range []string{"", "run-1"} {
		got := page(2, run)
		if got.Records != 4 || got.Refunded != 0 || got.Owed != 0 || got.UnitsBack["seconds"] != 55 || got.UnitsLost["seconds"] != 55 || len(got.UnitsShort) != 0 || len(got.Skipped) != 0 ||
			len(got.Lines) != 1 || len(got.Lines[0].Units) != 2 || got.Lines[0].Units[0].Lost == "" || got.Lines[0].Units[1] != (rerating.Back{Bucket: bucket, Unit: "seconds", Counts: 55, Period: 2}) {
			t.Errorf("run %q by version 2: %+v", run, got)
		}
	}
	if got := page(2, "run-2"); got.Before != 4 || len(got.UnitsBack)+len(got.UnitsLost)+len(got.UnitsShort) != 0 {
		t.Errorf("again: %+v", got)
	}
	if got := page(3, "run-3"); got.Records != 4 || len(got.UnitsBack)+len(got.UnitsLost) != 0 || got.UnitsShort["seconds"] != 50 {
		t.Errorf("by version 3: %+v", got)
	}
	var list []rerating.Correction
	w.must(w.Backend.View(w.Ctx, "test", func(ctx context.Context, tx store.Tx) (err error) {
		list, err = w.Backend.Rerating(tx).Of(ctx, "a-u1", 0, 1<<62, 10)
		return err
	}))
	if len(list) != 8 || len(list[2].Units) != 1 || list[2].Units[0] != (rerating.Back{Bucket: bucket, Unit: "seconds", Counts: 55, Period: 2}) || len(list[0].Units) != 1 || list[0].Units[0].Lost == "" {
		t.Errorf("corrections %+v", list)
	}
	w.holds("V1", "V2", "V7")
	w.Drain()
	told := feed.Lease{}
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 1000)
	w.must(err)
	for _, r := range rows {
		if r.Kind == feed.KindLease && r.ID == bucket {
			entity, err := r.Decode()
			w.must(err)
			told = *entity.(*feed.Lease)
		}
	}
	if told.Granted != 55 || told.Period != 2 {
		t.Errorf("the region is told %+v", told)
	}
}
