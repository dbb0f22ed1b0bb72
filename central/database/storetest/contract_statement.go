package storetest

import (
	"fmt"
	"slices"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// closesAt checks that u1's statement closes at a balance, and that a later one opens with it.
func (w *World) closesAt(what string, balance money.Amount) {
	w.T.Helper()
	for _, from := range []int64{0, 1 << 62} {
		s, err := w.Statement.Of(w.Ctx, "a-u1", from, 0)
		w.must(err)
		if s.Closing-s.DebtClosing != balance {
			w.T.Errorf("%s: the statement from %d closes at %d less %d, want %d", what, from, s.Closing, s.DebtClosing, balance)
		}
	}
}

func testStatementOfOfflineCredit(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	send := w.sender()
	send(Moved(journal.KindBorrowed, "u1", 40))
	w.closesAt("a loan is no money", 0)
	send(fee("u1", 1000, 29))
	w.closesAt("the loan has paid a fee", -29)
	send(Moved(journal.KindRepaid, "u1", 11))
	w.closesAt("the unused part is withdrawn", -29)
	w.Deposit("u1", "k1", 50)
	w.closesAt("a payment is on its way to the region", 21)
	send(Moved(journal.KindRepaid, "u1", 29))
	w.closesAt("the loan is repaid", 21)
}

func testStatementOfSplitFees(t *testing.T, open Opener) {
	w := NewWorld(t, open)
	w.Subscriber("u1", "north")
	w.Deposit("u1", "k1", 100)
	send := w.sender()
	const bonus = "north/1/2"
	part := func(kind journal.Kind, bucket, component string, amount int64) journal.Entry {
		e := Moved(kind, "u1", amount)
		e.Bucket, e.Ref, e.At = bucket, "s-u1/"+component+"/1000", start+60_000_000
		return e
	}
	send(journal.Entry{Kind: journal.KindBonus, Account: "a-u1", Bucket: bonus, Unit: "EUR", Amount: 15, Ref: "k1"},
		part(journal.KindOneTime, bonus, "setup", 10), part(journal.KindOneTime, "a-u1/cash", "setup", 20),
		part(journal.KindRecurring, "a-u1/cash", "router", 30),
		part(journal.KindRecurring, bonus, "monthly", 5), part(journal.KindRecurring, "a-u1/cash", "monthly", 50),
		part(journal.KindOwed, "", "monthly", 9),
		part(journal.KindOwed, "", "tv", 7))
	s, err := w.Statement.Of(w.Ctx, "a-u1", start+60_000_000, 0)
	w.must(err)
	var got []string
	for _, l := range s.Lines {
		got = append(got, fmt.Sprintf("%s %s %d %d %s", l.Kind, l.Text, l.Amount, l.Owed, l.Source))
	}
	want := []string{
		"one_time s-u1/setup/1000 -30 0 entry/north/1/3",
		"recurring s-u1/router/1000 -30 0 entry/north/1/5",
		"recurring s-u1/monthly/1000 -55 9 entry/north/1/6",
		"owed s-u1/tv/1000 0 7 entry/north/1/9",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the lines are %q, want %q", got, want)
	}
	w.closesAt("after the fees", -16)
}
