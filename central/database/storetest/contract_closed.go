package storetest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

func (w *World) subscription(id string) accounts.Subscription {
	w.T.Helper()
	sub, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) (accounts.Subscription, error) {
		return w.Accounts.Subscription(ctx, tx, "id", id)
	})
	w.must(err)
	return sub
}

// ended says that an order was executed.
func ended(name, order string) journal.Entry {
	return journal.Entry{Kind: journal.KindOrder, Account: "a-" + name, Subscription: "s-" + name, Ref: order, Detail: "executed"}
}

// left checks what a bucket has, and who has it: unleased, and out at the regions.
func (w *World) left(what, bucket, home string, unleased int64, out map[string]int64) {
	w.T.Helper()
	list, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) ([]buckets.State, error) {
		return w.Backend.Buckets(tx).Load(ctx, []string{bucket})
	})
	w.must(err)
	free, err := list[0].Unleased()
	w.must(err)
	if free != unleased || list[0].Home != home {
		w.T.Errorf("%s: %d of %s unleased at home in %q, want %d in %q", what, free, bucket, list[0].Home, unleased, home)
	}
	for i := range list[0].Leases {
		if l := &list[0].Leases[i]; l.Totals.Out() != out[l.Region] {
			w.T.Errorf("%s: region %s has %d of %s, want %d", what, l.Region, l.Totals.Out(), bucket, out[l.Region])
		}
	}
}

func (w *World) reviews() int {
	w.T.Helper()
	list, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) ([]ledger.Review, error) {
		return w.Backend.Ledger(tx).Reviews(ctx, 100)
	})
	w.must(err)
	return len(list)
}

// A subscription is terminated by order and closed by its home. With the account's
// last one the money comes back and stays at the centre: also what was granted while
// the news was under way, and what is paid in later. Who subscribes anew has it again.
//
//	100 paid in, 30 spent: 70 come back; 5 paid in meanwhile come back later; 20 paid in later: 95
func testClosed(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 100)
	_, err := w.Orders.Place(w.Ctx, feed.Order{ID: "end", Subscription: "s-u1", Action: feed.ActionTerminate})
	w.must(err)
	e := NewEdge("north")
	refund := Moved(journal.KindRefund, "u1", 4) // money in a bucket that the region made
	refund.Bucket = "north/1/3"
	e.Add(Epoch(), Moved(journal.KindOrderDebit, "u1", 30), refund, ended("u1", "end"))
	w.Ingest(e, e.All())
	if sub := w.subscription("s-u1"); !sub.Terminated || sub.ClosedAt != 0 || sub.Version != 2 {
		t.Errorf("after the order: %+v", sub)
	}
	if _, err := w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: "s-early", Account: "a-u1", Home: "south", Login: "early", Password: "pw", Offering: "prepaid"}); !fault.Is(err, fault.Conflict) {
		t.Errorf("at home elsewhere before it is closed: %v", err)
	}
	w.Deposit("u1", "k2", 5)
	back := Moved(journal.KindReturned, "u1", 70)
	made := Moved(journal.KindReturned, "u1", 4)
	made.Bucket = "north/1/3"
	e.Add(journal.Entry{Kind: journal.KindClosed, Account: "a-u1", Subscription: "s-u1", At: start + 9e6}, back, made)
	w.Ingest(e, e.Batch(5, 5))
	w.Ingest(e, e.Batch(6, 7))
	if sub := w.subscription("s-u1"); sub.ClosedAt != start+9e6 {
		t.Errorf("after it was closed: %+v", sub)
	}
	w.left("closed", "a-u1/cash", "", 70, map[string]int64{"north": 5})
	w.left("closed", "north/1/3", "", 4, nil)
	w.Deposit("u1", "k3", 20)
	late := Moved(journal.KindReturned, "u1", 5)
	e.Add(late, journal.Entry{Kind: journal.KindClosed, Account: "a-u1", Subscription: "s-u1"})
	w.Ingest(e, e.All())
	w.left("all came back", "a-u1/cash", "", 95, nil)
	if n := w.reviews(); n != 1 {
		t.Errorf("%d entries wait for a person, want the one that closes it again", n)
	}

	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 100)
	w.must(err)
	told := ""
	for _, r := range rows {
		switch entity, err := r.Decode(); x := entity.(type) {
		case *feed.Subscription:
			if x.Terminated && !x.Gone {
				told += "terminated "
			}
			if x.Gone {
				told += fmt.Sprintf("gone-%d ", r.Version)
			}
		case *feed.Lease:
			if x.ReclaimTo == buckets.MaxTotal {
				told += x.Bucket + " "
			}
		default:
			w.must(err)
		}
	}
	if words := slices.Sorted(slices.Values(strings.Fields(told))); strings.Join(words, " ") != "a-u1/cash gone-3 north/1/3 terminated" {
		t.Errorf("the region was told %q", told)
	}

	_, err = w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: "s-again", Account: "a-u1", Home: "north", Login: "again", Password: "pw", Offering: "prepaid"})
	w.must(err)
	w.left("subscribed anew", "a-u1/cash", "north", 0, map[string]int64{"north": 95})
	w.left("subscribed anew", "north/1/3", "north", 0, map[string]int64{"north": 4})
	w.CheckBooks()
}

// An account with another subscription keeps its home and its money there; a
// subscription that nobody terminated is not closed.
func testClosedOneOfTwo(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 100)
	_, err := w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: "s-two", Account: "a-u1", Home: "north", Login: "two", Password: "pw", Offering: "prepaid"})
	w.must(err)
	_, err = w.Orders.Place(w.Ctx, feed.Order{ID: "end", Subscription: "s-u1", Action: feed.ActionTerminate})
	w.must(err)
	e := NewEdge("north")
	e.Add(Epoch(), ended("u1", "end"), journal.Entry{Kind: journal.KindClosed, Account: "a-u1", Subscription: "s-u1"},
		journal.Entry{Kind: journal.KindClosed, Account: "a-u1", Subscription: "s-two"},
		journal.Entry{Kind: journal.KindClosed, Account: "a-u1", Subscription: "s-none"})
	w.Ingest(e, e.All())
	if one, two := w.subscription("s-u1"), w.subscription("s-two"); one.ClosedAt == 0 || two.ClosedAt != 0 {
		t.Errorf("closed at %d and %d", one.ClosedAt, two.ClosedAt)
	}
	w.left("one of two", "a-u1/cash", "north", 0, map[string]int64{"north": 100})
	if n := w.reviews(); n != 2 {
		t.Errorf("%d entries wait for a person, want 2", n)
	}
	w.CheckBooks()
}
