package analytics

import (
	"context"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/format/parquetfile"
)

// table is a view with the columns that the database gives it.
type table struct {
	view
	all    []parquetfile.Column
	stored []parquetfile.Column // in its files; the others are in the path, or borrowed
}

func readTable(ctx context.Context, tx store.Tx, v view) (table, error) {
	found, err := db.Rows[struct{ Name, Type string }](ctx, tx, "list a view's columns", `
		SELECT column_name::TEXT AS name, data_type::TEXT AS type FROM information_schema.columns
		WHERE table_schema = 'analytics' AND table_name = $1 ORDER BY ordinal_position`, v.name)
	if err != nil {
		return table{}, err
	}
	if len(found) == 0 {
		return table{}, fmt.Errorf("the view analytics.%s is not visible: connect to the replica as the centre's database user",
			v.name)
	}
	types := map[string]parquetfile.Type{
		"bigint": parquetfile.Int, "integer": parquetfile.Int, "numeric": parquetfile.Decimal, "boolean": parquetfile.Bool,
		"date": parquetfile.Date, "timestamp with time zone": parquetfile.Time,
	}
	t := table{view: v}
	for _, c := range found {
		t.all = append(t.all, parquetfile.Column{Name: c.Name, Type: types[c.Type]})
	}
	t.stored = slices.DeleteFunc(slices.Clone(t.all), func(c parquetfile.Column) bool {
		inPath := v.layout != single && (c.Name == v.layout.key() || c.Name == "region")
		return inPath || v.borrows(c.Name)
	})
	return t, nil
}

// cells returns the SQL of the stored columns as text.
func (t table) cells() string {
	return strings.Join(db.Column(t.stored, func(c parquetfile.Column) string {
		switch name := `"` + c.Name + `"`; {
		case c.Type == parquetfile.Time:
			return `replace((` + name + ` AT TIME ZONE 'UTC')::TEXT, ' ', 'T') || 'Z'`
		case t.isBlank(c.Name):
			return `coalesce(` + name + `, '')`
		default:
			return name + `::TEXT`
		}
	}), ", ")
}

// checksums returns a checksum of each day's or month's columns and rows, in any order. It reads the whole view, and so
// finds every kind of change: a late entry, a payment of an old invoice, a move, a merge or a restore.
func (t table) checksums(ctx context.Context, tx store.Tx) (map[string]string, error) {
	key := t.layout.key()
	hash := `('x' || substr(md5(ARRAY[region, ` + t.cells() + `]::TEXT), 1, 15))::BIT(60)::INT8`
	days, err := db.Rows[struct{ Folder, Sum string }](ctx, tx, "compare "+t.name,
		`SELECT `+key+`::TEXT AS folder, sum(`+hash+`)::TEXT AS sum FROM analytics.`+t.name+` GROUP BY `+key)
	if err != nil {
		return nil, err
	}
	columns := crc32.ChecksumIEEE(fmt.Append(nil, t.stored))
	sums := map[string]string{}
	for _, d := range days {
		sums[d.Folder] = fmt.Sprintf("%08x-%s\n", columns, d.Sum)
	}
	return sums, nil
}
