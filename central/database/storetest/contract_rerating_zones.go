package storetest

import (
	"context"
	"fmt"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/catalog"
	"meridian/central/core/rerating"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// By hand. A minute costs 0.06 home and 0.13 to a mobile. The first table has all of
// +4915 with the mobiles; the second has +49152 at home and +4916 with the mobiles. Of
// calls of 120 s, the one to +491520 cost 0.26 and costs 0.12: 0.14 come back. The one
// to +491600 cost 0.12 and costs 0.26: 0.14 are owed. +49301 stays at home. A third
// version by the same table as the first changes all of it back.
func testReratingZones(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	home, mobile := []string{"+49"}, []string{"+4915"}
	publish := func(home, mobile []string) *tariff.Offering {
		table, err := store.Run(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) (catalog.Table, error) {
			return w.Catalog.PublishTableTx(ctx, tx, "world", []tariff.Destination{{Zone: "home", Prefixes: home}, {Zone: "mobile", Prefixes: mobile}})
		})
		w.must(err)
		o := Offering("voice")
		price := func(zone string, n money.Amount) tariff.Rate {
			return tariff.Rate{Zone: zone, Price: tariff.Price{Amount: n, Per: 60}}
		}
		o.Usage = []tariff.Usage{{Name: "calls", Unit: tariff.Seconds, Table: "world", Rates: []tariff.Rate{price("home", 60_000), price("mobile", 130_000)}}}
		list, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
		w.must(err)
		if list[0].Usage[0].TableHash != table.Table.Content() {
			t.Errorf("version %d names another table", list[0].Version)
		}
		return &list[0]
	}
	v1, err := replay.NewVersion(publish(home, mobile))
	w.must(err)
	publish([]string{"+49", "+49152"}, []string{"+4915", "+4916"})
	publish(home, mobile)
	e := NewEdge("north")
	e.Add(Epoch())
	for i, call := range []struct {
		number, zone string
		cost         money.Amount
	}{{"+491520", "mobile", 260_000}, {"+491600", "home", 120_000}, {"+49301", "home", 120_000}} {
		record, charge := Usage("u1", 0), Charge("u1", int64(call.cost))
		record.Session.ID = fmt.Sprint("call-", i)
		charge.Session = record.Session
		u := record.Usage
		u.Seconds, u.CumulativeSeconds, u.Offering, u.OfferingVersion, u.TariffHash, u.CalledStation = 120, 120, v1.ID, v1.Version, v1.Hash(), call.number
		u.Parts = []journal.UsagePart{{Component: "calls", Zone: call.zone, Start: record.Session.Start, Uses: []rating.Use{{Quantity: 120}}}}
		r, _, err := v1.Record(record.Session.Start, u, nil)
		w.must(err)
		if u.Parts[0].Slices = r.Parts[0].Slices; r.Amount() != call.cost {
			t.Fatalf("120 s to %s cost %s", call.number, r.Amount())
		}
		e.Add(record, charge)
	}
	w.Ingest(e, e.All())
	w.clock.Store(start + 3600e6)

	page := func(corrected uint32, run string) rerating.Report {
		return w.page(rerating.Request{Offering: "voice", Version: 1, Corrected: corrected, To: start + 3600e6, Undercharge: rerating.Owe}, run)
	}
	closes := func(what string, cash, debt money.Amount) {
		t.Helper()
		s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
		w.must(err)
		if s.Closing != cash || s.DebtClosing != debt {
			t.Errorf("%s: the statement closes at %s and %s", what, s.Closing, s.DebtClosing)
		}
	}
	closes("before", 4_500_000, 0)
	if got := page(2, "run-1"); got.Records != 3 || got.Over != 1 || got.Under != 1 || got.Refunded != 140_000 || got.Owed != 140_000 || len(got.Skipped) != 0 {
		t.Errorf("by version 2: %+v", got)
	}
	closes("by version 2", 4_640_000, 140_000)
	if got := page(2, "run-2"); got.Before != 3 || got.Records != 0 {
		t.Errorf("again: %+v", got)
	}
	if got := page(3, "run-3"); got.Over != 1 || got.Under != 1 || got.Refunded != 0 || got.Owed != 0 { // 0.14 of each record, owed and not owed any more
		t.Errorf("by version 3: %+v", got)
	}
	closes("by version 3", 4_640_000, 140_000)
	w.holds("V1", "V2", "V7")
}
