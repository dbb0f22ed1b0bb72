package workload

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Figure is a PostgreSQL statement that returns one number for a benchmark.
type Figure string

// The figures of a growing installation.
const (
	DatabaseBytes  Figure = `SELECT pg_database_size(current_database())`
	BackendPID     Figure = `SELECT pg_backend_pid()::INT8`
	AccountEntries Figure = `SELECT count(*) FROM ledger_entries WHERE account <> ''`
	// UsageBytes is the size of the tables and indexes that grow with usage.
	UsageBytes Figure = `SELECT sum(pg_total_relation_size(relid))::INT8 FROM pg_stat_user_tables
		WHERE relname IN ('ledger_entries', 'journals', 'postings', 'network_sessions', 'session_addresses',
			'daily_traffic', 'daily_charges')`
)

// InsertedPercent is how many rows were inserted into a table for each 100 that were committed.
func InsertedPercent(table string) Figure {
	return Figure(`SELECT (100 * n_tup_ins / greatest((SELECT count(*) FROM ` + table + `), 1))::INT8
		FROM pg_stat_user_tables WHERE relname = '` + table + `'`)
}

// SessionsSince counts the sessions that were heard of since an instant.
func SessionsSince(at time.Time) Figure {
	return Figure(`SELECT count(*) FROM network_sessions WHERE last_seen >= '` + at.UTC().Format(time.RFC3339) + `'`)
}

// Read runs the statement.
func (f Figure) Read(ctx context.Context, database store.Runner) (int64, error) {
	return store.Read(ctx, database, "bench.figure", func(ctx context.Context, tx store.Tx) (int64, error) {
		return db.Value[int64](ctx, tx, "read a figure", string(f))
	})
}
