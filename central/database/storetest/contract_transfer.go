package storetest

import (
	"context"
	"strings"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/core/regions"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/why"
)

// testTransfer: what an account sends another is taken by its home, and credited by the centre
// once, wherever the other is at home: also when the ledger ends before the home's answer.
//
//	u1 in north: 100, sends 50 and 30; u3 beside him: 10 + 50 − 4 that he spends meanwhile; u2 in south: 5 + 30
func testTransfer(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	w.Subscriber("u2", "south")
	w.Subscriber("u3", "north")
	w.Deposit("u1", "k1", 100)
	w.Deposit("u3", "k3", 10)
	w.Deposit("u2", "k2", 5)
	send := func(id, to string, amount money.Amount) error {
		return second(w.Orders.Place(w.Ctx, feed.Order{ID: id, Subscription: "s-u1", Action: feed.ActionTransfer, To: to, Amount: amount}))
	}
	refused := func(what, to string, amount money.Amount, code fault.Code, field string) {
		t.Helper()
		if err := send("never", to, amount); !fault.Is(err, code) || fault.List(err)[0].Field != field {
			t.Errorf("%s: %v, want %s of %s", what, err, code, field)
		}
	}
	refused("to nobody", "a-nobody", 1, fault.NotFound, "to")
	refused("to himself", "a-u1", 1, fault.Invalid, "to")
	refused("nothing", "a-u2", 0, fault.Invalid, "amount")
	refused("more than one may be of", "a-u2", 51, fault.Invalid, "amount")
	w.must(send("first", "a-u3", 50))
	refused("more than a day's", "a-u2", 31, fault.Invalid, "amount")
	w.must(send("last", "a-u2", 30))

	sent := func(order, to string, amount int64) journal.Entry {
		e := Moved(journal.KindOrderDebit, "u1", amount)
		e.Ref, e.Detail = order, to
		return e
	}
	e := NewEdge("north")
	e.Add(Epoch(), sent("first", "a-u3", 50), ended("u1", "first"), Moved(journal.KindOrderDebit, "u3", 4), sent("last", "a-u2", 30))
	w.Ingest(e, e.Batch(1, 2))
	w.left("taken, no more", "a-u3/cash", "north", 0, map[string]int64{"north": 10})
	w.Ingest(e, e.All())
	w.Ingest(e, e.All())
	w.left("answered", "a-u3/cash", "north", 0, map[string]int64{"north": 56})
	w.green("one is on its way")

	o, err := w.open(1, regions.Heir{Epoch: 1, Seq: 1, Hash: e.Hashes[1]})
	w.must(err)
	w.prepare(o)
	w.left("the epoch ended with the other", "a-u2/cash", "south", 0, map[string]int64{"south": 35})
	if books := w.balances("EUR", journal.Transfers); books[journal.Transfers] != 0 {
		t.Errorf("%d are on the way for ever", books[journal.Transfers])
	}
	for account, want := range map[string]string{"a-u1": "transfer a-u2", "a-u2": "transfer a-u1", "a-u3": "transfer a-u1"} {
		s, err := w.Statement.Of(w.Ctx, account, 0, 0)
		w.must(err)
		n := 0
		for _, l := range s.Lines {
			if l.Text != want {
				continue
			}
			n++
			if a, err := w.Explain.Of(w.Ctx, l.Source, why.English); err != nil || !a.Explained {
				t.Errorf("%s of %s: %+v, %v", l.Source, account, a, err)
			}
			if id, paid := strings.CutPrefix(l.Source, "payment/"); paid {
				if err := second(w.Payments.Chargeback(w.Ctx, payments.Taken{Payment: id, Reason: "the bank"})); !fault.Is(err, fault.Conflict) {
					t.Errorf("a bank takes it back: %v", err)
				}
			}
		}
		if n != 1 {
			t.Errorf("%s has %d lines %q, want 1: %+v", account, n, want, s.Lines)
		}
	}
}

// Late entries are not settled up to one that an order wrote before its answer: the other
// account would have been credited what nobody sent.
func testLateTransfer(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	w.Subscriber("u2", "south")
	w.Deposit("u1", "k1", 100)
	w.must(second(w.Orders.Place(w.Ctx, feed.Order{ID: "sent", Subscription: "s-u1", Action: feed.ActionTransfer, To: "a-u2", Amount: 50})))
	debit := Moved(journal.KindOrderDebit, "u1", 50)
	debit.Ref, debit.Detail = "sent", "a-u2"
	e := NewEdge("north")
	e.Add(Epoch())
	w.Ingest(e, e.All())
	e.Add(debit, ended("u1", "sent"))
	w.closed()
	w.must(second(w.take(e, 2, 3)))
	if _, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.LateLedger, error) {
		return w.Regions.ApproveLateTx(ctx, tx, "north", 1, 2, e.Hashes[2], 0, "some of it")
	}); !fault.Is(err, fault.Conflict) {
		t.Fatalf("half of an order is settled: %v", err)
	}
	w.approve(e)
	w.settleLate()
	w.wantLate("whole", map[uint64]string{2: "50 0 0"})
	w.left("sent late", "a-u2/cash", "south", 0, map[string]int64{"south": 50})
	if books := w.balances("EUR", journal.Transfers); books[journal.Transfers] != 0 {
		t.Errorf("%d were made", -books[journal.Transfers])
	}
}
