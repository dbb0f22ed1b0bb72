package storetest

import (
	"fmt"
	"strings"
	"testing"

	"meridian/central/core/rerating"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// By hand. 100 MB cost 0.10 by version 1. By version 2 they cost 0.08, and beyond 1000 MB all of a
// session's cost 0.05. The region has charged 800 MB (0.80), and 400 more came late: all 1200 cost
// 0.60, and 0.20 come back, once.
func testReratingLateTiers(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	version := func(rates ...tariff.Rate) *replay.Version {
		o := Offering("tiers")
		o.Usage = []tariff.Usage{{Name: "data", Unit: tariff.Bytes, Rates: rates}}
		return w.version(o)
	}
	v1 := version(tariff.Rate{Price: tariff.Price{Amount: 1000, Per: mega}})
	version(tariff.Rate{Mode: tariff.Volume, Tiers: []tariff.Tier{{UpTo: 1000 * mega, Price: tariff.Price{Amount: 800, Per: mega}}, {Price: tariff.Price{Amount: 500, Per: mega}}}})
	late := Usage("u1", 0)
	late.Kind, late.Cut, late.Usage.Number, late.Usage.CumulativeIn = journal.KindQuarantine, 0, 0, 1200*mega
	e := NewEdge("north")
	e.Add(Epoch())
	e.Add(cut(1, 0, 800, v1.Offering, 800_000, 0, "")...)
	e.Add(late)
	w.Ingest(e, e.All())
	w.clock.Store(start + 72*3600e6)
	request := rerating.Request{Offering: "tiers", Version: 1, Corrected: 2, To: start + 72*3600e6, Undercharge: rerating.Owe, Late: true}
	if got := w.page(request, "run-1"); got.Records != 2 || got.Refunded != 200_000 || got.Owed != 0 || len(got.Skipped) != 0 {
		t.Errorf("late usage: %+v", got)
	}
	if got := w.page(request, "run-2"); got.Records != 0 || got.Before != 2 || got.Refunded != 0 {
		t.Errorf("again: %+v", got)
	}
	s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
	w.must(err)
	if s.Closing != 4_400_000 {
		t.Errorf("the statement closes at %s", s.Closing)
	}
	w.holds("V1", "V2", "V7")
}

// By hand. 100 MB cost 0.10, and by version 1 nothing else is said. By version 2 a family has
// 1000 MB each day together, of which each may use 600. On one day one used 800 (0.80), and his
// child then 700 (0.70): 600 and 400 of them were the family's, so that 0.20 and 0.30 are right.
func testReratingFamily(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	version := func(allowances ...tariff.Allowance) *replay.Version {
		o := Offering("family")
		o.Usage, o.Allowances = tariff.PerUnit(tariff.Bytes, 1000, mega), allowances
		return w.version(o)
	}
	v1 := version()
	version(tariff.Allowance{Name: "all", Unit: tariff.Bytes, Amount: 1000 * mega, Every: &tariff.Period{Unit: tariff.Day, Count: 1}, Anchor: tariff.Calendar,
		Shared: &tariff.Shared{Pool: "family", PerChild: 600 * mega}})
	e := NewEdge("north")
	e.Add(Epoch())
	own, child := cut(1, 0, 800, v1.Offering, 800_000, 0, ""), cut(1, 0, 700, v1.Offering, 700_000, 0, "")
	for i := range child {
		child[i].Subscription, child[i].Session.ID = "s-child", "child"
	}
	for i, u := range []*journal.UsageRecord{own[0].Usage, child[0].Usage} {
		u.From, u.To = start/1e6+int64(i), start/1e6+int64(i)+1
	}
	e.Add(append(own, child...)...)
	w.Ingest(e, e.All())
	w.clock.Store(start + 72*3600e6)
	request := rerating.Request{Offering: "family", Version: 1, Corrected: 2, To: start + 72*3600e6, Undercharge: rerating.Owe}
	if got := w.page(request, "run-1"); got.Records != 2 || got.Over != 2 || got.Refunded != 1_000_000 || len(got.Skipped) != 0 {
		t.Errorf("the family: %+v", got)
	}
	if got := w.page(request, "run-2"); got.Records != 0 || got.Before != 2 || got.Refunded != 0 {
		t.Errorf("again: %+v", got)
	}
	w.holds("V1", "V2", "V7")
}

// 100 MB cost 0.10, and only version 2 includes 600 MB with the fee of each 30 days. Of 800 MB (0.80), 0.60
// come back if the ledger has the fee's period. Without that the record is skipped.
func testReratingFeeDays(t *testing.T, open Opener) {
	for _, charged := range []bool{true, false} {
		w := NewWorld(t, open)
		w.Subscriber("u1", "north")
		w.Deposit("u1", "k", 5*money.Micro)
		o := Offering("included")
		o.Usage, o.Recurring = tariff.PerUnit(tariff.Bytes, 1000, mega), tariff.EachDays(money.Micro, 30)
		v1 := w.version(o)
		o.Allowances = []tariff.Allowance{{Name: "data", Unit: tariff.Bytes, Amount: 600 * mega, Every: &o.Recurring[0].Every}}
		w.version(o)
		e := NewEdge("north")
		e.Add(Epoch())
		if charged {
			fee := Moved(journal.KindRecurring, "u1", int64(money.Micro))
			fee.Ref, fee.Quantity = fmt.Sprintf("s-u1/recurring/%d", int64(start/1e6-86400)), 30*86400
			fee.Offering, fee.Version = "included", 1
			e.Add(fee)
		}
		used := cut(1, 0, 800, v1.Offering, 800_000, 0, "")
		used[0].Usage.From, used[0].Usage.To = start/1e6, start/1e6+1
		e.Add(used...)
		w.Ingest(e, e.All())
		const end = start + 60*86400e6
		w.clock.Store(end)
		got := w.page(rerating.Request{Offering: "included", Version: 1, Corrected: 2, To: end, Undercharge: rerating.Owe}, "run")
		if charged && (got.Refunded != 600_000 || len(got.Skipped) != 0) {
			t.Errorf("with the fee: %+v", got)
		}
		if !charged && (got.Records != 0 || !strings.Contains(fmt.Sprint(got.Skipped), "a fee that is not in the ledger")) {
			t.Errorf("without the fee: %+v", got)
		}
	}
}
