// Package db is how the office's features run SQL: a few typed helpers on the core's transaction,
// and the cursors of lists.
//
// The argument what names a statement in errors. A duplicate key wraps store.ErrExists.
package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
)

// Rows reads all rows into structs. Columns match fields by name or by `db` tag, ignoring case and
// underscores. A field without a column stays zero.
func Rows[T any](ctx context.Context, tx store.Tx, what, sql string, args ...any) ([]T, error) {
	rows := []T{}
	err := eachRow(ctx, tx, what, sql, args, func(row pgx.CollectableRow) error {
		value, err := pgx.RowToStructByNameLax[T](row)
		rows = append(rows, value)
		return err
	})
	if err != nil {
		return nil, err
	}
	return rows, nil
}

// Row reads the first row, or returns store.ErrNotFound.
func Row[T any](ctx context.Context, tx store.Tx, what, sql string, args ...any) (row T, _ error) {
	rows, err := Rows[T](ctx, tx, what, sql, args...)
	if len(rows) == 0 {
		return row, noRow(what, err)
	}
	return rows[0], nil
}

// Values reads the rows of a statement with one column.
func Values[T any](ctx context.Context, tx store.Tx, what, sql string, args ...any) ([]T, error) {
	values := []T{}
	err := eachRow(ctx, tx, what, sql, args, func(row pgx.CollectableRow) error {
		var zero T
		values = append(values, zero)
		return row.Scan(&values[len(values)-1])
	})
	if err != nil {
		return nil, err
	}
	return values, nil
}

// Value reads the first row of a statement with one column, or returns store.ErrNotFound.
func Value[T any](ctx context.Context, tx store.Tx, what, sql string, args ...any) (value T, _ error) {
	values, err := Values[T](ctx, tx, what, sql, args...)
	if len(values) == 0 {
		return value, noRow(what, err)
	}
	return values[0], nil
}

// Each calls do with each row of a statement with one column, and keeps none of them.
func Each[T any](ctx context.Context, tx store.Tx, what string, do func(T) error, sql string, args ...any) error {
	return eachRow(ctx, tx, what, sql, args, func(row pgx.CollectableRow) error {
		var value T
		if err := row.Scan(&value); err != nil {
			return err
		}
		return do(value)
	})
}

// eachRow is the body of the functions above. It is not generic, so it is compiled once.
func eachRow(ctx context.Context, tx store.Tx, what, sql string, args []any, do func(pgx.CollectableRow) error) error {
	scan := func(row pgx.CollectableRow) (struct{}, error) { return struct{}{}, do(row) }
	_, err := cockroach.Query(ctx, tx, what, scan, sql, args...)
	return err
}

// Exec runs a statement and returns how many rows it changed.
func Exec(ctx context.Context, tx store.Tx, what, sql string, args ...any) (int64, error) {
	return cockroach.Exec(ctx, tx, what, sql, args...)
}

// Insert runs an INSERT of one row of a customer. The rows of a mass change share the statement: see cockroach.Insert.
func Insert(ctx context.Context, tx store.Tx, what, sql string, args ...any) error {
	return cockroach.Insert(ctx, tx, what, sql, args...)
}

// Column takes one value from each row, as an array parameter for unnest or ANY.
func Column[R, T any](rows []R, get func(R) T) []T {
	out := make([]T, len(rows))
	for i, r := range rows {
		out[i] = get(r)
	}
	return out
}

// noRow says why a statement gave no row.
func noRow(what string, err error) error {
	if err != nil {
		return err
	}
	return fmt.Errorf("%s: %w", what, store.ErrNotFound)
}
