package storetest

import (
	"context"
	"fmt"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// order reads an order, "" when there is none.
func (w *World) order(id string) string {
	w.T.Helper()
	found, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) ([]orders.Order, error) {
		return w.Backend.Orders(tx).Get(ctx, []string{id})
	})
	w.must(err)
	if len(found) == 0 {
		return ""
	}
	o := &found[0]
	return fmt.Sprintf("%s %s %d %s", o.Action, o.Subscription, o.Amount, o.Status)
}

// testReferral: the first payment of who was brought by another customer brings one order to
// that one's home, and one to his own; what is taken back of that payment, and of no other,
// brings one more to each. Who leaves brings nothing that still waits.
func testReferral(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	o := Offering("prepaid")
	for _, kind := range []tariff.PromotionKind{tariff.Referral, tariff.Welcome} {
		o.Promotions = append(o.Promotions, tariff.Promotion{ID: string(kind), Name: "Friends", Kind: kind, Bonus: []tariff.BonusTier{{Amount: 5}}})
	}
	_, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
	w.must(err)
	w.Subscriber("u1", "north")
	brought := func(name, by string) error {
		_, err := w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: "s-" + name, Account: "a-" + name, Home: "south", Login: name, Password: "pw", Offering: "prepaid", ReferredBy: by})
		return err
	}
	w.must(second(w.Accounts.CreateCustomer(w.Ctx, accounts.NewCustomer{ID: "c-u2", Kind: accounts.Individual, Name: "New"})))
	w.must(second(w.Accounts.OpenAccount(w.Ctx, accounts.NewAccount{ID: "a-u2", Customer: "c-u2", Currency: "EUR"})))
	w.must(second(w.Accounts.OpenAccount(w.Ctx, accounts.NewAccount{ID: "a-dollars", Customer: "c-u1", Currency: "USD"})))
	w.Deposit("u2", "before", 7) // nobody was brought yet
	for by, code := range map[string]fault.Code{"a-nobody": fault.NotFound, "a-u2": fault.Invalid, "a-dollars": fault.Invalid} {
		if err := brought("u2", by); !fault.Is(err, code) || fault.List(err)[0].Field != "referred_by" {
			t.Errorf("brought by %s: %v, want %s", by, err, code)
		}
	}
	w.must(second(w.Accounts.CreateCustomer(w.Ctx, accounts.NewCustomer{ID: "c-u3", Kind: accounts.Individual, Name: "Friend"})))
	w.must(second(w.Accounts.OpenAccount(w.Ctx, accounts.NewAccount{ID: "a-u3", Customer: "c-u3", Currency: "EUR"})))
	if err := brought("u2", "a-u3"); !fault.Is(err, fault.Invalid) {
		t.Errorf("two who come together bring each other: %v", err)
	}
	w.must(brought("u2", "a-u1"))
	w.must(second(w.Accounts.OpenAccount(w.Ctx, accounts.NewAccount{ID: "a-again", Customer: "c-u2", Currency: "EUR"})))
	if err := brought("again", "a-u1"); !fault.Is(err, fault.Invalid) {
		t.Errorf("a customer is new again by another account: %v", err)
	}
	if err := second(w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: "s-old", Account: "a-u1", Home: "north", Login: "old", Password: "pw", Offering: "prepaid", ReferredBy: "a-u2"})); !fault.Is(err, fault.Invalid) {
		t.Errorf("who had a subscription before was brought: %v", err)
	}
	if sub := w.subscription("s-u2"); sub.ReferredBy != "a-u1" {
		t.Errorf("stored is %+v", sub)
	}
	first, next := w.Deposit("u2", "k1", 100), w.Deposit("u2", "k2", 50)
	w.Deposit("u1", "k3", 50)
	for _, taken := range []payments.Taken{{Payment: next.ID, Amount: 50, Reason: "the bank"}, {Payment: first.ID, Amount: 30, Reason: "the bank"}} {
		w.must(second(w.Payments.Chargeback(w.Ctx, taken)))
	}
	w.must(second(w.Orders.Place(w.Ctx, feed.Order{ID: "end", Subscription: "s-u2", Action: feed.ActionTerminate})))
	e := NewEdge("south")
	e.Add(Epoch(), ended("u2", "end"))
	w.Ingest(e, e.All())
	for id, want := range map[string]string{
		"referral/a-u2/left": "forgo s-u1 100 open",
		"referral/a-u2":      "referral s-u1 100 open", "referral/a-u2/0.00003": "top_up_back s-u1 30 open", "referral/a-u2/0.00005": "",
		"welcome/a-u2": "welcome s-u2 100 open", "welcome/a-u2/0.00003": "top_up_back s-u2 30 open", "welcome/a-u2/0.00005": "",
		"referral/a-u1": "", "bonus/" + first.ID: "",
	} {
		if got := w.order(id); got != want {
			t.Errorf("order %s is %q, want %q", id, got, want)
		}
	}
}

func second[T any](_ T, err error) error { return err }
