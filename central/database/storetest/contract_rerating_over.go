package storetest

import (
	"context"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/rerating"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// By hand. A megabyte costs 0.012 by version 1, 0.02 by version 2, which was wrong, and
// 0.01, a session at most 1.50, by version 3. A session uses 100 MB by version 1 (1.20),
// then 40 MB and 30 MB by version 2 (0.80, 0.60). By version 3 the 40 MB cost the 0.30 that
// lack to 1.50, and the 30 MB nothing: 1.10 come back. The record of version 1 stands
// before the period that is asked for.
func testReratingOver(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	version := func(price, most money.Amount) *tariff.Offering {
		o := Offering("data")
		o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, MaxEvent: most, Rates: []tariff.Rate{{Price: tariff.Price{Amount: price, Per: mega}}}}}
		list, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
		w.must(err)
		return &list[0]
	}
	v1, v2 := version(12_000, 0), version(20_000, 0)
	version(10_000, 1_500_000)
	e := NewEdge("north")
	e.Add(Epoch())
	used, charged := uint64(0), money.Amount(0)
	for i, x := range []struct {
		by        *tariff.Offering
		megabytes uint64
		cost      money.Amount
	}{{v1, 100, 1_200_000}, {v2, 40, 800_000}, {v2, 30, 600_000}} {
		record, charge := Usage("u1", x.megabytes*mega), Charge("u1", int64(x.cost))
		number := uint32(i + 1)
		record.Cut, charge.Cut = number, number
		u := record.Usage
		u.Number, u.Offering, u.OfferingVersion, u.TariffHash = number, x.by.ID, x.by.Version, x.by.Hash()
		u.Before = rating.State{Quantity: int64(used), Charged: charged}
		used, charged = used+x.megabytes*mega, charged+x.cost
		u.CumulativeIn = used
		u.Slices = []rating.Slice{{Rule: rating.Rule(x.by, &x.by.Usage[0]), Quantity: int64(x.megabytes * mega), Amount: x.cost}}
		e.Add(record, charge)
	}
	w.Ingest(e, e.All())
	w.clock.Store(start + 3600e6)
	request := rerating.Request{Offering: "data", Version: 2, Corrected: 3, From: start + 4_000_000, To: start + 3600e6, Undercharge: rerating.Owe}
	if got := w.page(request, "run-1"); got.Records != 2 || got.Over != 2 || got.Refunded != 1_100_000 || got.Owed != 0 || len(got.Skipped) != 0 {
		t.Errorf("by version 3: %+v", got)
	}
	if got := w.page(request, "run-2"); got.Before != 2 || got.Refunded != 0 {
		t.Errorf("again: %+v", got)
	}
	s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
	w.must(err)
	if s.Closing != 3_500_000 {
		t.Errorf("the statement closes at %s", s.Closing)
	}
	w.holds("V1", "V2", "V7")
}

// By hand. A minute to a mobile costs 0.13 by version 1 and 0.10 by version 2. Of a call of
// 180 s the region has charged 120 s (0.26), a report that came too late has the rest: 0.06
// come back, and the last minute costs 0.10. A late report of a call of which the ledger
// has nothing is left out by name.
func testReratingLateCall(t *testing.T, open Opener) {
	t.Run("main service", func(t *testing.T) { reratingLateCall(t, open, "voice") })
	t.Run("beside the internet", func(t *testing.T) { reratingLateCall(t, open, "internet", "voice") })
}

// The package's main service has a price of time too, which no call has.
func reratingLateCall(t *testing.T, open Opener, services ...string) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	version := func(mobile money.Amount) *replay.Version {
		o := Offering("voice")
		o.Service, o.Services = services[0], services[1:]
		o.Usage = []tariff.Usage{{Name: "calls", Service: "voice", Unit: tariff.Seconds, Destinations: []tariff.Destination{{Zone: "home", Prefixes: []string{"+49"}}, {Zone: "mobile", Prefixes: []string{"+4915"}}},
			Rates: []tariff.Rate{{Zone: "home", Price: tariff.Price{Amount: 60_000, Per: 60}}, {Zone: "mobile", Price: tariff.Price{Amount: mobile, Per: 60}}}}}
		if len(services) > 1 {
			o.Usage = append(o.Usage, tariff.Usage{Name: "online", Unit: tariff.Seconds, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 7, Per: 1}}}})
		}
		return w.version(o)
	}
	v1 := version(130_000)
	version(100_000)
	record, charge := Usage("u1", 0), Charge("u1", 260_000)
	u := record.Usage
	u.Seconds, u.CumulativeSeconds, u.Offering, u.OfferingVersion, u.TariffHash, u.CalledStation, u.Service = 120, 120, v1.ID, v1.Version, v1.Hash(), "+491520", "voice"
	u.Parts = []journal.UsagePart{{Component: "calls", Zone: "mobile", Start: record.Session.Start, Uses: []rating.Use{{Quantity: 120}}}}
	r, _, err := v1.Record(record.Session.Start, u, nil)
	w.must(err)
	u.Parts[0].Slices = r.Parts[0].Slices
	late := func(id string) journal.Entry {
		q := Usage("u1", 0)
		q.Kind, q.Cut, q.Session.ID = journal.KindQuarantine, 0, id
		q.Usage = &journal.UsageRecord{Seconds: 180, CumulativeSeconds: 180}
		return q
	}
	e := NewEdge("north")
	e.Add(Epoch(), record, charge, late(record.Session.ID), late("unknown"))
	w.Ingest(e, e.All())
	w.clock.Store(start + 3600e6)
	got := w.page(rerating.Request{Offering: "voice", Version: 1, Corrected: 2, To: start + 3600e6, Undercharge: rerating.Owe, Late: true}, "run-1")
	if got.Records != 2 || got.Refunded != 60_000 || got.Owed != 100_000 || got.Skipped["the ledger has no rated usage of its session"] != 1 || len(got.Skipped) != 1 {
		t.Errorf("late usage of a call: %+v", got)
	}
}

// version publishes an offering.
func (w *World) version(o tariff.Offering) *replay.Version {
	w.T.Helper()
	list, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
	w.must(err)
	v, err := replay.NewVersion(&list[0])
	w.must(err)
	return v
}

// page is a page of a run, a dry one if it has no name.
func (w *World) page(request rerating.Request, run string) (out rerating.Report) {
	w.T.Helper()
	w.must(w.Backend.Do(w.Ctx, "rerate", func(ctx context.Context, tx store.Tx) (err error) {
		out, err = w.Rerating.PageTx(ctx, tx, request, run, "", run == "")
		return err
	}))
	return out
}
