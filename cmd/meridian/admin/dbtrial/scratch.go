package dbtrial

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/cmd/meridian/cli/exitcode"
)

const (
	connectTimeout = 10 * time.Second
	// changeTimeout bounds the creation and the removal, which Ctrl-C does not interrupt.
	changeTimeout = 10 * time.Minute

	codePrivilege = "42501"
	codeInUse     = "55006"
)

// scratch is what a trial makes on the cluster: a database, and the BI login bi_NAME. The name is random, so that it
// belongs to nothing of the user's.
type scratch struct {
	name      string // of small letters, digits and underscores, so it needs no quoting
	url       string
	own       *pgx.ConnConfig // of the scratch database
	home      *pgx.ConnConfig // of the user's database
	cockroach bool
	made      bool // the database may exist
}

func newScratch(homeURL string) (*scratch, error) {
	s := &scratch{name: "meridian_trial_" + strings.ToLower(rand.Text()[:12])}
	s.url = withDatabase(homeURL, s.name)
	var err error
	if s.home, err = parseURL(homeURL); err != nil {
		return nil, err
	}
	s.own, err = parseURL(s.url)
	return s, err
}

func parseURL(text string) (*pgx.ConnConfig, error) {
	c, err := pgx.ParseConfig(text)
	if err != nil {
		return nil, fmt.Errorf("database URL: %w: write postgresql://user@host:port/database", err)
	}
	for name := range c.RuntimeParams {
		if strings.HasPrefix(name, "pool_") { // a pool's setting, which the server would refuse
			delete(c.RuntimeParams, name)
		}
	}
	c.ConnectTimeout, c.DefaultQueryExecMode = connectTimeout, pgx.QueryExecModeSimpleProtocol
	return c, nil
}

// withDatabase names another database in a URL, or in a list of keywords and values.
func withDatabase(text, name string) string {
	u, err := url.Parse(text)
	if err != nil || u.Scheme == "" {
		return text + " dbname=" + name // the last value counts
	}
	var kept []string // as they are written: url.Values would turn %20 into a plus sign
	for pair := range strings.SplitSeq(u.RawQuery, "&") {
		if key, _, _ := strings.Cut(pair, "="); key != "dbname" && key != "database" {
			kept = append(kept, pair)
		}
	}
	u.Path, u.RawQuery = "/"+name, strings.Join(kept, "&")
	return u.String()
}

func (s *scratch) role() string { return "bi_" + s.name }

// connected calls use with a connection of its own.
func connected(ctx context.Context, config *pgx.ConnConfig, use func(*pgx.Conn) error) error {
	c, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return exitcode.Missing("%s: check that the database is running, and that it admits this user", oneLine(err.Error()))
	}
	defer func() { _ = c.Close(ctx) }() // it has no open transaction
	return use(c)
}

// create makes the database, and returns the server's name and version.
func (s *scratch) create(ctx context.Context) (server string, _ error) {
	err := connected(ctx, s.home, func(c *pgx.Conn) error {
		if err := c.QueryRow(ctx, `SELECT version()`).Scan(&server); err != nil {
			return err
		}
		s.cockroach = strings.HasPrefix(server, "CockroachDB")
		create := `CREATE DATABASE ` + s.name
		if !s.cockroach {
			create += ` TEMPLATE template0 ENCODING 'UTF8' LC_COLLATE 'C' LC_CTYPE 'C'`
		}
		// If it were interrupted, the server could finish it after the clean-up.
		whole, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTimeout)
		defer cancel()
		_, err := c.Exec(whole, create)
		s.made = true // after an error, the outcome may be unknown
		if sqlState(err) == codePrivilege {
			return s.lacks("CREATEDB", err)
		}
		return err
	})
	if err == nil {
		err = connected(ctx, s.own, func(c *pgx.Conn) error { return s.checkReached(ctx, c) })
	}
	if exitcode.Of(err) == exitcode.Usage { // it has no status of its own
		err = exitcode.Check("%w", err)
	}
	if err != nil {
		return "", fmt.Errorf("create the scratch database: %w", err)
	}
	server, _, _ = strings.Cut(server, " (")
	server, _, _ = strings.Cut(server, " on ")
	return server, nil
}

// checkReached refuses a connection that leads to another database, as one through a pooler can.
func (s *scratch) checkReached(ctx context.Context, c *pgx.Conn) error {
	var reached string
	if err := c.QueryRow(ctx, `SELECT current_database()::TEXT`).Scan(&reached); err != nil {
		return err
	}
	if reached != s.name {
		return fmt.Errorf("a connection to %s reaches the database %s: give a URL that bypasses the pooler", s.name, reached)
	}
	return nil
}

// lacks says which privilege is missing, and how to grant it.
func (s *scratch) lacks(privilege string, cause error) error {
	user := pgx.Identifier{s.home.User}.Sanitize()
	return fmt.Errorf("the user %s needs %s: run `ALTER ROLE %[1]s %[2]s` as an admin, or give an admin's URL: %[3]w",
		user, privilege, cause)
}

// drop removes the database, and then the role, whose grants were in it. It continues after ctx has ended.
func (s *scratch) drop(ctx context.Context) error {
	if !s.made {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTimeout)
	defer cancel()
	dropDatabase, dropRole := `DROP DATABASE IF EXISTS `+s.name, `DROP ROLE IF EXISTS `+s.role()
	if s.cockroach {
		dropDatabase += ` CASCADE`
	}
	err := connected(ctx, s.home, func(c *pgx.Conn) error {
		var hasDatabase, hasRole bool // a standby, or a user without the privilege, is refused even DROP … IF EXISTS
		err := c.QueryRow(ctx, `SELECT EXISTS (SELECT 1 FROM pg_catalog.pg_database WHERE datname = $1),
			EXISTS (SELECT 1 FROM pg_catalog.pg_roles WHERE rolname = $2)`, s.name, s.role()).Scan(&hasDatabase, &hasRole)
		if hasDatabase {
			_, err = c.Exec(ctx, dropDatabase)
		}
		// FORCE comes second, because only a superuser may force an autovacuum worker out.
		if sqlState(err) == codeInUse && !s.cockroach {
			_, err = c.Exec(ctx, dropDatabase+` WITH (FORCE)`)
		}
		if hasRole && err == nil {
			_, err = c.Exec(ctx, dropRole)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("%w: run `%s` and `%s` as an admin", err, dropDatabase, dropRole)
	}
	return nil
}
