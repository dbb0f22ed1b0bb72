// Package db is how the office's features run SQL: a few typed helpers on the core's transaction,
// and the cursors of lists.
//
// The argument what names a statement in errors. A duplicate key wraps store.ErrExists.
package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"meridian/central/cockroach"
	"meridian/central/store"
)

// Rows reads all rows into structs. Columns match fields by name or by `db` tag, ignoring case and
// underscores. A field without a column stays zero.
func Rows[T any](ctx context.Context, tx store.Tx, what, sql string, args ...any) ([]T, error) {
	return cockroach.Query(ctx, tx, what, pgx.RowToStructByNameLax[T], sql, args...)
}

// Row reads the first row, or returns store.ErrNotFound.
func Row[T any](ctx context.Context, tx store.Tx, what, sql string, args ...any) (T, error) {
	rows, err := Rows[T](ctx, tx, what, sql, args...)
	return first(what, rows, err)
}

// Values reads the rows of a statement with one column.
func Values[T any](ctx context.Context, tx store.Tx, what, sql string, args ...any) ([]T, error) {
	return cockroach.Query(ctx, tx, what, pgx.RowTo[T], sql, args...)
}

// Value reads the first row of a statement with one column, or returns store.ErrNotFound.
func Value[T any](ctx context.Context, tx store.Tx, what, sql string, args ...any) (T, error) {
	rows, err := Values[T](ctx, tx, what, sql, args...)
	return first(what, rows, err)
}

// Each calls do with each row of a statement with one column, and keeps none of them.
func Each[T any](ctx context.Context, tx store.Tx, what string, do func(T) error, sql string, args ...any) error {
	_, err := cockroach.Query(ctx, tx, what, func(row pgx.CollectableRow) (struct{}, error) {
		value, err := pgx.RowTo[T](row)
		if err == nil {
			err = do(value)
		}
		return struct{}{}, err
	}, sql, args...)
	return err
}

// Exec runs a statement and returns how many rows it changed.
func Exec(ctx context.Context, tx store.Tx, what, sql string, args ...any) (int64, error) {
	return cockroach.Exec(ctx, tx, what, sql, args...)
}

// Column takes one value from each row, as an array parameter for unnest or ANY.
func Column[R, T any](rows []R, get func(R) T) []T {
	out := make([]T, len(rows))
	for i, r := range rows {
		out[i] = get(r)
	}
	return out
}

func first[T any](what string, rows []T, err error) (row T, _ error) {
	switch {
	case err != nil:
		return row, err
	case len(rows) == 0:
		return row, fmt.Errorf("%s: %w", what, store.ErrNotFound)
	}
	return rows[0], nil
}
