package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
)

// grownTables lists the tables of more than 64 kB that have at least $1 percent of the size that the planner knows.
const grownTables = `SELECT relname::TEXT FROM pg_class WHERE relnamespace = current_schema()::REGNAMESPACE
	AND relkind = 'r' AND pg_relation_size(oid) > 65536
	AND pg_relation_size(oid) * 100 >= relpages::INT8 * current_setting('block_size')::INT8 * $1::INT8 ORDER BY relname`

// RefreshStatistics analyzes the tables that have grown by some percent since their statistics were taken. CockroachDB
// does that by itself as rows are written.
func (db *DB) RefreshStatistics(ctx context.Context, percent int) error {
	tables, err := store.Read(ctx, db, "statistics.grown", func(ctx context.Context, tx store.Tx) ([]string, error) {
		if isCockroach(running(tx).Conn()) {
			return nil, nil
		}
		return rows(ctx, running(tx), "find grown tables", pgx.RowTo[string], grownTables, 100+percent)
	})
	if err != nil {
		return err
	}
	for _, table := range tables {
		err := db.Do(ctx, "statistics.refresh", func(ctx context.Context, tx store.Tx) error {
			_, err := Exec(ctx, tx, "analyze "+table, `ANALYZE (SKIP_LOCKED) `+pgx.Identifier{table}.Sanitize())
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
