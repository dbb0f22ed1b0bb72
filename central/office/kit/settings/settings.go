// Package settings loads and saves a feature's settings, which are JSON documents in a table of its own.
package settings

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Key is the primary key of a row, by column.
type Key map[string]string

// Row says where a document is kept. The table's other columns need defaults.
type Row struct {
	Table  string
	Column string // of type TEXT, JSONB or BYTEA
	Key    Key
}

// Load returns the stored document. Whatever it lacks keeps the value in defaults.
func Load[T any](ctx context.Context, tx store.Tx, r Row, defaults T) (T, error) {
	text, err := r.Read(ctx, tx)
	if err != nil || len(text) == 0 {
		return defaults, err
	}
	if err := json.Unmarshal(text, &defaults); err != nil {
		return defaults, fmt.Errorf("decode %v of %s: %w", r.Key, r.Table, err)
	}
	return defaults, nil
}

// Save replaces the document.
func Save(ctx context.Context, tx store.Tx, r Row, document any) error {
	text, err := json.Marshal(document)
	if err != nil {
		return fmt.Errorf("encode %v of %s: %w", r.Key, r.Table, err)
	}
	return r.Write(ctx, tx, text)
}

// Change sets a field of the settings if the request has it.
func Change[T any](field, requested *T) {
	if requested != nil {
		*field = *requested
	}
}

// Read returns the stored bytes, or nil if there is no row.
func (r Row) Read(ctx context.Context, tx store.Tx) ([]byte, error) {
	var where db.Where
	for _, column := range slices.Sorted(maps.Keys(r.Key)) {
		where.And(column+" = ?", r.Key[column])
	}
	query := `SELECT ` + r.Column + ` FROM ` + r.Table + ` WHERE ` + where.SQL()
	found, err := readahead.Once(ctx, tx, fmt.Sprintf("%s %#v", query, where.Args), func() ([][]byte, error) {
		return db.Values[[]byte](ctx, tx, "read "+r.Table, query, where.Args...)
	})
	if err != nil || len(found) == 0 {
		return nil, err
	}
	return found[0], nil
}

// Write replaces the stored bytes.
func (r Row) Write(ctx context.Context, tx store.Tx, content []byte) error {
	var values db.Where
	columns := slices.Sorted(maps.Keys(r.Key))
	marks := db.Column(columns, func(column string) string { return values.Arg(r.Key[column]) })
	sql := fmt.Sprintf(`INSERT INTO %s (%s, %s) VALUES (%s, %s) ON CONFLICT (%[2]s) DO UPDATE SET %[3]s = excluded.%[3]s`,
		r.Table, strings.Join(columns, ", "), r.Column, strings.Join(marks, ", "), values.Arg(content))
	_, err := db.Exec(ctx, tx, "write "+r.Table, sql, values.Args...)
	return err
}
