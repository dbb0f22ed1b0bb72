package testdb

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// used is a database that a test has given back.
type used struct {
	url  string
	drop func() error
}

// Used returns the URL of a database without rows whose tables may be there already: from
// a template, or from an earlier test of this process. A test migrates it as it would a new one, and
// changes neither its schema nor its settings; New is for tests that do. CockroachDB takes
// longer for one schema change than most tests run, and each new database needs them all.
func Used(t testing.TB) string {
	t.Helper()
	p := running(t)
	u, err := p.take(context.Background())
	if err != nil {
		t.Fatalf("testdb: %v", err)
	}
	t.Cleanup(func() {
		if !t.Failed() {
			p.give(u)
		} else if err := u.drop(); err != nil { // what it left says nothing about the next test
			t.Errorf("testdb: %v", err)
		}
	})
	return u.url
}

func (p *pool) give(u used) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.free = append(p.free, u)
}

// take empties a database that was given back, or creates one.
func (p *pool) take(ctx context.Context) (u used, err error) {
	p.mu.Lock()
	if n := len(p.free); n > 0 {
		u, p.free = p.free[n-1], p.free[:n-1]
	}
	p.mu.Unlock()
	if u.url == "" {
		return p.migrated(ctx)
	}
	if err := empty(ctx, u.url); err != nil {
		return u, fmt.Errorf("empty a used database: %w", errors.Join(err, u.drop()))
	}
	return u, nil
}

// empty deletes all rows but the migrator's. TRUNCATE would be a schema change on
// CockroachDB.
func empty(ctx context.Context, dbURL string) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := pgx.Connect(ctx, dbURL)
	if err != nil {
		return err
	}
	defer conn.Close(context.WithoutCancel(ctx))
	tables := `SELECT table_name FROM information_schema.tables
		WHERE table_schema = 'public' AND table_type = 'BASE TABLE' AND table_name NOT IN ('schema_migrations', 'schema_lease')`
	if conn.PgConn().ParameterStatus("crdb_version") == "" { // most tables have never had a row
		tables += ` AND pg_relation_size(to_regclass('public.' || quote_ident(table_name))) > 0`
	}
	found, err := conn.Query(ctx, tables+` ORDER BY table_name`)
	if err != nil {
		return err
	}
	left, err := pgx.CollectRows(found, pgx.RowTo[string])
	if err != nil {
		return err
	}
	for len(left) > 0 {
		var later []string
		var why error
		again := false
		for _, table := range left {
			_, err := conn.Exec(ctx, "DELETE FROM "+pgx.Identifier{table}.Sanitize())
			var refused *pgconn.PgError
			switch {
			case err == nil:
				continue
			case !errors.As(err, &refused):
				return err
			case refused.Code == "40001" || refused.Code == "40P01": // a session of the last test is still ending
				again = true
			case refused.Code != "23503": // others refer to it: they go first
				return fmt.Errorf("%s: %w", table, err)
			}
			later, why = append(later, table), err
		}
		if len(later) == len(left) && !again {
			return why
		}
		left = later
	}
	return nil
}
