package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/store"
	"meridian/internal/invariant"
)

func running(t store.Tx) *tx {
	x, ok := t.(*tx)
	invariant.Check(ok, "not an SQL transaction")
	return x
}

// Query reads all rows of a statement in a transaction. The office's features reach it through
// central/office/db.
func Query[T any](ctx context.Context, t store.Tx, what string, scan pgx.RowToFunc[T], sql string, args ...any) ([]T, error) {
	return rows(ctx, running(t), what, scan, sql, args...)
}

// Exec runs a statement in a transaction, and returns how many rows it changed.
func Exec(ctx context.Context, t store.Tx, what, sql string, args ...any) (int64, error) {
	return running(t).exec(ctx, what, sql, args...)
}

// AnyCase returns a regular expression that finds text in any letter case, in any script.
func AnyCase(text string) string { return anyCase(text) }

// ReusePlans keeps PostgreSQL from planning the transaction's statements again. It is for work on one account: the core's
// statements take arrays, and planning one for a single element costs more than running it.
func ReusePlans(ctx context.Context, t store.Tx) error {
	if running(t).Conn().PgConn().ParameterStatus("crdb_version") != "" {
		return nil
	}
	_, err := Exec(ctx, t, "reuse plans", `SET LOCAL plan_cache_mode = 'force_generic_plan'`)
	return err
}
