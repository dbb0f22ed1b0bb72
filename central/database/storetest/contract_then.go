package storetest

import (
	"context"
	"reflect"
	"testing"

	"meridian/central/base/store"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// What the entries before an instant have done to each bucket is summed by kind: others' entries, and
// those since, are not in it.
func testBucketsBefore(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Subscriber("u2", "north")
	w.Deposit("u1", "k", 5*money.Micro)
	w.Deposit("u2", "k2", 5*money.Micro)
	gave := func(amount int64) journal.Entry {
		return journal.Entry{Kind: journal.KindGiven, Account: "a-u1", Subscription: "s-u1", Bucket: "north/1/2", Unit: "bytes", Amount: amount, Ref: "s-u1/1795219200", Detail: "daily"}
	}
	e := NewEdge("north")
	e.Add(Epoch(), gave(100), Charge("u1", 7), Charge("u2", 1000), Charge("u1", 8), gave(50), Charge("u1", 9))
	w.Ingest(e, e.All())
	at := func(seq int64) int64 { return start + seq*1_000_000 }
	for _, c := range []struct {
		before int64
		want   []journal.Total
	}{
		{at(2), nil},
		{at(7), []journal.Total{
			{Subscription: "s-u1", Bucket: "a-u1/cash", Unit: "EUR", Kind: journal.KindCharge, Amount: 15, First: at(3), Last: at(5)},
			{Subscription: "s-u1", Bucket: "north/1/2", Unit: "bytes", Kind: journal.KindGiven, Amount: 150, First: at(2), Last: at(6)},
		}},
	} {
		w.must(w.Backend.Do(w.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
			got, err := w.Backend.Ledger(tx).BucketsBefore(ctx, "a-u1", c.before)
			if len(got)+len(c.want) > 0 && !reflect.DeepEqual(got, c.want) {
				t.Errorf("before %d: %+v, want %+v", c.before, got, c.want)
			}
			return err
		}))
	}
}
