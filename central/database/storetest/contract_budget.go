package storetest

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/catalog/budgets"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/replication/link"
)

// budgeted is an offering with a promotion that may give 1000 in all, and ten times.
func budgeted(budget money.Amount) tariff.Offering {
	o := Offering("prepaid")
	o.Recurring = tariff.EachDays(100, 30)
	o.Promotions = []tariff.Promotion{{ID: "p", Name: "Spring", Kind: tariff.Discount, Amount: 40, Applies: []string{o.Recurring[0].Name}, Budget: budget, Count: 10}}
	return o
}

// slices tells of a budget's or count's bucket what is unleased, and each region's lease as
// granted/spent/returned, with what it is asked to return.
func (w *World) slices(bucket string) string {
	w.T.Helper()
	list, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) ([]budgets.Budget, error) {
		return w.Budgets.OfTx(ctx, tx, "prepaid")
	})
	w.must(err)
	for _, b := range list {
		if b.ID != bucket {
			continue
		}
		free, err := b.Unleased()
		w.must(err)
		out := fmt.Sprint(free)
		for _, l := range b.Leases {
			out += fmt.Sprintf(" %s%d %d/%d/%d", l.Region[:1], l.Epoch, l.Totals.G, l.Totals.S, l.Totals.X)
			if l.ReclaimTo > l.Totals.X {
				out += fmt.Sprintf(" reclaim %d", l.ReclaimTo)
			}
		}
		return out
	}
	return "none"
}

// What a promotion may give in all is set aside once, leased in slices to the regions that
// sell its offering, kept by newer versions, and in the books until it is given.
func testBudget(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Region("south")
	money, count := feed.BudgetBucket("prepaid", "p"), feed.CountBucket("prepaid", "p")
	expect := func(what, bucket, want string) {
		t.Helper()
		if got := w.slices(bucket); got != want {
			t.Errorf("%s: %s, want %s", what, got, want)
		}
	}
	_, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{budgeted(1000)})
	w.must(err)
	expect("a quarter for each of two regions", money, "500 n1 250/0/0 s1 250/0/0")
	expect("times too", count, "6 n1 2/0/0 s1 2/0/0")
	w.Drain()
	rows, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) ([]feed.Row, error) {
		return w.Backend.Feed(tx).Rows(ctx, "south", 0, 100)
	})
	w.must(err)
	order := ""
	for i := range rows {
		order += rows[i].ID + " "
	}
	if last := strings.Index(order, "prepaid@2"); strings.Index(order, money) > last || strings.Index(order, count) > last || !strings.Contains(order, count) || !strings.Contains(order, money) {
		t.Errorf("the slices do not come before the offering: %s", order)
	}

	_, err = w.Catalog.Publish(w.Ctx, []tariff.Offering{budgeted(999)})
	if !fault.Is(err, fault.Invalid) {
		t.Errorf("a budget was lowered: %v", err)
	}
	_, err = w.Catalog.Publish(w.Ctx, []tariff.Offering{budgeted(1000)})
	w.must(err)
	expect("a new version goes on with it", money, "500 n1 250/0/0 s1 250/0/0")

	north := NewEdge("north")
	north.Add(Epoch(), journal.Entry{Kind: journal.KindPromoted, Account: feed.BudgetAccount("prepaid", "p"), Subscription: "s", Bucket: money, Unit: "EUR", Amount: 240, Ref: "s/fee/1", Detail: "Spring (p)"})
	w.Ingest(north, north.All())
	w.must(w.Regions.Wanted(w.Ctx, "north", link.Wanted{Items: []link.WantedItem{{Bucket: money, Total: 800, Epoch: 1}}}))
	expect("a quarter of what is unleased", money, "375 n1 375/240/0 s1 250/0/0")
	_, err = w.Catalog.Publish(w.Ctx, []tariff.Offering{budgeted(1100)})
	w.must(err)
	expect("raised, and who wants is served", money, "357 n1 493/240/0 s1 250/0/0")
	if got := w.balances("EUR", journal.Promotions); got[journal.Promotions] != 1100-240 {
		t.Errorf("books %v, want 860 set aside and not given", got)
	}

	w.Region("west")
	expect("a new region gets a slice", money, "249 n1 542/240/0 s1 250/0/0 w1 59/0/0")
	for range 300 { // until nothing is unleased: then the others are asked for half of what they have more
		w.must(w.Regions.Wanted(w.Ctx, "west", link.Wanted{Items: []link.WantedItem{{Bucket: money, Total: 10_000, Epoch: 1}}}))
	}
	expect("all is leased", money, "0 n1 654/240/0 reclaim 109 s1 250/0/0 reclaim 27 w1 196/0/0")
	w.CheckBooks()
}
