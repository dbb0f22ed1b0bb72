package storetest

import (
	"context"
	"testing"

	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// Drill: a region burnt down that had given bonuses for payments, in entries that the
// centre never had. One counts whose order a late entry answers: it went to a balance of
// its own, which has an end, so that nothing of it becomes money without one. One counts
// for nothing of which nobody says that its order was carried out, and neither does what
// was taken back of it. One for a newcomer counts like others.
//
//	200 paid in, all of it in suspense
//	late: a bonus of 10, all of it taken; a bonus of 15 without an answer, 15 taken back of it; 5 for a newcomer
//	200 + 10 − 10 + 5: 205 are u1's
func testLateBonus(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	o := Offering("prepaid")
	o.Promotions = []tariff.Promotion{{ID: "t", Name: "Top-up", Kind: tariff.TopUpBonus, Bonus: []tariff.BonusTier{{Percent: tariff.Hundred / 10}}},
		{ID: "f", Name: "Friend", Kind: tariff.Referral, Bonus: []tariff.BonusTier{{Amount: 5}}}}
	_, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{o})
	w.must(err)
	w.Subscriber("u1", "north")
	paid := []payments.Payment{w.Deposit("u1", "k1", 100), w.Deposit("u1", "k2", 100)}
	w.Subscriber("u2", "north", "a-u1")
	w.Deposit("u2", "k3", 1)
	e := NewEdge("north")
	e.Add(Epoch())
	w.Ingest(e, e.All())
	bonus := func(kind journal.Kind, of int, amount int64) journal.Entry {
		b := Moved(kind, "u1", amount)
		b.Ref, b.Detail = paid[of].ID, "Top-up (t)"
		return b
	}
	own, used := bonus(journal.KindBonus, 0, 10), Moved(journal.KindRecurring, "u1", 10)
	own.Bucket = journal.BucketName("north", 1, 2)
	used.Bucket = own.Bucket
	answer := journal.Entry{Kind: journal.KindOrder, Account: "a-u1", Subscription: "s-u1", Ref: "bonus/" + paid[0].ID, Detail: "executed"}
	friend, carried := Moved(journal.KindBonus, "u1", 5), answer
	friend.Ref, friend.Detail, carried.Ref = "referral/a-u2", "Friend (f)", "referral/a-u2"
	e.Add(own, answer, used, bonus(journal.KindBonus, 1, 15), bonus(journal.KindBonusBack, 1, 15), friend, carried)
	w.closed()
	_, err = w.take(e, 2, 8)
	w.must(err)
	w.approve(e)
	w.settleLate()
	w.wantLate("bonuses", map[uint64]string{2: "10 0 0", 4: "10 0 0", 5: "0 0 15", 6: "0 0 15", 7: "5 0 0"})
	w.green("settled")
	if books := w.balances("EUR", journal.CustomerPrepaid+"a-u1"); books[journal.CustomerPrepaid+"a-u1"] != -205 {
		t.Errorf("books %v, want 205 of u1", books)
	}
	given, err := store.Read(w.Ctx, w.Backend, "test", func(ctx context.Context, tx store.Tx) (bool, error) {
		states, err := w.Backend.Buckets(tx).Load(ctx, []string{own.Bucket})
		return len(states) == 1 && states[0].Given, err
	})
	if err != nil || !given {
		t.Errorf("the bonus went to a balance that is an allowance: %t, %v", given, err)
	}
}
