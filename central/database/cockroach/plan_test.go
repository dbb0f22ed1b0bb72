package cockroach_test

import (
	"context"
	"fmt"
	"testing"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/testdb"
	"meridian/internal/pure/journal"
)

// PostgreSQL takes a table in which it last saw only dead rows for empty, however it has grown. It then
// went through the entries for each posting, until the statement's time was over.
func TestDebtIsSummedWhateverTheStatisticsSay(t *testing.T) {
	const entries = 6000
	url := testdb.New(t)
	db := open(t, url, cockroach.DefaultConfig())
	if err := db.Migrate(t.Context()); err != nil {
		t.Fatal(err)
	}
	postings := fmt.Sprintf(`INSERT INTO postings (source, n, account, unit, amount)
		SELECT 'entry/north/1/' || i::TEXT, 0, '%sa', 'EUR', 3 FROM generate_series(1, %d) AS i`, journal.Receivable, entries)
	for _, sql := range []string{postings, `DELETE FROM postings WHERE n = 0`, `ANALYZE postings`, postings,
		fmt.Sprintf(`INSERT INTO ledger_entries (region, epoch, seq, raw, hash, kind, account, subscription, bucket, unit, amount, at_us, session, cut, ref, suspense)
			SELECT 'north', 1, i, '', '', %d, 'a', '', '', 'EUR', 3, i, '', 0, '', false FROM generate_series(1, %d) AS i`, journal.KindOverrun, entries),
	} {
		execSQL(t, url, sql)
	}
	owed, err := store.Read(t.Context(), db, "test", func(ctx context.Context, tx store.Tx) (int64, error) {
		return db.Ledger(tx).OwedBefore(ctx, "a", "EUR", entries+1)
	})
	if err != nil || owed != 3*entries {
		t.Errorf("%d is owed: %v", owed, err)
	}
}
