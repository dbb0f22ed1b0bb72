package analytics

import (
	"context"
	"crypto/rand"
	"fmt"
	"regexp"
	"time"

	"meridian/central/fault"
	"meridian/central/office/db"
	"meridian/central/store"
)

// loginPrefix begins each login's user name, so that no name can reach the centre's own user.
const loginPrefix = "bi_"

var loginName = regexp.MustCompile(`^[a-z0-9_]{1,40}$`)

// Login is a database user that can read the views and nothing else.
type Login struct{ User, Password string }

// CreateLogin creates a login, or gives an existing one a new password and timeout.
func CreateLogin(ctx context.Context, database store.Runner, name string, timeout time.Duration) (Login, error) {
	if timeout < time.Second || timeout > 24*time.Hour {
		return Login{}, fault.Bad("timeout", timeout.String(), "out of range", "use 1s to 24h")
	}
	found, err := findUser(ctx, database, name)
	if err != nil {
		return Login{}, err
	}
	l := Login{loginPrefix + name, rand.Text()}
	alter := `ALTER ROLE ` + l.User
	var statements []string
	if !found.Present {
		statements = append(statements, `CREATE ROLE `+l.User)
	}
	if found.Postgres {
		statements = append(statements, alter+` CONNECTION LIMIT 10`)
	}
	return l, runEach(ctx, database, append(statements,
		alter+fmt.Sprintf(` SET statement_timeout = '%dms'`, timeout.Milliseconds()),
		alter+fmt.Sprintf(` SET idle_in_transaction_session_timeout = '%dms'`, timeout.Milliseconds()),
		alter+` SET default_transaction_read_only = 'on'`,
		// A serializable reader would make payments retry, and a standby refuses one.
		alter+` SET default_transaction_isolation = 'read committed'`,
		alter+` SET search_path = 'analytics'`,
		`GRANT USAGE ON SCHEMA analytics TO `+l.User,
		`GRANT SELECT ON ALL TABLES IN SCHEMA analytics TO `+l.User,
		alter+` WITH LOGIN PASSWORD '`+l.Password+`'`)...)
}

// RemoveLogin deletes a login.
func RemoveLogin(ctx context.Context, database store.Runner, name string) error {
	found, err := findUser(ctx, database, name)
	if err != nil {
		return err
	}
	if !found.Present {
		return fault.New(fault.NotFound, "name", name, "there is no such login", "give the name without "+loginPrefix)
	}
	user := loginPrefix + name
	return runEach(ctx, database, `REVOKE ALL ON ALL TABLES IN SCHEMA analytics FROM `+user, `REVOKE ALL ON SCHEMA analytics FROM `+user, `DROP ROLE `+user)
}

type userState struct{ Present, Postgres bool }

// findUser also checks that the name is safe in a statement's text, since statements on roles take no parameters.
func findUser(ctx context.Context, database store.Runner, name string) (userState, error) {
	if !loginName.MatchString(name) {
		return userState{}, fault.Bad("name", name, "not a login's name", "use 1 to 40 small letters, digits and underscores")
	}
	return store.Read(ctx, database, "analytics.login", func(ctx context.Context, tx store.Tx) (userState, error) {
		return db.Row[userState](ctx, tx, "find a database user", `SELECT EXISTS (SELECT 1 FROM pg_catalog.pg_roles WHERE rolname = $1) AS present,
			version() LIKE 'PostgreSQL%' AS postgres`, loginPrefix+name)
	})
}

// runEach gives each statement its own transaction, as CockroachDB does with changes of the schema.
func runEach(ctx context.Context, database store.Runner, statements ...string) error {
	for _, statement := range statements {
		err := database.Do(ctx, "analytics.login", func(ctx context.Context, tx store.Tx) error {
			_, err := db.Exec(ctx, tx, "change a database user", statement)
			return err
		})
		if err != nil {
			return fmt.Errorf("%w: connect as a database user who may create roles and owns the schema analytics", err)
		}
	}
	return nil
}
