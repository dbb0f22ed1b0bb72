package storetest

import (
	"fmt"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/core/regions"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// awaits is from which regions usage of "a-u1" of before an instant may come, each with
// its watermark.
func (w *World) awaits(until int64) string {
	w.T.Helper()
	list, err := w.Regions.Awaits(w.Ctx, "a-u1", until)
	w.must(err)
	return fmt.Sprint(list)
}

// A period of an account is awaited from its home and from who holds a lease: after a
// move from the new home and no more from the old one, after a new epoch as before. The
// watermark never goes back.
func testPeriod(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Region("west")
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 100)
	want := func(what string, until int64, want string) {
		t.Helper()
		if got := w.awaits(until); got != want {
			t.Errorf("%s: until %d awaited from %s, want %s", what, until, got, want)
		}
	}
	mark := func(until int64) journal.Entry { return journal.Entry{Kind: journal.KindWatermark, Quantity: until} }
	want("no watermark", 3600, "[{north 0}]")
	_, err := w.Orders.Place(w.Ctx, feed.Order{ID: "go", Subscription: "s-u1", Action: feed.ActionMove, To: "south"})
	w.must(err)
	e := NewEdge("north")
	e.Add(Epoch(), mark(3600), mark(7200), mark(3600), ended("u1", "go"))
	w.Ingest(e, e.Batch(1, 2))
	want("the first", 3600, "[]")
	want("the first", 3601, "[{north 3600}]")
	w.Ingest(e, e.Batch(3, 5))
	want("the second", 7200, "[]")
	want("while it moves", 7201, "[{north 7200}]")
	e.Add(Moved(journal.KindReturned, "u1", 100),
		journal.Entry{Kind: journal.KindReleased, Account: "a-u1", Subscription: "s-u1", Ref: "go", Detail: "south", State: []byte("its state")})
	w.Ingest(e, e.Batch(6, 7))
	want("after the move", 7200, "[{south 0}]")
	south := NewEdge("south")
	south.Add(Epoch(), mark(10800))
	w.Ingest(south, south.All())
	want("the new home's", 10800, "[]")
	_, err = w.open(1, regions.Heir{Epoch: 1, Seq: 3, Hash: e.Hashes[3]})
	w.must(err)
	list, err := w.Registry.List(w.Ctx)
	w.must(err)
	if len(list) != 3 || list[0].Epoch != 2 || list[0].ClosedUntil != 7200 || list[1].ClosedUntil != 10800 || list[2].ClosedUntil != 0 {
		t.Errorf("regions: %+v", list)
	}
	if _, err := w.Regions.Awaits(w.Ctx, "nobody", 1); !fault.Is(err, fault.NotFound) {
		t.Errorf("an account that is not there: %v", err)
	}
	w.CheckBooks()
}
