package analytics

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"meridian/central/database/db"
	"meridian/internal/format/parquetfile"
)

const (
	duckDBFile   = "views.sql"
	duckDBHeader = `-- Meridian's schema analytics for DuckDB. Each export replaces this file, so load it in each session.
-- In this directory, run: duckdb -init views.sql
CREATE SCHEMA IF NOT EXISTS analytics;
`
)

// writeDuckDBViews writes the script that gives DuckDB the same views as the database has.
func (e *exporter) writeDuckDBViews(ctx context.Context, tables []table) error {
	dir := e.Analytics.ExportDir
	return withStaging(ctx, dir, duckDBFile, func(staging string) error {
		script := []string{duckDBHeader}
		for _, t := range tables {
			pattern := t.files(e.day)
			found, err := fs.Glob(os.DirFS(dir), pattern)
			if err != nil {
				return err
			}
			rows := t.duckDBColumns()
			if len(found) > 0 { // DuckDB refuses a pattern without files
				// Older files lack some columns, so this takes those that there are. The view then names its own.
				rows += "\n  UNION ALL BY NAME FROM " + t.duckDBReader(pattern)
			}
			script = append(script, t.duckDBView(rows))
		}
		if err := writeText(staging, strings.Join(script, "\n")); err != nil {
			return err
		}
		return os.Rename(staging, filepath.Join(dir, duckDBFile))
	})
}

// files returns the pattern of the files that together equal the view.
func (t table) files(today string) string {
	switch t.layout {
	case single:
		return path.Join(t.name, dataFile)
	case snapshot:
		return path.Join(t.name, "day="+today, "region=*", dataFile)
	default:
		return path.Join(t.name, t.layout.key()+"=????-??-??", "region=*", dataFile)
	}
}

// duckDBColumns is a query without rows. It supplies the columns that the files of earlier releases lack.
func (t table) duckDBColumns() string {
	types := map[parquetfile.Type]string{
		parquetfile.Text: "TEXT", parquetfile.Int: "INT8", parquetfile.Decimal: "DECIMAL(38, 6)",
		parquetfile.Bool: "BOOL", parquetfile.Date: "DATE", parquetfile.Time: "TIMESTAMPTZ",
	}
	nulls := db.Column(t.all, func(c parquetfile.Column) string { return fmt.Sprintf("NULL::%s AS %q", types[c.Type], c.Name) })
	return "SELECT " + strings.Join(nulls, ", ") + " WHERE false"
}

func (t table) duckDBReader(pattern string) string {
	if t.layout == single {
		return "read_parquet(" + literal(pattern) + ")"
	}
	return fmt.Sprintf("read_parquet(%s, union_by_name = true, hive_types = {'%s': 'DATE', 'region': 'TEXT'})",
		literal(pattern), t.layout.key())
}

func (t table) duckDBView(rows string) string {
	values := db.Column(t.all, func(c parquetfile.Column) string {
		switch {
		case t.borrows(c.Name):
			return fmt.Sprintf("l.%q", c.Name)
		case t.isBlank(c.Name):
			return fmt.Sprintf("nullif(f.%q, '') AS %[1]q", c.Name)
		case c.Name == "region":
			return "CASE f.region WHEN " + literal(noRegion) + " THEN '' ELSE f.region END AS region"
		}
		return fmt.Sprintf("f.%q", c.Name)
	})
	from := "(" + rows + ") AS f"
	if slices.ContainsFunc(t.all, func(c parquetfile.Column) bool { return t.borrows(c.Name) }) {
		from += "\n  LEFT JOIN read_parquet(" + literal(path.Join(labelsView, dataFile)) + ") AS l ON l.customer = f.customer"
	}
	return fmt.Sprintf("-- %s\nCREATE OR REPLACE VIEW analytics.%s AS\nSELECT %s\nFROM %s;\n",
		t.about, t.name, strings.Join(values, ", "), from)
}
