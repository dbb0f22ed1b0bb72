package suite_test

import (
	"context"
	"math"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/statements/statement"
	"meridian/central/database/db"
	"meridian/central/database/testdb"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

// cost returns a statement, and how many rows and index entries PostgreSQL read for it.
// CockroachDB has no such count, so it is 0 there.
func (w *archiveWorld) cost(account string, from, to int64) (s *statement.Statement, rows int64) {
	w.T.Helper()
	testkit.Must(w.T, w.Env.DB.View(w.T.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		read := `SELECT sum(pg_stat_get_xact_tuples_returned(c.oid))::INT8 FROM pg_class AS c
			WHERE c.relkind IN ('r', 'i') AND c.relname ~ '^(ledger_entries|postings|journals|archived_usage|account_checkpoints)'`
		if testdb.Cockroach(w.T) {
			read = `SELECT 0::INT8`
		}
		before, err := db.Value[int64](ctx, tx, "test", read)
		if err != nil {
			return err
		}
		if s, err = w.Env.Core.Statement.OfTx(ctx, tx, account, from, to); err != nil {
			return err
		}
		after, err := db.Value[int64](ctx, tx, "test", read)
		rows = after - before
		return err
	}))
	return s, rows
}

// Two accounts have the same usage in October. One also has nine months before it.
//
//meridian:deep
//meridian:norace
func TestAStatementsCostDoesNotGrowWithAge(t *testing.T) {
	w := startArchive(t)
	old, young := w.Subscriber("Anna", "anna", "north", "100.00"), w.Subscriber("Omar", "omar", "north", "100.00")
	from, to := in2025("10-09 21:00"), in2025("10-19 21:00")
	var before, all, owed money.Amount
	for end := in2025("01-02 00:00"); end.Before(in2025("10-31 00:00")); end = end.Add(6 * time.Hour) {
		if w.north.Add(usage(old, end, 1000)...); end.Month() == time.October {
			w.north.Add(usage(young, end, 1000)...)
		}
		if all += 1000; end.Before(from) {
			before += 1000
		}
		if end.YearDay()%30 == 3 && end.Hour() == 0 && end.Before(in2025("10-01 00:00")) {
			w.north.Add(overrun(old, end.Add(time.Minute), 5, "owed")...)
			owed += 5
		}
	}
	w.north.Ingest(testkit.Watermark(in2025("11-01 00:00")))
	check := func(when string, cheap bool) {
		t.Helper()
		cheap = cheap && !testdb.Cockroach(t) // there, only the amounts are checked
		for _, c := range []struct {
			from, to int64
			opening  money.Amount
		}{{from.UnixMicro(), to.UnixMicro(), -before}, {1 << 62, math.MaxInt64, 100*money.Micro - all}} {
			s, oldRows := w.cost(old.Account, c.from, c.to)
			_, youngRows := w.cost(young.Account, c.from, c.to)
			if s.Opening-s.DebtOpening != c.opening-owed {
				t.Errorf("%s: the statement from %d opens with %s and a debt of %s", when, c.from, s.Opening, s.DebtOpening)
			}
			// The old account has 2400 entries. Its debt costs a second pass over its month, of at most 250.
			if t.Logf("%s: %d rows against %d", when, oldRows, youngRows); cheap && (youngRows == 0 || oldRows > 2*youngRows+20 || oldRows > 500) {
				t.Errorf("%s: the statement from %d reads %d rows of the old account and %d of the young one", when, c.from, oldRows, youngRows)
			}
		}
	}
	check("while the checkpoints may lag", false)
	w.ready()
	check("with checkpoints", true)
	w.job("/v1/archive/run", `{"before":"2025-01-20T00:00:00+03:00"}`)
	check("with an archive", true)

	// A region that was offline delivers an entry of a month that has its checkpoint.
	w.north.Ingest(usage(old, in2025("05-05 05:05"), 1)...)
	before, all = before+1, all+1
	check("with an old entry that has just arrived", false)
	w.ready()
	check("with that entry in the checkpoints", true)
	testkit.Must(t, w.checkSums())
}
