package cockroach

import (
	"context"
	_ "embed"
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"
)

//go:embed sequential.txt
var sequentialKeys string

// createIndex splits a migration into the index's name, its table and columns, and the rest.
var createIndex = regexp.MustCompile(`(?ms)^CREATE INDEX IF NOT EXISTS (\w+)(\s+ON \w+ \([^)]*\))(.*)`)

// spread replaces the indexes that sequential.txt marks with copies that have the clause after their columns. An index
// is dropped only when its copy exists, so the next run completes one that died.
func (m *migrator) spread(ctx context.Context, c *pgx.Conn, files []string, clause string) error {
	var marked []string
	for line := range strings.Lines(sequentialKeys) {
		if names, ok := strings.CutPrefix(line, "spread:"); ok {
			marked = append(marked, strings.Fields(names)...)
		}
	}
	var left []string
	r, err := c.Query(ctx, `SELECT indexname::TEXT FROM pg_catalog.pg_indexes
		WHERE schemaname = current_schema() AND indexname::TEXT = ANY($1::TEXT[]) ORDER BY indexname`, marked)
	if err == nil {
		left, err = pgx.CollectRows(r, pgx.RowTo[string])
	}
	if err != nil || len(left) == 0 {
		return statement("list the indexes to spread", err)
	}
	copies := map[string]string{}
	for _, file := range files {
		body, err := fs.ReadFile(m.files, file)
		if err != nil {
			return err
		}
		if part := createIndex.FindStringSubmatch(string(body)); part != nil {
			copies[part[1]] = `CREATE INDEX IF NOT EXISTS ` + part[1] + `_spread` + part[2] + clause + part[3]
		}
	}
	for _, name := range left {
		if copies[name] == "" {
			return fmt.Errorf("%w: no migration creates the index %s: remove it from sequential.txt", ErrMigration, name)
		}
		for _, sql := range []string{copies[name], `DROP INDEX IF EXISTS ` + name} {
			if err := execPatiently(ctx, c, sql); err != nil {
				return fmt.Errorf("%w: spread the index %s: %w", ErrMigration, name, err)
			}
		}
	}
	return nil
}
