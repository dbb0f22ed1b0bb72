package analytics

import (
	"context"
	"fmt"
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
