package cockroach_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	entries "meridian/central/core/ledger"
	"meridian/central/database/cockroach"
	"meridian/internal/pure/journal"
)

// A large batch is written with COPY and a small one with INSERT. Both must store the same rows.
func TestLargeAndSmallBatchesStoreTheSameRows(t *testing.T) {
	db := migrated(t, cockroach.DefaultConfig())
	const n = 300
	write := func(region string, size int) error {
		records, journals := make([]entries.Record, n), make([]journal.Journal, n)
		for i := range records {
			e := &journal.Entry{
				Kind: journal.KindCharge, Account: fmt.Sprint("счёт\t\\N", i), Subscription: "s", Bucket: "b",
				Unit: "EUR", Amount: int64(i) << 40, At: -int64(i),
				Session: journal.SessionKey{NAS: "nas", ID: "a\nb", Start: 7}, Cut: uint32(i), Ref: strings.Repeat("r", i),
			}
			records[i] = entries.Record{
				Region: region, Epoch: 2, Seq: uint64(i + 1), Raw: []byte(strings.Repeat("\x00\xff", i*i)),
				Hash: journal.Hash{byte(i)}, Entry: e, Suspense: i%2 == 0,
			}
			journals[i] = journal.Transfer(fmt.Sprint(region, "/", i), int64(i), "charge", e.Account, journal.RevenueUsage, "EUR", e.Amount)
		}
		records[3].Entry = nil
		return db.Do(t.Context(), "write", func(ctx context.Context, tx store.Tx) (err error) {
			for i := 0; i < n && err == nil; i += size {
				if err = db.Ledger(tx).AppendEntries(ctx, records[i:i+size]); err == nil {
					err = db.Ledger(tx).InsertJournals(ctx, journals[i:i+size])
				}
			}
			return err
		})
	}
	if err := errors.Join(write("large", n), write("small", 10)); err != nil {
		t.Fatal(err)
	}
	for sql, want := range map[string]int{
		`SELECT (epoch, seq, raw, hash, kind, account, subscription, bucket, unit, amount, at_us, session, cut, ref, suspense)::TEXT
			FROM ledger_entries WHERE region = $1 ORDER BY seq`: n,
		`SELECT (substr(j.source, 6), j.at_us, j.kind, p.n, p.account, p.unit, p.amount)::TEXT
			FROM journals AS j JOIN postings AS p ON p.source = j.source WHERE substr(j.source, 1, 5) = $1 ORDER BY j.at_us, p.n`: 2 * n,
	} {
		var large, small []string
		if err := db.View(t.Context(), "read", func(ctx context.Context, tx store.Tx) (err error) {
			if large, err = cockroach.Query(ctx, tx, "large", pgx.RowTo[string], sql, "large"); err == nil {
				small, err = cockroach.Query(ctx, tx, "small", pgx.RowTo[string], sql, "small")
			}
			return err
		}); err != nil || len(large) != want || len(small) != want {
			t.Fatalf("%d and %d rows, want %d: %v", len(large), len(small), want, err)
		}
		for i := range large {
			if large[i] != small[i] {
				t.Fatalf("row %d is %.300s in the large batch and %.300s in a small one", i, large[i], small[i])
			}
		}
	}
	if err := write("large", n); !errors.Is(err, store.ErrExists) {
		t.Errorf("writing the entries again: %v, want ErrExists", err)
	}
}
