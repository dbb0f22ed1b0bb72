package storetest

import (
	"context"
	"strings"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// Who may have an offering is asked when it is sold, one or many at once, and when a
// subscription changes to it.
func testEligible(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	var list []tariff.Offering
	for _, o := range []tariff.Offering{
		{ID: "gold", Eligibility: tariff.Eligibility{Segments: []string{"gold"}, CustomerTypes: []string{"person"}}},
		{ID: "web", Eligibility: tariff.Eligibility{Channels: []string{"web"}}},
		{ID: "extra", Requires: []string{"prepaid"}},
		{ID: "lonely", Excludes: []string{"prepaid"}},
	} {
		full := Offering(o.ID)
		full.Eligibility, full.Requires, full.Excludes = o.Eligibility, o.Requires, o.Excludes
		list = append(list, full)
	}
	_, err := w.Catalog.Publish(w.Ctx, list)
	w.must(err)
	_, err = w.Accounts.CreateCustomer(w.Ctx, accounts.NewCustomer{ID: "rich", Kind: accounts.Individual, Name: "Rich", Segment: "gold"})
	w.must(err)
	_, err = w.Accounts.CreateCustomer(w.Ctx, accounts.NewCustomer{ID: "poor", Kind: accounts.Individual, Name: "Poor"})
	w.must(err)
	for _, id := range []string{"rich", "poor"} {
		_, err = w.Accounts.OpenAccount(w.Ctx, accounts.NewAccount{ID: id, Customer: id, Currency: "EUR"})
		w.must(err)
	}
	sale := func(account, id, offering, channel string) accounts.NewSubscription {
		return accounts.NewSubscription{ID: id, Account: account, Home: "north", Login: id, Password: "pw", Offering: offering, Channel: channel}
	}
	says := func(what string, err error, want string) {
		t.Helper()
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", what, err, want)
		}
	}
	subscribe := func(account, id, offering, channel string) error {
		_, err := w.Accounts.Subscribe(w.Ctx, sale(account, id, offering, channel))
		return err
	}
	says("gold to poor", subscribe("poor", "p1", "gold", ""), "segment (none)")
	says("gold to rich", subscribe("rich", "r1", "gold", ""), "")
	says("web in no channel", subscribe("poor", "p2", "web", ""), "channel office")
	says("web in the web", subscribe("poor", "p2", "web", "web"), "")
	says("extra alone", subscribe("poor", "p3", "extra", ""), "requires offering prepaid")
	says("prepaid", subscribe("poor", "p4", "prepaid", ""), "")
	says("extra with prepaid", subscribe("poor", "p3", "extra", ""), "")
	says("lonely with prepaid", subscribe("poor", "p5", "lonely", ""), "cannot be combined with offering prepaid")

	change := func(sub, offering string) error {
		_, err := w.Orders.Place(w.Ctx, feed.Order{Subscription: sub, Action: feed.ActionChange, Offering: offering})
		return err
	}
	says("change to gold", change("p4", "gold"), "segment (none)")
	says("change to web, no channel said", change("p4", "web"), "channel office")
	says("change of prepaid to lonely", change("p4", "lonely"), "")
	says("change of another to lonely", change("p2", "lonely"), "cannot be combined with offering prepaid")
	says("change of rich to extra", change("r1", "extra"), "requires offering prepaid")

	gold := "gold"
	w.must(w.Backend.Do(w.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
		_, _, err := w.Accounts.ChangeCustomerTx(ctx, tx, accounts.CustomerChange{Customer: "poor", Segment: &gold})
		return err
	}))
	says("gold to who has become rich", subscribe("poor", "p6", "gold", ""), "")
}

// A price of one's own is for one company: nobody else has it, no person gets one, and it
// counts as the offering whose price it is. What an offering names has to be published.
func testCompanyPrice(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	own := func(id, account string, types ...string) tariff.Offering {
		o := Offering(id)
		o.PriceOf, o.Company, o.Eligibility.CustomerTypes = "prepaid", account, types
		return o
	}
	addon := Offering("addon")
	addon.Requires = []string{"prepaid"}
	says := func(what string, err error, want string) {
		t.Helper()
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", what, err, want)
		}
	}
	publish := func(list ...tariff.Offering) error {
		_, err := w.Catalog.Publish(w.Ctx, list)
		return err
	}
	says("a person's price", publish(own("ann-special", "ann", "person")), "eligibility.customer_types")
	says("a price without a company", publish(own("special", "", "company")), "price_of")
	typo, dollars, second := own("acme-special", "acme", "company"), own("acme-special", "acme", "company"), own("acme-more", "acme", "company")
	typo.PriceOf, dollars.Currency, second.PriceOf = "prepiad", "USD", "acme-special"
	says("a price of nothing", publish(typo), "no offering with this id is published")
	says("a price in another currency", publish(dollars), "in the same currency")
	says("acme's and ann's", publish(own("acme-special", "acme", "company"), own("ann-special", "ann", "company"), addon), "")
	says("a price of a price", publish(second), "based on a general offering")
	for id, kind := range map[string]accounts.CustomerKind{"acme": accounts.Company, "other": accounts.Company, "ann": accounts.Individual} {
		_, err := w.Accounts.CreateCustomer(w.Ctx, accounts.NewCustomer{ID: id, Kind: kind, Name: id})
		w.must(err)
		_, err = w.Accounts.OpenAccount(w.Ctx, accounts.NewAccount{ID: id, Customer: id, Currency: "EUR"})
		w.must(err)
	}
	subscribe := func(account, id, offering string) error {
		_, err := w.Accounts.Subscribe(w.Ctx, accounts.NewSubscription{ID: id, Account: account, Home: "north", Login: id, Password: "pw", Offering: offering})
		return err
	}
	says("another company", subscribe("other", "o1", "acme-special"), "is a special price for account acme")
	says("a person who is named", subscribe("ann", "p1", "ann-special"), "is not sold to a customer of type person")
	says("an addon to nothing", subscribe("acme", "a2", "addon"), "requires offering prepaid")
	says("acme", subscribe("acme", "a1", "acme-special"), "")
	says("an addon to acme's own", subscribe("acme", "a2", "addon"), "")
}
