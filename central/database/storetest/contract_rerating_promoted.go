package storetest

import (
	"context"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/rerating"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/replay"
	"meridian/internal/pure/tariff"
)

// By hand. 100 MB cost 0.10. Version 2 takes a fifth off, up to 0.20 for each customer. The region has
// charged 800 MB (0.80), and 400 more came late. 0.64 is right for the first, and 0.36 for the others, as
// 0.04 is left of the promotion then.
func testReratingLatePromotion(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	version := func(promotions ...tariff.Promotion) *replay.Version {
		o := Offering("fifth")
		o.Usage, o.Promotions = tariff.PerUnit(tariff.Bytes, 1000, mega), promotions
		return w.version(o)
	}
	v1 := version()
	version(tariff.Promotion{ID: "fifth", Name: "Fifth", Kind: tariff.Discount, Percent: 200_000, Most: 200_000})
	late := Usage("u1", 0)
	late.Kind, late.Cut, late.Usage.Number, late.Usage.CumulativeIn = journal.KindQuarantine, 0, 0, 1200*mega
	e := NewEdge("north")
	e.Add(Epoch())
	charged := cut(1, 0, 800, v1.Offering, 800_000, 0, "")
	charged[0].Usage.From, charged[0].Usage.To = start/1e6, start/1e6+1
	e.Add(charged...)
	e.Add(late)
	w.Ingest(e, e.All())
	w.clock.Store(start + 72*3600e6)
	request := rerating.Request{Offering: "fifth", Version: 1, Corrected: 2, To: start + 72*3600e6, Undercharge: rerating.Owe, Late: true}
	if got := w.page(request, "run-1"); got.Records != 2 || got.Refunded != 160_000 || got.Owed != 360_000 || len(got.Skipped) != 0 {
		t.Errorf("late usage: %+v", got)
	}
	if got := w.page(request, "run-2"); got.Records != 0 || got.Before != 2 || got.Refunded+got.Owed != 0 {
		t.Errorf("again: %+v", got)
	}
	w.holds("V1", "V2", "V7")
}

// By hand. Version 2 takes a fifth off, of 1.00 and 10 times in all: of 0.80 that is 0.16, once, which no region
// gives any more. Version 3 has more than is left for it, and the usage stays as it is.
func testReratingBudget(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	version := func(promotions ...tariff.Promotion) *replay.Version {
		o := Offering("fifth")
		o.Usage, o.Promotions = tariff.PerUnit(tariff.Bytes, 1000, mega), promotions
		return w.version(o)
	}
	v1 := version()
	version(tariff.Promotion{ID: "fifth", Name: "Fifth", Kind: tariff.Discount, Percent: 200_000, Budget: money.Micro, Count: 10})
	version(tariff.Promotion{ID: "most", Name: "Most", Kind: tariff.Discount, Percent: 900_000, Budget: money.Micro / 2})
	e := NewEdge("north")
	e.Add(Epoch())
	charged := cut(1, 0, 800, v1.Offering, 800_000, 0, "")
	charged[0].Usage.From, charged[0].Usage.To = start/1e6, start/1e6+1
	e.Add(charged...)
	w.Ingest(e, e.All())
	w.clock.Store(start + 72*3600e6)
	request := rerating.Request{Offering: "fifth", Version: 1, Corrected: 2, To: start + 72*3600e6, Undercharge: rerating.Owe}
	for _, run := range []string{"", "run-1"} { // the first is dry
		if got := w.page(request, run); got.Records != 1 || got.Refunded != 160_000 || len(got.Skipped) != 0 {
			t.Errorf("run %q: %+v", run, got)
		}
	}
	w.page(request, "run-2")
	for id, want := range map[string]int64{feed.BudgetBucket("fifth", "fifth"): 160_000, feed.CountBucket("fifth", "fifth"): 1} {
		if got := w.debited(id); got != want {
			t.Errorf("%s: corrections took %d, want %d", id, got, want)
		}
	}
	request.Corrected = 3
	if got := w.page(request, "run-3"); got.Records != 0 || got.Refunded != 0 || len(got.Skipped) != 1 {
		t.Errorf("more than is left: %+v", got)
	}
	w.holds("V1", "V2", "V7")
	w.CheckBooks()
}

// debited is what a bucket lost at the centre.
func (w *World) debited(id string) int64 {
	w.T.Helper()
	list, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) ([]buckets.State, error) {
		return w.Backend.Buckets(tx).Load(ctx, []string{id})
	})
	w.must(err)
	if len(list) != 1 {
		w.T.Fatalf("there is no bucket %s", id)
	}
	return list[0].Debited
}
