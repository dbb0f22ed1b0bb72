package storetest

import (
	"context"
	"testing"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// An account sends others no more in any 24 hours than its limit (80), whenever the orders were
// placed: a transfer counts when it runs.
func testTransferLimit(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Subscriber("u2", "north")
	w.Deposit("u1", "k1", 1000)
	begin := w.clock.Load()
	for _, c := range []struct {
		id            string
		at, notBefore time.Duration
		amount        money.Amount
		fits          bool
	}{
		{"tomorrow", 0, 30 * time.Hour, 50, true},
		{"more of tomorrow", 0, 30 * time.Hour, 31, false},
		{"the rest of it", 0, 31 * time.Hour, 30, true},
		{"now", 0, 0, 50, true},
		{"late today", 0, 20 * time.Hour, 1, false}, // within 24 hours of tomorrow's
		{"on the day", 30 * time.Hour, 0, 1, false},
		{"what is open may run now", 70 * time.Hour, 0, 1, false},
	} {
		w.clock.Store(begin + c.at.Microseconds())
		o := feed.Order{ID: c.id, Subscription: "s-u1", Action: feed.ActionTransfer, To: "a-u2", Amount: c.amount}
		if c.notBefore > 0 {
			o.NotBefore = (begin + c.notBefore.Microseconds()) / 1_000_000
		}
		if err := second(w.Orders.Place(w.Ctx, o)); c.fits && err != nil || !c.fits && !fault.Is(err, fault.Invalid) {
			t.Errorf("%s: %v, want that it fits: %t", c.id, err, c.fits)
		}
	}
}

// A transfer of which the centre cannot take in the debit brings the other account nothing, be
// the answer in the same batch or in the next one.
func testTransferUntaken(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	for _, u := range []string{"u1", "u2", "u3"} {
		w.Subscriber(u, "north")
	}
	w.Deposit("u1", "k1", 100)
	e := NewEdge("north")
	e.Add(Epoch())
	for _, id := range []string{"one", "two"} {
		w.must(second(w.Orders.Place(w.Ctx, feed.Order{ID: id, Subscription: "s-u1", Action: feed.ActionTransfer, To: "a-u2", Amount: 30})))
		debit := Moved(journal.KindOrderDebit, "u1", 30)
		debit.Ref, debit.Detail, debit.Bucket = id, "a-u2", "a-u3/cash" // which is not u1's
		e.Add(debit, ended("u1", id))
	}
	w.Ingest(e, e.Batch(1, 4))
	w.Ingest(e, e.Batch(5, 5))
	if n := w.reviews(); n != 2 {
		t.Errorf("%d entries wait for a person, want the debits", n)
	}
	w.left("sent by nobody", "a-u2/cash", "north", 0, nil)
	w.CheckBooks()
	if books := w.balances("EUR", journal.Transfers); books[journal.Transfers] != 0 {
		t.Errorf("%d are on the way for ever", books[journal.Transfers])
	}
}

// A late transfer of which the money was given back to who sent it sends what is left of that.
func testLateTransferGivenBack(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	w.Subscriber("u2", "south")
	w.Deposit("u1", "k1", 30)
	w.must(second(w.Orders.Place(w.Ctx, feed.Order{ID: "sent", Subscription: "s-u1", Action: feed.ActionTransfer, To: "a-u2", Amount: 50})))
	debit := Moved(journal.KindOrderDebit, "u1", 50)
	debit.Ref, debit.Detail = "sent", "a-u2"
	e := NewEdge("north")
	e.Add(Epoch())
	w.Ingest(e, e.All())
	e.Add(debit, ended("u1", "sent"))
	w.closed()
	w.must(second(w.take(e, 2, 3)))
	w.approve(e)
	w.settleLate()
	w.wantLate("of what there was", map[uint64]string{2: "30 0 20"})
	w.left("sent late", "a-u2/cash", "south", 0, map[string]int64{"south": 30})
	if books := w.balances("EUR", journal.Transfers); books[journal.Transfers] != 0 {
		t.Errorf("%d were made", -books[journal.Transfers])
	}
	w.must(second(inTx(w, func(ctx context.Context, tx store.Tx) (regions.SettledLate, error) {
		return w.Regions.SettleLateTx(ctx, tx, "north", 1, "")
	})))
	w.CheckBooks()
}
