package storetest

import (
	"context"
	"slices"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// A payment of who has, or may hold, an offering with a top-up bonus brings one order to
// the home, whatever is repeated; what is taken back of the payment brings another with
// the total. A balance that is brought along brings none. What the home gave and took
// back raises its lease's totals, stands in the books as a gift and in the statement.
func testBonus(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	o := Offering("prepaid")
	o.Promotions = []tariff.Promotion{{ID: "t", Name: "Top-up", Kind: tariff.TopUpBonus, Bonus: []tariff.BonusTier{{Percent: tariff.Hundred / 10}}}}
	w.Subscriber("u0", "north")
	w.Deposit("u0", "before", 10)
	_, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
	w.must(err)
	o.Promotions = nil // who holds the version before has it all the same
	_, err = w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
	w.must(err)
	w.Subscriber("u1", "north")
	paid := w.Deposit("u1", "k1", 100)
	w.Deposit("u1", "k1", 100)
	_, err = w.Payments.Deposit(w.Ctx, payments.Deposit{Key: "old", Account: "a-u1", Amount: 7, Currency: "EUR", Method: "import", Opening: true})
	w.must(err)
	for _, part := range []money.Amount{30, 70} {
		_, err = w.Payments.Chargeback(w.Ctx, payments.Taken{Payment: paid.ID, Amount: part, Reason: "the bank"})
		w.must(err)
	}
	var got []string
	for _, id := range []string{"bonus/" + paid.ID, "bonus/" + paid.ID + "/0.00003", "bonus/" + paid.ID + "/0.0001"} {
		got = append(got, w.order(id))
	}
	if want := []string{"top_up s-u1 100 open", "top_up_back s-u1 30 open", "top_up_back s-u1 100 open"}; !slices.Equal(got, want) {
		t.Errorf("orders %q, want %q", got, want)
	}
	w.Drain()
	fed := 0
	rows, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) ([]feed.Row, error) {
		return w.Backend.Feed(tx).Rows(ctx, "north", 0, 1000)
	})
	w.must(err)
	for i := range rows {
		if rows[i].Kind != feed.KindOrder {
			continue
		}
		entity, err := rows[i].Decode()
		w.must(err)
		if o := entity.(*feed.Order); o.Payment != paid.ID || o.NotBefore != paid.At/1e6 {
			t.Errorf("order %+v of payment %+v", o, paid)
		}
		fed++
	}
	if fed != 3 {
		t.Errorf("%d orders in the feed, want 3", fed)
	}

	e := NewEdge("north")
	bonus := func(kind journal.Kind, amount int64) journal.Entry {
		b := Moved(kind, "u1", amount)
		b.Ref, b.Detail = paid.ID, "Top-up (t)"
		return b
	}
	own := bonus(journal.KindBonus, 10)
	own.Bucket = "north/1/2"
	e.Add(Epoch(), own, bonus(journal.KindBonus, 5), bonus(journal.KindBonusBack, 4))
	w.Ingest(e, e.All())
	state := w.Bucket("u1")
	if l := state.Leases[0]; l.Totals.T != 5 || l.Totals.S != 4 {
		t.Errorf("money's lease %+v, want T 5, S 4", l.Totals)
	}
	made, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) (bool, error) {
		states, err := w.Backend.Buckets(tx).Load(ctx, []string{"north/1/2"})
		return len(states) == 1 && states[0].Given && states[0].Leases[0].Totals.T == 10, err
	})
	if err != nil || !made {
		t.Errorf("the bonus bucket is not there as an allowance of 10: %v", err)
	}
	if books := w.balances("EUR", journal.Allowances); books[journal.Allowances] != 11 {
		t.Errorf("books %v, want gifts of 11", books)
	}
	s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
	w.must(err)
	if s.Closing != 107-100+11 {
		t.Errorf("the statement closes at %s", s.Closing)
	}
	w.CheckBooks()
}
