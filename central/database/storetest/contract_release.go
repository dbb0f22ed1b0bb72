package storetest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/central/core/payments"
	"meridian/central/core/regions"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// A home has released an account of which one subscription had ended, and the centre never
// heard that it was closed: the release waits for a person, who gives the account its next
// home, once.
func testReleaseTaken(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	_, err := w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: "s-old", Account: "a-u1", Home: "north", Login: "old", Password: "pw", Offering: "prepaid"})
	w.must(err)
	w.Deposit("u1", "k1", 100)
	for _, o := range []feed.Order{{ID: "end", Subscription: "s-old", Action: feed.ActionTerminate}, {ID: "go", Subscription: "s-u1", Action: feed.ActionMove, To: "south"}, {ID: "late", Subscription: "s-old", Action: feed.ActionBar}} {
		_, err := w.Orders.Place(w.Ctx, o)
		w.must(err)
	}
	answer := func(sub, order string) journal.Entry {
		return journal.Entry{Kind: journal.KindOrder, Account: "a-u1", Subscription: sub, Ref: order, Detail: "executed"}
	}
	e := NewEdge("north")
	e.Add(Epoch(), answer("s-old", "end"), answer("s-u1", "go"), Moved(journal.KindReturned, "u1", 100),
		journal.Entry{Kind: journal.KindReleased, Account: "a-u1", Subscription: "s-old", Ref: "go", Detail: "south", State: []byte("its state")})
	late := journal.Entry{Kind: journal.KindOrder, Subscription: "s-old", Ref: "late", Detail: "refused: subscription is not served here"}
	e.Add(late)
	w.Drain()
	w.Ingest(e, e.All())
	if n := w.reviews(); n != 1 || w.subscription("s-u1").Home != "north" {
		t.Fatalf("%d entries wait for a person, %+v", n, w.subscription("s-u1"))
	}
	take := func(seq uint64, to string) (regions.Rehomed, error) {
		return inTx(w, func(ctx context.Context, tx store.Tx) (regions.Rehomed, error) {
			return w.Regions.TakeReleaseTx(ctx, tx, ledger.Place{Region: "north", Epoch: 1, Seq: seq}, to)
		})
	}
	for seq, code := range map[uint64]fault.Code{4: fault.Conflict, 9: fault.NotFound} {
		if _, err := take(seq, ""); !fault.Is(err, code) {
			t.Errorf("entry %d: %v, want %v", seq, err, code)
		}
	}
	if _, err := take(5, "nowhere"); !fault.Is(err, fault.Invalid) {
		t.Errorf("to nowhere: %v", err)
	}
	got, err := take(5, "")
	if err != nil || got.Home != "south" || !slices.Equal(got.Subscriptions, []string{"s-u1"}) || !slices.Equal(got.Closed, []string{"s-old"}) {
		t.Errorf("taken: %+v, %v", got, err)
	}
	w.left("moved", "a-u1/cash", "south", 0, map[string]int64{"south": 100})
	if sub, old := w.subscription("s-u1"), w.subscription("s-old"); sub.Home != "south" || sub.MovingTo != "" || old.ClosedAt == 0 {
		t.Errorf("after the release: %+v, %+v", sub, old)
	}
	if _, err := take(5, ""); !fault.Is(err, fault.Conflict) {
		t.Errorf("taken again: %v", err)
	}
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
	w.must(err)
	if last := rows[len(rows)-1]; last.ID != "late" { // the order of who had ended, so that it is refused for good
		t.Errorf("the last that north is told is %s %s", last.Kind, last.ID)
	}
	e.Add(late)
	w.Ingest(e, e.Batch(7, 7))
	if got := w.order("late"); got != "bar s-old 0 refused" {
		t.Errorf("the order of who had ended: %s", got)
	}
	rows, err = w.Sequencer.Rows(w.Ctx, "south", 0, 100)
	w.must(err)
	if i := slices.IndexFunc(rows, func(r feed.Row) bool { return r.Kind == feed.KindHome }); i < 0 || rows[i].ID != "s-u1" {
		t.Errorf("south is told of no home: %d rows", len(rows))
	}
	w.CheckBooks()
}

// An account that owes its region moves with its debt: the home is repaid before the order
// comes, and the next payment serves the centre, in the new home.
//
//	10 paid in, 5 lent, 15 spent; 5 granted and repaid; 20 paid in: 15 in south
func testMoveInDebt(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 10)
	e := NewEdge("north")
	e.Add(Epoch(), Moved(journal.KindBorrowed, "u1", 5), fee("u1", start/1_000_000, 15))
	w.Ingest(e, e.All())
	w.Drain()                                    // so that nothing else keeps the order behind the grant
	for _, id := range []string{"go", "twice"} { // before the home has answered: the loan is repaid once
		w.must(second(w.Orders.Place(w.Ctx, feed.Order{ID: id, Subscription: "s-u1", Action: feed.ActionMove, To: "south"})))
	}
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
	w.must(err)
	granted := int64(0)
	for _, r := range rows {
		entity, err := r.Decode()
		w.must(err)
		switch x := entity.(type) {
		case *feed.Lease:
			granted = x.Granted
		case *feed.Order:
			if granted != 15 {
				t.Errorf("the order comes when %d are granted, want 15", granted)
			}
		}
	}
	e.Add(Moved(journal.KindRepaid, "u1", 5), ended("u1", "go"),
		journal.Entry{Kind: journal.KindReleased, Account: "a-u1", Subscription: "s-u1", Ref: "go", Detail: "south", State: []byte("its state")})
	w.Ingest(e, e.Batch(4, 6))
	w.left("moved", "a-u1/cash", "south", 0, nil)
	w.Deposit("u1", "k2", 20)
	w.left("paid in", "a-u1/cash", "south", 0, map[string]int64{"south": 15})
	w.green("moved with a debt")
}

// An account is lent more after it was ordered to move, and is ordered to move again before its home
// has answered: all of the loan is repaid by then, and nothing twice.
func testMoveWhileLent(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 10)
	e := NewEdge("north")
	sent := uint64(0)
	for i, step := range []struct {
		entries []journal.Entry
		granted int64
	}{
		{[]journal.Entry{Epoch(), Moved(journal.KindBorrowed, "u1", 5), fee("u1", start/1_000_000, 15)}, 15},
		{[]journal.Entry{Moved(journal.KindBorrowed, "u1", 3), fee("u1", start/1_000_000+1, 3)}, 18}, // the first grant is on its way
		{[]journal.Entry{Moved(journal.KindRepaid, "u1", 5), Moved(journal.KindBorrowed, "u1", 4), fee("u1", start/1_000_000+2, 4)}, 22},
		{[]journal.Entry{Moved(journal.KindRepaid, "u1", 7)}, 22},
	} {
		e.Add(step.entries...)
		last := sent + uint64(len(step.entries))
		w.Ingest(e, e.Batch(sent+1, last))
		sent = last
		w.must(second(w.Orders.Place(w.Ctx, feed.Order{ID: fmt.Sprint("go", i), Subscription: "s-u1", Action: feed.ActionMove, To: "south"})))
		if got := w.Bucket("u1").Leases[0].Totals.G; got != step.granted {
			t.Errorf("order %d: %d are granted, want %d", i, got, step.granted)
		}
	}
}

// An account that owes an older claim besides moves at once: the loan is repaid all the same, and
// both claims go along. New money serves the older one first.
//
//	30 paid in and spent, 12 of them taken back; 5 lent and spent: 5 granted and repaid, 17 owed
//	10 paid in: 2 of the older claim are left; 20 paid in: 7 of them serve, 13 in south
func testMoveInDebtTwice(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	p := w.Deposit("u1", "k1", 30)
	e := NewEdge("north")
	e.Add(Epoch(), fee("u1", start/1_000_000-2000, 30), Moved(journal.KindBorrowed, "u1", 5), fee("u1", start/1_000_000, 5))
	w.Ingest(e, e.All())
	w.must(second(w.Payments.Chargeback(w.Ctx, payments.Taken{Payment: p.ID, Amount: 12, Reason: "the card was stolen"})))
	owes := func(when string, want ...int64) {
		t.Helper()
		var got []int64
		list, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) ([]buckets.State, error) {
			return w.Backend.Buckets(tx).Load(ctx, []string{"a-u1/cash"})
		})
		w.must(err)
		slices.SortFunc(list[0].Claims, func(a, b buckets.Claim) int { return cmp.Compare(a.At, b.At) })
		for _, c := range list[0].Claims {
			got = append(got, c.Open())
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %d are owed, want %d", when, got, want)
		}
	}
	owes("before", 12)
	w.must(second(w.Orders.Place(w.Ctx, feed.Order{ID: "go", Subscription: "s-u1", Action: feed.ActionMove, To: "south"})))
	owes("ordered to move", 12, 5)
	w.left("ordered to move", "a-u1/cash", "north", 0, map[string]int64{"north": 5})
	e.Add(Moved(journal.KindRepaid, "u1", 5), ended("u1", "go"),
		journal.Entry{Kind: journal.KindReleased, Account: "a-u1", Subscription: "s-u1", Ref: "go", Detail: "south", State: []byte("its state")})
	w.Ingest(e, e.Batch(5, 7))
	w.Deposit("u1", "k2", 10)
	owes("after 10", 2, 5)
	w.Deposit("u1", "k3", 20)
	owes("after 20 more")
	w.left("paid in", "a-u1/cash", "south", 0, map[string]int64{"south": 13})
	w.green("moved with two debts")
}
