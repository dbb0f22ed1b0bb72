package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/internal/pure/invariant"
)

func running(t store.Tx) *tx {
	x, ok := t.(*tx)
	invariant.Check(ok, "not an SQL transaction")
	return x
}

// Query reads all rows of a statement in a transaction. The office's features reach it through
// central/database/db.
func Query[T any](ctx context.Context, t store.Tx, what string, scan pgx.RowToFunc[T], sql string, args ...any) ([]T, error) {
	return rows(ctx, running(t), what, scan, sql, args...)
}

// Exec runs a statement in a transaction, and returns how many rows it changed.
func Exec(ctx context.Context, t store.Tx, what, sql string, args ...any) (int64, error) {
	return running(t).exec(ctx, what, sql, args...)
}
