package cockroach

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// CompactSize rewrites all tables without their free space, and returns their size with indexes. It locks each
// table meanwhile, so it is for benchmarks only. ok is false on CockroachDB, which cannot do this.
func (db *DB) CompactSize(ctx context.Context) (bytes int64, ok bool, err error) {
	var version string
	if err := db.pool.QueryRow(ctx, `SELECT version()`).Scan(&version); err != nil || strings.Contains(version, "CockroachDB") {
		return 0, false, err
	}
	if _, err := db.pool.Exec(ctx, `VACUUM FULL`, pgx.QueryExecModeSimpleProtocol); err != nil {
		return 0, false, fmt.Errorf("compact the tables: %w", err)
	}
	err = db.pool.QueryRow(ctx, `SELECT sum(pg_total_relation_size(relid))::INT8 FROM pg_stat_user_tables`).Scan(&bytes)
	return bytes, true, err
}
