package storetest

import (
	"context"
	"fmt"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/internal/pure/feed"
)

// testIDs: who takes over many is told each id that is taken, or given twice; and no order of a person
// has the id of one that the centre is to place itself.
func testIDs(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	refused := func(what string, batch func(ctx context.Context, tx store.Tx) error, want string) {
		t.Helper()
		got := ""
		for _, f := range fault.List(w.Backend.Do(w.Ctx, "test", batch)) {
			got += fmt.Sprintf("%s %s %s, ", f.Code, f.Field, f.Value)
		}
		if got != want {
			t.Errorf("%s: %s, want %s", what, got, want)
		}
	}
	refused("customers", func(ctx context.Context, tx store.Tx) error {
		var in []accounts.NewCustomer
		for _, id := range []string{"new", "c-u1", "new"} {
			in = append(in, accounts.NewCustomer{ID: id, Kind: accounts.Individual, Name: "Ann"})
		}
		_, err := w.Accounts.CreateCustomersTx(ctx, tx, in)
		return err
	}, "exists [1].id c-u1, exists [2].id new, ")
	refused("accounts", func(ctx context.Context, tx store.Tx) error {
		_, err := w.Accounts.OpenAccountsTx(ctx, tx, []accounts.NewAccount{{ID: "new", Customer: "c-u1", Currency: "EUR"}, {ID: "a-u1", Customer: "c-u1", Currency: "EUR"}})
		return err
	}, "exists [1].id a-u1, ")
	refused("subscriptions", func(ctx context.Context, tx store.Tx) error {
		var in []accounts.NewSubscription
		for _, id := range []string{"s-u1", "new", "new"} {
			in = append(in, accounts.NewSubscription{ID: id, Account: "a-u1", Home: "north", Login: fmt.Sprint("login", len(in)), Password: "pw", Offering: "prepaid"})
		}
		_, err := w.Accounts.SubscribeTx(ctx, tx, in)
		return err
	}, "exists [0].id s-u1, exists [2].id new, ")
	refused("an order", func(ctx context.Context, tx store.Tx) error {
		_, err := w.Orders.PlaceTx(ctx, tx, feed.Order{ID: feed.Newcomer(feed.ActionWelcome, "a-u1"), Subscription: "s-u1", Action: feed.ActionBar})
		return err
	}, "invalid id welcome/a-u1, ")
}
