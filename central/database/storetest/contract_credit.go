package storetest

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
	"meridian/internal/pure/why"
)

// stands checks u1's one balance, what is available, and what the region is granted and asked to return. It also
// checks that the statement agrees, from its first line and from its opening balance, and that verify passes.
func (w *World) stands(what string, balance, available money.Amount, granted, reclaimTo int64) {
	w.T.Helper()
	b, err := inTx(w, func(ctx context.Context, tx store.Tx) (payments.Balance, error) {
		return w.Payments.BalanceTx(ctx, tx, "a-u1")
	})
	w.must(err)
	l := w.Bucket("u1").Leases[0]
	if b.Balance != balance || b.Available != available || l.Totals.G != granted || l.ReclaimTo != reclaimTo {
		w.T.Errorf("%s: balance %d, available %d, granted %d, reclaim to %d; want %d, %d, %d, %d", what, b.Balance,
			b.Available, l.Totals.G, l.ReclaimTo, balance, available, granted, reclaimTo)
	}
	for _, from := range []int64{0, 1 << 62} {
		s, err := w.Statement.Of(w.Ctx, "a-u1", from, 0)
		if w.must(err); s.Closing-s.DebtClosing != balance {
			w.T.Errorf("%s: the statement from %d closes at %d less %d, want %d", what, from, s.Closing, s.DebtClosing, balance)
		}
	}
	w.CheckBooks()
	w.Drain()
	for _, f := range verify.Check(w.Ctx, w.Reader(), nil, nil, verify.Options{}) {
		if !f.OK {
			w.T.Errorf("%s: %s: %s", what, f.ID, f.Detail)
		}
	}
}

func (w *World) limit(amount money.Amount) {
	w.T.Helper()
	w.must(w.Backend.Do(w.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
		return w.Payments.SetCreditLimitTx(ctx, tx, payments.CreditLimit{Account: "a-u1", Amount: amount, Postpaid: true})
	}))
}

func (w *World) adjust(key string, kind payments.AdjustmentKind, amount money.Amount) error {
	return w.Backend.Do(w.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
		_, err := w.Payments.AdjustTx(ctx, tx, payments.Adjustment{Key: key, Account: "a-u1", Kind: kind, Amount: amount, Reason: "for " + key})
		return err
	})
}

// sender returns a function that ingests further entries of region north.
func (w *World) sender() func(...journal.Entry) {
	e := NewEdge("north")
	e.Add(Epoch())
	w.Ingest(e, e.All())
	return func(entries ...journal.Entry) {
		w.T.Helper()
		first := uint64(len(e.Raw) + 1)
		e.Add(entries...)
		w.Ingest(e, e.Batch(first, uint64(len(e.Raw))))
	}
}

func unpaidFee(start, amount int64) journal.Entry {
	return journal.Entry{Kind: journal.KindOwed, Account: "a-u1", Subscription: "s-u1", Unit: "EUR", Amount: amount, Ref: fmt.Sprint("s-u1/monthly/", start)}
}

func testCreditLimit(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	send := w.sender()
	w.limit(100)
	w.stands("a limit is no money", 0, 100, 100, 0)
	if l := newestLease(w, "north", "a-u1/cash"); l.CreditLimit != 100 || !l.Postpaid {
		t.Errorf("the feed says %+v", l)
	}
	send(fee("u1", 1000, 60))
	w.limit(30)
	w.stands("lowered below what is used", -60, 0, 100, 40)
	send(Moved(journal.KindReturned, "u1", 40))
	w.Deposit("u1", "k1", 50)
	w.stands("a payment restores the new limit", -10, 20, 120, 40)
	if err := w.adjust("out", payments.Payout, 1); !fault.Is(err, fault.Conflict) {
		t.Errorf("credit was paid out: %v", err)
	}
	s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
	if w.must(err); len(s.Lines) != 2 || s.Credits != 50 {
		t.Errorf("the statement shows the limit: %+v", s.Lines)
	}
	_, err = w.Orders.Place(w.Ctx, feed.Order{ID: "end", Subscription: "s-u1", Action: feed.ActionTerminate})
	w.must(err)
	w.Drain()
	send(ended("u1", "end"))
	w.stands("the last termination withdraws the limit", -10, 0, 120, 60)
}

func withUsageLimit(t *testing.T, open Opener) *World {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.must(w.Backend.Do(w.Ctx, "test", func(ctx context.Context, tx store.Tx) error {
		return w.Payments.SetCreditLimitTx(ctx, tx, payments.CreditLimit{Account: "a-u1", Amount: 50, UsageOnly: true})
	}))
	return w
}

func testUsageLimit(t *testing.T, open Opener) {
	w := withUsageLimit(t, open)
	send := w.sender()
	uncounted := func(start int64) journal.Entry {
		e := unpaidFee(start, 60)
		e.Detail = journal.WithUncounted("", 60)
		return e
	}
	send(uncounted(1000))
	w.stands("an uncounted fee is not reclaimed", -60, 50, 50, 0)
	send(uncounted(2000), fee("u1", 3000, 50), unpaidFee(3000, 10))
	w.stands("the third fee counts", -180, 0, 50, 0)
	w.Deposit("u1", "k1", 40)
	w.stands("a payment restores the limit first", -140, 30, 80, 0)
	w.Deposit("u1", "k2", 80)
	w.stands("and then pays the fees", -60, 50, 100, 0)
	if l := newestLease(w, "north", "a-u1/cash"); !l.UsageLimit || l.FeesUncounted != 120 || l.FeesCleared != 60 {
		t.Errorf("the feed says %+v", l)
	}
	w.limit(50)
	w.stands("a fixed limit counts them at once", -60, 0, 100, 50)

	w = withUsageLimit(t, open)
	send = w.sender()
	send(uncounted(1000))
	refund, counted := fee("u1", 1500, 30), fee("u1", 1500, 10)
	refund.Kind, refund.At, counted.At = journal.KindCredit, start+3_000_000, start+3_000_000
	send(refund, counted)
	w.stands("a refund pays uncounted fees, not the counted fee after it", -40, 40, 50, 30)

	w = withUsageLimit(t, open)
	spent, owed := fee("u1", 3000, 30), unpaidFee(3000, 30)
	spent.Detail, owed.Detail = journal.WithCapped("", 30), journal.WithCapped("", 30)
	w.sender()(uncounted(1000), fee("u1", 2000, 20), spent, owed)
	w.stands("a capped fee gives its credit back if nothing is overdue on its arrival", -140, 30, 80, 0)
}

func testOverrunIsCollected(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	send := w.sender()
	collect := w.Regions.Collect
	w.Regions.Collect = nil
	send(unpaidFee(1000, 30))
	w.Regions.Collect = collect
	w.stands("as an earlier release stored it", -30, 0, 0, 0)
	w.Deposit("u1", "k1", 20)
	w.stands("a payment clears debt first", -10, 0, 0, 0)
	w.Deposit("u1", "k2", 50)
	w.stands("the rest is granted", 40, 40, 40, 0)
	send(unpaidFee(2000, 15))
	w.stands("a new debt is reclaimed", 25, 25, 40, 15)
	reversed := Overrun("u1", 5, "owed")
	reversed.Kind = journal.KindReversed
	owes := func(what string, owed, granted, reclaimTo int64) {
		t.Helper()
		if s := w.Bucket("u1"); s.Owed != owed || s.Leases[0].Totals.G != granted || s.Leases[0].ReclaimTo != reclaimTo {
			t.Errorf("%s: %+v", what, s)
		}
		w.CheckBooks()
	}
	send(reversed)
	owes("a reversal releases it", 10, 40, 10)
	send(Moved(journal.KindReturned, "u1", 10))
	owes("the region has paid it", 0, 40, 10)
	send(reversed)
	owes("a reversal after the payment is refunded", 0, 45, 10)
	w.explainsAll("owed, owed, debt_paid, overrun")
}

// explainsAll checks that u1's statement has lines of the kinds, and that the centre's own lines have an explanation.
func (w *World) explainsAll(kinds string) {
	w.T.Helper()
	s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
	w.must(err)
	found := ""
	for _, l := range s.Lines {
		if found += string(l.Kind) + ","; strings.HasPrefix(l.Source, "entry/") {
			continue
		}
		for _, language := range why.Languages() {
			if a, err := w.Explain.Of(w.Ctx, l.Source, language); err != nil || a.Sentence == "" || a.Account != "a-u1" {
				w.T.Errorf("%s in %s: %+v, %v", l.Source, language, a, err)
			}
		}
	}
	for kind := range strings.SplitSeq(kinds, ", ") {
		if !strings.Contains(found, kind+",") {
			w.T.Errorf("no line is of kind %s: %s", kind, found)
		}
	}
}

func testAdjustments(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	send := w.sender()
	kinds := []payments.AdjustmentKind{payments.ManualCharge, payments.LateFee, payments.InvoiceTax, payments.DebitNote, payments.PaidFor,
		payments.ManualCredit, payments.CreditNote, payments.WriteOff, payments.PaidBy}
	for range 2 {
		for i, kind := range kinds {
			w.must(w.adjust(fmt.Sprint(i), kind, 10))
		}
	}
	w.stands("five debits without funds and four credits, each once", -10, 0, 0, 0)
	if err := w.adjust("0", payments.ManualCharge, 11); !fault.Is(err, fault.Conflict) {
		t.Errorf("a key with another amount: %v", err)
	}
	books := w.balances("EUR", journal.TaxPayable, journal.BadDebt, journal.LateFees, journal.Cash, journal.Transfers)
	if books[journal.TaxPayable] != -10 || books[journal.BadDebt] != 10 || books[journal.LateFees] != -10 ||
		books[journal.Cash] != 0 || books[journal.Transfers] != 0 {
		t.Errorf("books %v", books)
	}
	w.Deposit("u1", "k1", 50)
	w.must(w.adjust("out", payments.Payout, 15))
	w.stands("a payout is reclaimed", 25, 25, 40, 15)
	send(Moved(journal.KindBonus, "u1", 8))
	if err := w.adjust("bonus", payments.Payout, 26); !fault.Is(err, fault.Conflict) {
		t.Errorf("a bonus was paid out: %v", err)
	}
	w.must(w.adjust("rest", payments.Payout, 25))
	w.explainsAll("manual_charge, late_fee, invoice_tax, debit_note, manual_credit, credit_note, write_off, payout")
}
