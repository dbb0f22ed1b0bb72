package storetest

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/regions"
	"meridian/central/core/rerating"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// take uploads entries first…last of a disk's ledger.
func (w *World) take(e *Edge, first, last uint64) (regions.Taken, error) {
	return inTx(w, func(ctx context.Context, tx store.Tx) (regions.Taken, error) {
		return w.Regions.TakeLateTx(ctx, tx, regions.LateBatch{Region: "north", Epoch: e.Epoch, First: first, Previous: e.Hashes[first-1], Entries: e.Raw[first-1 : last]})
	})
}

// closed closes the region.
func (w *World) closed() {
	w.T.Helper()
	_, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.Closing, error) {
		return w.Regions.CloseTx(ctx, tx, "north", "the site burnt down")
	})
	w.must(err)
}

// approve lets late entries of epoch 1 up to the last be settled.
func (w *World) approve(e *Edge) {
	w.T.Helper()
	last := uint64(len(e.Raw))
	_, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.LateLedger, error) {
		return w.Regions.ApproveLateTx(ctx, tx, "north", 1, last, e.Hashes[last], 0, "a disk was found")
	})
	w.must(err)
}

// settleLate settles, until nothing is left, and once more.
func (w *World) settleLate() (lines []regions.LateLine, odd []regions.LateEntry) {
	w.T.Helper()
	for more, again := true, false; more || !again; {
		out, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.SettledLate, error) {
			return w.Regions.SettleLateTx(ctx, tx, "north", 1, "")
		})
		w.must(err)
		if again && (out.Accounts > 0 || len(out.Lines) > 0) {
			w.T.Errorf("settled again: %+v", out)
		}
		again = !more
		more = out.LateReport.More
		lines, odd = append(lines, out.Lines...), append(odd, out.Odd...)
	}
	return lines, odd
}

// wantLate holds what became of a late entry against "counted lost void".
func (w *World) wantLate(what string, want map[uint64]string) {
	w.T.Helper()
	list, err := inTx(w, func(ctx context.Context, tx store.Tx) ([]regions.LateEntry, error) {
		return w.Backend.Regions(tx).LateEntries(ctx, "north", 1, 0, 100)
	})
	w.must(err)
	for i := range list {
		e := &list[i]
		if got := fmt.Sprintf("%d %d %d", e.Counted, e.Lost, e.Void); want[e.Seq] != "" && got != want[e.Seq] {
			w.T.Errorf("%s: late entry %d (%s of %d) counts %s (%s), want %s", what, e.Seq, e.Entry.Kind, e.Entry.Amount, got, e.Why, want[e.Seq])
		}
	}
}

// green runs V1–V9 and holds the statement of u1 against the books.
func (w *World) green(what string) {
	w.T.Helper()
	w.CheckBooks()
	w.Drain()
	for _, f := range verify.Check(w.Ctx, w.Reader(), nil, nil, verify.Options{}) {
		if !f.OK {
			w.T.Errorf("%s: %s: %s", what, f.ID, f.Detail)
		}
	}
	w.statement(what)
}

// statement holds that of u1 against the books, and the next one against it.
func (w *World) statement(what string) {
	w.T.Helper()
	s, err := w.Statement.Of(w.Ctx, "a-u1", 0, 0)
	w.must(err)
	if owed := -w.balances("EUR", journal.CustomerPrepaid+"a-u1")[journal.CustomerPrepaid+"a-u1"]; int64(s.Closing) != owed {
		w.T.Errorf("%s: the statement closes with %d, the books owe %d", what, s.Closing, owed)
	}
	debts := w.balances("EUR", journal.Receivable+"a-u1", journal.OfflineAllowance+"a-u1")
	if debt := debts[journal.Receivable+"a-u1"] + debts[journal.OfflineAllowance+"a-u1"]; int64(s.DebtClosing) != debt {
		w.T.Errorf("%s: the statement closes with a debt of %d, the books have %d", what, s.DebtClosing, debt)
	}
	later, err := w.Statement.Of(w.Ctx, "a-u1", s.To+1_000_000, 0)
	w.must(err)
	if later.Opening != s.Closing || later.DebtOpening != s.DebtClosing {
		w.T.Errorf("%s: the next statement opens with %d and %d owed, this one closes with %d and %d", what, later.Opening, later.DebtOpening, s.Closing, s.DebtClosing)
	}
}

// Drill: a region burnt down. A disk is found later, with entries that the centre never
// had; they are settled before anybody founds the region anew.
//
//	u1: 100 paid in, 20 + 10 spent: 70 in suspense
//	late: 5 taken, a fee of 20, 8 paid at the counter, 4 lent, a fee of 3 that nothing could pay, 2 given back of an earlier one
//	70 + 8 + 4 + 2 − 5 − 20 = 59 come back; 4 of them repay the loan: 55 are u1's, 3 are owed
func testLateEntries(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 100)
	e := NewEdge("north")
	owed := Moved(journal.KindOwed, "u1", 3)
	owed.Bucket = ""
	e.Add(Epoch(), fee("u1", 1000, 20), Moved(journal.KindOrderDebit, "u1", 10))
	w.Ingest(e, e.All())
	e.Add(Moved(journal.KindRecurring, "u1", 5), fee("u1", 2000, 20), Moved(journal.KindTaken, "u1", 8), Moved(journal.KindBorrowed, "u1", 4), owed, Moved(journal.KindCredit, "u1", 2))
	if _, err := w.take(e, 4, 9); !fault.Is(err, fault.NotFound) {
		t.Errorf("late entries of an epoch that lives: %v", err)
	}
	w.closed()
	w.uploads(e)
	w.suspense("uploaded: nothing is posted", 0, 70)
	last := uint64(9)
	refused := func(what string, through uint64, hash journal.Hash) {
		t.Helper()
		if _, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.LateLedger, error) {
			return w.Regions.ApproveLateTx(ctx, tx, "north", 1, through, hash, 0, "x")
		}); !fault.Is(err, fault.Conflict) {
			t.Errorf("%s: %v", what, err)
		}
	}
	refused("beyond the last", 10, e.Hashes[9])
	refused("an accepted one", 3, e.Hashes[3])
	refused("another hash", last, e.Hashes[8])
	if _, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.SettledLate, error) {
		return w.Regions.SettleLateTx(ctx, tx, "north", 1, "")
	}); !fault.Is(err, fault.Conflict) {
		t.Errorf("settled before anybody approved: %v", err)
	}
	report, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.LateReport, error) {
		return w.Regions.LateReportTx(ctx, tx, "north", 1, "")
	})
	w.must(err)
	w.approve(e)
	if _, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.Suspended, error) {
		return w.Regions.ReleaseSuspenseTx(ctx, tx, "north", 1, "")
	}); !fault.Is(err, fault.Conflict) {
		t.Errorf("given back before the late entries were settled: %v", err)
	}
	w.suspense("approved: nothing is posted", 0, 70)
	lines, odd := w.settleLate()
	want := []regions.LateLine{
		{Account: "a-u1", Bucket: "a-u1/cash", Unit: "EUR", Suspense: 70, Spent: 25, TakenIn: 10, Borrowed: 4, Debited: 25, Credited: 14, Back: 59},
		{Account: "a-u1", Unit: "EUR", Owed: 3, Charged: 3},
	}
	if !slices.Equal(lines, want) || !slices.Equal(report.Lines, want) || len(odd) != 0 {
		t.Errorf("settled %+v\nreported %+v\nwant %+v; odd %+v", lines, report.Lines, want, odd)
	}
	w.suspense("settled, and the unpaid fee is collected", 52, 0)
	w.green("settled")
	books := w.balances("EUR", journal.Receivable+"a-u1", journal.EpochLoss, journal.RegionCash+"north", journal.OfflineAllowance+"a-u1")
	if books[journal.Receivable+"a-u1"] != 0 || books[journal.EpochLoss] != 0 || books[journal.RegionCash+"north"] != 8 || books[journal.OfflineAllowance+"a-u1"] != 0 {
		t.Errorf("books %v", books)
	}
	w.carriedOver()
}

// uploads sends the ledger's late entries in pieces, again, from another disk, and
// those of one that parted from it.
func (w *World) uploads(e *Edge) {
	w.T.Helper()
	if _, err := w.take(e, 6, 9); !fault.Is(err, fault.Conflict) {
		w.T.Errorf("a gap: %v", err)
	}
	forged, parted := NewEdge("north"), NewEdge("north")
	for i, raw := range e.Raw {
		if i == 4 {
			parted.Add(Charge("u1", 50))
		} else {
			parted.AddRaw(raw)
		}
	}
	forged.Add(Epoch(), fee("u1", 1000, 19), Moved(journal.KindOrderDebit, "u1", 10), Charge("u1", 1))
	for _, c := range []struct {
		what                   string
		disk                   *Edge
		first, last            uint64
		fresh, repeated, forks int
		seq                    uint64
	}{
		{"a part", e, 4, 6, 3, 0, 0, 6},
		{"the same once more", e, 4, 6, 0, 3, 0, 6},
		{"a disk that begins before the end", e, 1, 8, 2, 6, 0, 8},
		{"the rest", e, 9, 9, 1, 0, 0, 9},
		{"a disk that parted at 5", parted, 3, 9, 0, 2, 5, 9},
		{"and once more", parted, 5, 9, 0, 0, 0, 9},
		{"one that is not of this ledger", forged, 4, 4, 0, 0, 1, 9},
	} {
		got, err := w.take(c.disk, c.first, c.last)
		w.must(err)
		if got.New != c.fresh || got.Repeated != c.repeated || got.Forked != c.forks || got.Ledger.Seq != c.seq {
			w.T.Errorf("%s: %d new, %d repeated, %d forked, up to %d (%s); want %d, %d, %d, %d", c.what, got.New, got.Repeated, got.Forked, got.Ledger.Seq, got.Parts, c.fresh, c.repeated, c.forks, c.seq)
		}
	}
	list, err := inTx(w, func(ctx context.Context, tx store.Tx) ([]regions.Fork, error) {
		_, _, list, err := w.Regions.LateTx(ctx, tx, "north", 1, 100)
		return list, err
	})
	w.must(err)
	if len(list) != 6 || list[0].Seq != 4 || !strings.Contains(list[0].Reason, "entry 3 has hash") || !strings.Contains(list[1].Reason, "entry 5 differs") {
		w.T.Errorf("forks %+v", list)
	}
}

// carriedOver founds the region anew: the fee that a late entry charged is not charged
// again, and the customer's birthday is known.
func (w *World) carriedOver() {
	w.T.Helper()
	_, err := w.Accounts.SetBirthday(w.Ctx, accounts.NewBirthday{Subscription: "s-u1", Birthday: "12-31"})
	w.must(err)
	born := ""
	o, err := w.open(1, regions.Heir{})
	w.must(err)
	w.prepare(o)
	w.Drain()
	rows, err := w.Sequencer.Rows(w.Ctx, "north", 0, 1000)
	w.must(err)
	for i := range rows {
		entity, err := rows[i].Decode()
		w.must(err)
		if s, ok := entity.(*feed.Service); ok {
			if got, _ := json.Marshal(s.Charged); string(got) != `[{"component":"monthly","first":1000,"last":2000,"until":3000,"paid_micro":20}]` {
				w.T.Errorf("the new epoch is told of %s", got)
			}
			if s.Subscription.ID == "s-u1" {
				born = s.Subscription.Birthday
			}
		}
	}
	if born != "12-31" {
		w.T.Errorf("the new epoch is told of the birthday %q", born)
	}
	if l := w.bucketLease("u1", 2); l != 52 {
		w.T.Errorf("epoch 2 has %d of u1, want 52", l)
	}
}

func (w *World) bucketLease(name string, epoch uint64) int64 {
	s := w.Bucket(name)
	if l := s.Lease("north", epoch); l != nil {
		return l.Totals.G
	}
	return 0
}

// Drill: the next epoch was given and serves when the old disk is found. What both did
// counts once.
//
//	70 of u1 in suspense; the next epoch is ready at R, and charged the fee from R − 100 on, a session, a set-up
//	late: fee of 20 for 1000 s from R − 250: 150 s are nobody else's: 3
//	      fee of 20 for 1000 s from R − 1250: 1000 s: 20; of it 10 given back from R − 750 on, for 500 s: all of them: 10
//	      7 of a session that the next epoch charged, a set-up of 9 that it charged: 0
//	      6 of an order that is the next epoch's: 0; 5 used otherwise: 5
//	70 + 10 − 3 − 20 − 5 = 52
func testLateAfterNewEpoch(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 100)
	e := NewEdge("north")
	e.Add(Epoch(), fee("u1", 1000, 20), Moved(journal.KindOrderDebit, "u1", 10))
	w.Ingest(e, e.All())
	placed, err := w.Orders.Place(w.Ctx, feed.Order{Subscription: "s-u1", Action: feed.ActionDebit, Bucket: "a-u1/cash", Amount: 6})
	w.must(err)
	w.closed()
	o, err := w.open(1, regions.Heir{})
	w.must(err)
	if _, err := w.take(e, 3, 3); err != nil {
		t.Error(err)
	}
	early := NewEdge("north")
	early.Raw, early.Hashes = slices.Clone(e.Raw), slices.Clone(e.Hashes)
	early.Add(Moved(journal.KindRecurring, "u1", 5))
	if _, err := w.take(early, 4, 4); err != nil {
		t.Error(err)
	}
	if _, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.LateLedger, error) {
		return w.Regions.ApproveLateTx(ctx, tx, "north", 1, 4, early.Hashes[4], 0, "x")
	}); !fault.Is(err, fault.Conflict) {
		t.Errorf("approved while the next epoch is prepared: %v", err)
	}
	r := w.prepare(o).ReadyAt / 1e6
	again, once, debit, answer := Charge("u1", 7), Moved(journal.KindOneTime, "u1", 9), Moved(journal.KindOrderDebit, "u1", 6), journal.Entry{Kind: journal.KindOrder, Account: "a-u1", Subscription: "s-u1", Ref: placed.ID, Detail: "executed"}
	again.Session.ID, once.Ref, debit.Ref = "both", fmt.Sprintf("s-u1/set-up/%d", r-300), placed.ID
	back := Moved(journal.KindCredit, "u1", 10)
	back.Ref = fmt.Sprintf("s-u1/monthly/%d", r-750)
	next := NewEdge("north")
	next.Epoch = 2
	newer := fee("u1", r-100, 20)
	record := Usage("u1", 70)
	record.Usage.CumulativeIn = 70
	record.Session, record.Usage.Slices = again.Session, []rating.Slice{{Rule: "usage", Quantity: 70, Amount: 7}}
	next.Add(began(e, 3), newer, record, again, once)
	w.Deposit("u1", "k2", 100)
	b := next.All()
	b.Term = 1
	w.Ingest(next, b)
	e = early
	e.Add(fee("u1", r-1250, 20), back, fee("u1", r-250, 20), record, again, once, debit, answer)
	if _, err := w.take(e, 4, 12); err != nil {
		t.Fatal(err)
	}
	w.suspense("uploaded", 0, 70)
	w.approve(e)
	lines, odd := w.settleLate()
	w.wantLate("after a new epoch", map[uint64]string{4: "5 0 0", 5: "20 0 0", 6: "10 0 0", 7: "3 0 17", 9: "0 0 7", 10: "0 0 9", 11: "0 0 6"})
	if len(lines) != 1 || lines[0].Back != 52 || lines[0].Void != 39 || lines[0].Debited != 28 || len(odd) != 5 {
		t.Errorf("lines %+v, odd %+v", lines, odd)
	}
	if got := w.bucketLease("u1", 2); got != 152 {
		t.Errorf("epoch 2 has %d of u1, want 100 + 52", got)
	}
	w.suspense("settled", 0, 0)
	w.green("settled")
}

// Drill: what was in suspense was given back as a loss before the disk was found. What
// its entries spent is the operator's; what they took in is the subscriber's.
//
//	late: 5 taken: lost; 8 paid at the counter; 10 taken: 8 of them paid for; an allowance of 5000, 1200 of it used: the rest lapses
func testLateAfterLoss(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 100)
	e := NewEdge("north")
	e.Add(Epoch(), fee("u1", 1000, 20), Moved(journal.KindOrderDebit, "u1", 10))
	w.Ingest(e, e.All())
	w.closed()
	_, err := inTx(w, func(ctx context.Context, tx store.Tx) (regions.Closing, error) {
		return w.Regions.AllowReleaseTx(ctx, tx, "north", 0, "no disk was found")
	})
	w.must(err)
	_, err = inTx(w, func(ctx context.Context, tx store.Tx) (regions.Suspended, error) {
		return w.Regions.ReleaseSuspenseTx(ctx, tx, "north", 0, "")
	})
	w.must(err)
	own := func(seq uint64, kind journal.Kind, amount int64) journal.Entry {
		return journal.Entry{Kind: kind, Account: "a-u1", Subscription: "s-u1", Bucket: journal.BucketName("north", 1, seq), Unit: "bytes", Amount: amount, Detail: "bundle"}
	}
	strange := Moved(journal.KindRecurring, "u1", 9)
	strange.Bucket = "a-u2/cash"
	record, used := Usage("u1", 1200), own(7, journal.KindCharge, 1200)
	record.Usage.CumulativeIn, used.Session, used.Cut = 1200, record.Session, record.Cut
	record.Usage.Parts = []journal.UsagePart{{Component: "usage", Uses: []rating.Use{{Quantity: 1200}}, Slices: []journal.PaidSlice{{Rule: "usage", Quantity: 1200, Bucket: used.Bucket}}}}
	e.Add(Moved(journal.KindRecurring, "u1", 5), Moved(journal.KindTaken, "u1", 8), Moved(journal.KindRecurring, "u1", 10), own(7, journal.KindGiven, 5000), record, used, strange, Moved(journal.KindExpired, "u1", 11))
	if _, err := w.take(e, 1, 11); err != nil {
		t.Fatal(err)
	}
	w.approve(e)
	w.settleLate()
	w.wantLate("after a loss", map[uint64]string{4: "0 5 0", 5: "8 0 0", 6: "8 2 0", 7: "5000 0 0", 9: "1200 0 0", 10: "0 0 9", 11: "0 0 11"})
	w.suspense("settled", 70, 0)
	w.green("settled")
	if got := w.balances("EUR", journal.EpochLoss); got[journal.EpochLoss] != 7 {
		t.Errorf("lost %v, want 7", got)
	}
	if got := w.balances("bytes", journal.CustomerPrepaid+"a-u1"); got[journal.CustomerPrepaid+"a-u1"] != 0 {
		t.Errorf("an allowance of the ended epoch is left: %v", got)
	}
}

// Usage that late entries charged is not charged again when a report of the same session,
// which the next epoch put in quarantine, is priced.
//
//	1.0 GB accepted, 0.3 GB settled from late entries, 1.5 GB reported: 0.2 GB are owed, at 1.00 a GB
func testLateUsageIsChargedOnce(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 5*money.Micro)
	_, err := w.Catalog.Publish(w.Ctx, []tariff.Offering{Offering("prepaid")})
	w.must(err)
	v1, err := inTx(w, func(ctx context.Context, tx store.Tx) (tariff.Offering, error) {
		list, err := w.Backend.Catalog(tx).Versions(ctx, "", 0, 1)
		return list[0].Offering, err
	})
	w.must(err)
	e := NewEdge("north")
	e.Add(Epoch())
	e.Add(cut(1, 0, 1000, &v1, money.Micro, 0, "")...)
	w.Ingest(e, e.All())
	w.closed()
	e.Add(cut(2, 1000, 300, &v1, 300_000, 0, "")...)
	if _, err := w.take(e, 4, 5); err != nil {
		t.Fatal(err)
	}
	w.approve(e)
	w.settleLate()
	o, err := w.open(1, regions.Heir{})
	w.must(err)
	w.prepare(o)
	next := NewEdge("north")
	next.Epoch = 2
	report := Usage("u1", 1500*mega)
	report.Kind, report.Cut, report.Usage.Number, report.Usage.CumulativeIn = journal.KindQuarantine, 0, 0, 1500*mega
	next.Add(began(e, 3), report)
	b := next.All()
	b.Term = 1
	w.Ingest(next, b)
	got, err := inTx(w, func(ctx context.Context, tx store.Tx) (rerating.Report, error) {
		return w.Rerating.PageTx(ctx, tx, rerating.Request{Offering: "prepaid", Version: 1, Corrected: 2, Account: "a-u1", To: start + 3600e6, Undercharge: rerating.Owe, Late: true}, "run-1", "", false)
	})
	w.must(err)
	if got.Owed != 200_000 {
		t.Errorf("%s are owed, want 0.20: %+v", got.Owed, got)
	}
	w.green("rerated")
}
