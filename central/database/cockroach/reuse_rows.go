package cockroach

import (
	"bytes"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
)

// result is the rows of a query, as the server has sent them.
type result struct {
	table  string // the only one that the query reads; empty if that is not known
	fields []pgconn.FieldDescription
	rows   [][][]byte
	value  any // in place of rows; see derived
	size   int
}

// recording copies the rows that pass through it, until they are too large to keep.
type recording struct {
	pgx.Rows
	result
}

// Next implements pgx.Rows.
func (r *recording) Next() bool {
	const sliceHeader = 24
	if !r.Rows.Next() {
		return false
	}
	if r.size > maxKeptResult {
		return true
	}
	values := r.RawValues()
	for _, value := range values {
		r.size += sliceHeader + len(value)
	}
	if r.size > maxKeptResult {
		r.rows = nil
		return true
	}
	if r.fields == nil {
		r.fields = slices.Clone(r.FieldDescriptions())
	}
	r.rows = append(r.rows, column(values, bytes.Clone))
	return true
}

// replay is the pgx.Rows of a result.
type replay struct {
	*result
	conn *pgx.Conn
	read int
}

func (*replay) Close()                                         {}
func (*replay) Err() error                                     { return nil }
func (*replay) CommandTag() pgconn.CommandTag                  { return pgconn.CommandTag{} }
func (r *replay) Conn() *pgx.Conn                              { return r.conn }
func (r *replay) TypeMap() *pgtype.Map                         { return r.conn.TypeMap() }
func (r *replay) FieldDescriptions() []pgconn.FieldDescription { return r.fields }
func (r *replay) RawValues() [][]byte                          { return r.rows[r.read-1] }

func (r *replay) Next() bool {
	r.read++
	return r.read <= len(r.rows)
}

func (r *replay) Scan(dest ...any) error {
	if len(dest) == 1 {
		if whole, ok := dest[0].(pgx.RowScanner); ok {
			return whole.ScanRow(r)
		}
	}
	return pgx.ScanRow(r.TypeMap(), r.fields, r.RawValues(), dest...)
}

func (r *replay) Values() ([]any, error) {
	values, dest := make([]any, len(r.fields)), make([]any, len(r.fields))
	for i := range values {
		dest[i] = &values[i]
	}
	return values, r.Scan(dest...)
}
