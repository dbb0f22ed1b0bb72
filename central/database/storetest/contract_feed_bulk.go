package storetest

import (
	"context"
	"fmt"
	"log/slog"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	centralfeed "meridian/central/core/feed"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// InBulk returns a copy of the service whose feed rows are bulk, like those of an import.
func InBulk(s *accounts.Service) *accounts.Service {
	bulk := *s
	bulk.Feed = bulkFeed{s.Feed}
	return &bulk
}

type bulkFeed struct{ accounts.Feed }

func (f bulkFeed) Append(ctx context.Context, tx store.Tx, changes ...centralfeed.Change) error {
	return f.Feed.Append(ctx, tx, centralfeed.As(centralfeed.Bulk, changes)...)
}

// takeOver imports subscribers "<prefix><i>".
func (w *World) takeOver(prefix string, n int) {
	w.T.Helper()
	customers, opened, subs := make([]accounts.NewCustomer, n), make([]accounts.NewAccount, n), make([]accounts.NewSubscription, n)
	for i := range n {
		id := fmt.Sprintf("%s%03d", prefix, i)
		customers[i] = accounts.NewCustomer{ID: "c-" + id, Kind: accounts.Individual, Name: id}
		opened[i] = accounts.NewAccount{ID: "a-" + id, Customer: "c-" + id, Currency: "EUR"}
		subs[i] = accounts.NewSubscription{ID: "s-" + id, Account: "a-" + id, Home: "north", Login: id, Password: "pw", Offering: "prepaid"}
	}
	w.must(w.Backend.Do(w.Ctx, "import", func(ctx context.Context, tx store.Tx) error {
		if _, err := w.Accounts.CreateCustomersTx(ctx, tx, customers); err != nil {
			return err
		}
		if _, err := w.Accounts.OpenAccountsTx(ctx, tx, opened); err != nil {
			return err
		}
		_, err := InBulk(w.Accounts).SubscribeTx(ctx, tx, subs)
		return err
	}))
}

// What is urgent gets its number before the bulk that a region has not asked for yet, unless
// it needs something that waits there: then it keeps its place behind that.
func testFeedBulk(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	seq := centralfeed.NewSequencer(centralfeed.DefaultConfig(), w.Backend, w.Backend.Feed, slog.New(slog.DiscardHandler))
	drain := func() {
		t.Helper()
		for n := 1; n > 0; {
			var err error
			n, err = seq.Step(w.Ctx)
			w.must(err)
		}
	}
	w.Subscriber("u1", "north")
	drain()
	const taken = 300
	w.takeOver("n", taken)
	drain()
	numbered := seq.Head("north")
	if !seq.Waits("north") || numbered > 2*taken {
		t.Fatalf("%d rows have numbers before the region asked for them, more wait: %t", numbered, seq.Waits("north"))
	}
	last := fmt.Sprintf("n%03d", taken-1)
	w.Deposit(last, "new", money.Micro)
	w.Deposit("u1", "old", money.Micro)
	for i, s := range []string{"s-u1", "s-" + last, "s-" + last} { // the second one waits, and the third one for it
		_, err := w.Orders.Place(w.Ctx, feed.Order{ID: fmt.Sprint("o", i), Subscription: s, Action: []feed.Action{feed.ActionBar, feed.ActionBar, feed.ActionUnbar}[i]})
		w.must(err)
	}
	drain()
	passed := seq.Head("north")
	var all []feed.Row
	for idle := 0; idle < 2; {
		drain()
		rows, err := seq.Rows(w.Ctx, "north", uint64(len(all)), 100)
		w.must(err)
		if all = append(all, rows...); len(rows) > 0 {
			idle = 0
		} else {
			idle++
		}
	}
	at := func(kind feed.Kind, id string, version uint64) uint64 {
		for _, r := range all {
			if r.Kind == kind && r.ID == id && (version == 0 || r.Version == version) {
				return r.Number
			}
		}
		t.Errorf("%s %s version %d never comes", kind, id, version)
		return 0
	}
	if pay, order := at(feed.KindLease, "a-u1/cash", 2), at(feed.KindOrder, "o0", 0); pay <= numbered || pay > passed || order <= numbered || order > passed {
		t.Errorf("of who was there the payment is row %d and the order %d, want both from %d to %d", pay, order, numbered+1, passed)
	}
	if known, first, second := at(feed.KindSubscription, "s-"+last, 1), at(feed.KindOrder, "o1", 0), at(feed.KindOrder, "o2", 0); known <= passed || first < known || second < first {
		t.Errorf("of who is new the subscription is row %d, the orders %d and %d", known, first, second)
	}
	newest := map[string]uint64{}
	for i, r := range all {
		key := string(r.Kind) + r.ID
		if r.Number != uint64(i+1) || r.Version <= newest[key] {
			t.Errorf("row %d stands at %d, %s version %d after %d", r.Number, i+1, key, r.Version, newest[key])
		}
		newest[key] = r.Version
	}
	if len(newest) < 2*taken {
		t.Errorf("%d entities came", len(newest))
	}
}
