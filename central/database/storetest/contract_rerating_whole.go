package storetest

import (
	"testing"

	"meridian/central/core/rerating"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// By hand. A megabyte costs 0.10, and all of them 0.05 beyond 10 of a session, or of a
// month; by version 2 it is 0.08 and 0.04. Of 8 MB and 4 MB the first cost 0.80, and 0.20 of
// it came back with the others: 0.60, where 0.48 is right. 0.12 come back, once, when
// the session or the month is over.
func testReratingWhole(t *testing.T, open Opener) {
	const november, days = start/1e6 - 20*86400, 24 * 3600e6
	for _, counted := range []tariff.Counting{tariff.BySession, tariff.ByPeriod} {
		w := NewWorld(t, open)
		w.Subscriber("u1", "north")
		w.Deposit("u1", "k", 5*money.Micro)
		version := func(dear, cheap money.Amount) *replay.Version {
			o := Offering("volume")
			o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Counted: counted, Rates: []tariff.Rate{{Mode: tariff.Volume,
				Tiers: []tariff.Tier{{UpTo: 10 * mega, Price: tariff.Price{Amount: dear, Per: mega}}, {Price: tariff.Price{Amount: cheap, Per: mega}}}}}}}
			return w.version(o)
		}
		v1 := version(100_000, 50_000)
		version(80_000, 40_000)
		e, at := NewEdge("north"), replay.State{}
		e.Add(Epoch())
		for i, megabytes := range []int64{8, 4} {
			record := inParts(uint32(i+1), v1, []rating.Use{{Quantity: megabytes * mega, New: counted == tariff.ByPeriod && i == 0}}, at)
			u := record.Usage
			if i == 1 {
				u.TerminateCause = 1
			}
			if counted == tariff.ByPeriod {
				u.Parts[0].Period = november
			}
			r, _, err := v1.Record(record.Session.Start, u, nil)
			w.must(err)
			u.Parts[0].Slices, at = r.Parts[0].Slices, r.Parts[0].After
			moved := Charge("u1", int64(r.Amount()))
			if moved.Cut = uint32(i + 1); moved.Amount < 0 {
				moved.Kind, moved.Amount = journal.KindRefund, -moved.Amount
			}
			e.Add(record, moved)
		}
		w.Ingest(e, e.All())
		request := rerating.Request{Offering: "volume", Version: 1, Corrected: 2, To: start + 3600e6, Undercharge: rerating.Owe}
		w.clock.Store(start + 3600e6)
		if counted == tariff.ByPeriod {
			if got := w.page(request, "run-0"); got.Records != 0 || len(got.Skipped) != 1 {
				t.Errorf("before the month is over: %+v", got)
			}
			w.clock.Store(start + 12*days)
			request.To = start + 12*days
		}
		if got := w.page(request, "run-1"); got.Records != 2 || got.Over != 1 || got.Refunded != 120_000 || got.Owed != 0 || len(got.Skipped) != 0 {
			t.Errorf("%s: %+v", counted, got)
		}
		if got := w.page(request, "run-2"); got.Before != 2 || got.Refunded != 0 {
			t.Errorf("%s, again: %+v", counted, got)
		}
		s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
		w.must(err)
		if s.Closing != 5*money.Micro-480_000 {
			t.Errorf("%s: the statement closes at %s", counted, s.Closing)
		}
		w.holds("V1", "V2", "V7")
	}
}
