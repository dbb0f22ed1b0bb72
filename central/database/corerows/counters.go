package corerows

import (
	"context"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// NextNumber takes the next value for the column number of a table, which needs an index on it. Transactions queue
// for the counter's row, and one that rolls back leaves no gap. table is a constant of the caller.
func NextNumber(ctx context.Context, tx store.Tx, table string) (int64, error) {
	next, err := readahead.Share(ctx, tx, "number "+table, []string{table}, func(takers []string) (*int64, error) {
		first, err := takeNumbers(ctx, tx, table, int64(len(takers)))
		return &first, err
	})
	if err != nil {
		return 0, err
	}
	*next++ // for the next row of a batch
	return *next - 1, nil
}

// takeNumbers returns the first of n consecutive numbers.
func takeNumbers(ctx context.Context, tx store.Tx, table string, n int64) (int64, error) {
	what := "take a number for " + table
	used, err := db.Value[int64](ctx, tx, what, `INSERT INTO counters (name, used) VALUES ($1, $2)
		ON CONFLICT (name) DO UPDATE SET used = counters.used + excluded.used RETURNING used`, table, n)
	if err != nil {
		return 0, err
	}
	first := used - n + 1
	// Earlier releases number rows without the counter, before an upgrade or beside this server.
	last, err := db.Value[int64](ctx, tx, what, `SELECT coalesce(max(number), 0) FROM `+table)
	if err != nil || last < first {
		return first, err
	}
	return last + 1, exec(ctx, tx, what, `UPDATE counters SET used = $2 WHERE name = $1`, table, last+n)
}

// SkipNumbers keeps NextNumber from giving out the numbers up to last.
func SkipNumbers(ctx context.Context, tx store.Tx, table string, last int64) error {
	return exec(ctx, tx, "skip numbers of "+table, `INSERT INTO counters (name, used) VALUES ($1, $2)
		ON CONFLICT (name) DO UPDATE SET used = greatest(counters.used, excluded.used)`, table, last)
}
