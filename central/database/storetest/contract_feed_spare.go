package storetest

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	centralfeed "meridian/central/core/feed"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/replication/link"
)

// A region takes nothing, and there is room for one row ahead of it. Payments of those who have
// enough wait; what somebody waits for gets its number at once, and before it all that waits of
// its account.
func testFeedSpare(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	for _, name := range []string{"ann", "bob", "eve", "joe", "sue"} {
		w.Subscriber(name, "north")
		w.Deposit(name, "first "+name, money.Micro)
	}
	w.Subscriber("tom", "north")
	w.Drain()
	cfg := centralfeed.DefaultConfig()
	cfg.Lead = 1
	seq := centralfeed.NewSequencer(cfg, w.Backend, w.Backend.Feed, slog.New(slog.DiscardHandler))
	last, err := seq.Rows(w.Ctx, "north", 0, 1000)
	w.must(err)
	after := uint64(len(last))
	pay := func(names ...string) func() {
		return func() {
			for _, name := range names {
				w.Deposit(name, fmt.Sprint(name, w.ids.Load()), money.Micro)
			}
		}
	}
	order := func(id, name string) func() {
		return func() {
			_, err := w.Orders.Place(w.Ctx, feed.Order{ID: id, Subscription: "s-" + name, Action: feed.ActionBar})
			w.must(err)
		}
	}
	for _, c := range []struct {
		what string
		do   func()
		want string // rows that get numbers
	}{
		{"there is room", pay("ann"), "a-ann/cash 3"},
		{"all have enough", pay("bob", "eve", "joe", "sue", "ann"), ""},
		{"tom has nothing", pay("tom"), "a-tom/cash 2"},
		{"he has enough now", pay("tom"), ""},
		{"an order finds what was paid before", order("o1", "bob"), "a-bob/cash 3, o1"},
		{"eve's money is at an end", func() {
			w.must(w.Regions.Wanted(w.Ctx, "north", link.Wanted{Items: []link.WantedItem{{Bucket: "a-eve/cash", Total: 3 * money.Micro, Epoch: 1}}}))
		}, "a-eve/cash 3"},
		{"she waits for more", pay("eve"), "a-eve/cash 4"},
		{"and has it", pay("eve"), ""},
		{"bonuses are no hurry either", func() {
			o := Offering("prepaid")
			o.Promotions = []tariff.Promotion{{ID: "t", Name: "Top-up", Kind: tariff.TopUpBonus, Bonus: []tariff.BonusTier{{Percent: tariff.Hundred / 10}}}}
			_, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
			w.must(err)
			w.Deposit("joe", "with a bonus", money.Micro)
		}, ""},
		{"but for an order behind them", order("o2", "joe"), "a-joe/cash 3, a-joe/cash 4, bonus, o2"},
	} {
		c.do()
		for n := 1; n > 0; {
			n, err = seq.Step(w.Ctx)
			w.must(err)
		}
		rows, err := w.Sequencer.Rows(w.Ctx, "north", after, 1000) // which seq does not hear of
		w.must(err)
		var got []string
		for _, r := range rows {
			after = r.Number
			row := fmt.Sprint(r.ID, " ", r.Version)
			if r.Kind == feed.KindOrder {
				row, _, _ = strings.Cut(r.ID, "/")
			}
			got = append(got, row)
		}
		if all := strings.Join(got, ", "); all != c.want {
			t.Errorf("%s: %q get numbers, want %q", c.what, all, c.want)
		}
	}
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", after, 1000)
	w.must(err)
	if len(rows) != 5 { // of ann, eve, sue and tom, and the offering
		t.Errorf("%d rows were left", len(rows))
	}
}
