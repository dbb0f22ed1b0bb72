package analytics

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection/rollup"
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
	for _, limit := range found.Limits {
		statements = append(statements, alter+` `+limit)
	}
	if err := runEach(ctx, database, statements...); err != nil {
		return Login{}, err
	}
	if err := closePublicSchema(ctx, database, l.User); err != nil {
		return Login{}, err
	}
	if err := rollup.Request(ctx, database); err != nil {
		return Login{}, err
	}
	return l, runEach(ctx, database,
		alter+fmt.Sprintf(` SET statement_timeout = '%dms'`, timeout.Milliseconds()),
		alter+fmt.Sprintf(` SET idle_in_transaction_session_timeout = '%dms'`, timeout.Milliseconds()),
		alter+` SET default_transaction_read_only = 'on'`,
		// A serializable reader would make payments retry, and a standby refuses one.
		alter+` SET default_transaction_isolation = 'read committed'`,
		alter+` SET search_path = 'analytics'`,
		`GRANT USAGE ON SCHEMA analytics TO `+l.User,
		`GRANT SELECT ON ALL TABLES IN SCHEMA analytics TO `+l.User,
		alter+` WITH LOGIN PASSWORD '`+l.Password+`'`)
}

// closePublicSchema keeps a user from creating tables in the schema public, as CockroachDB and PostgreSQL before 15 let
// everybody do. The owner of the centre's tables may have no other right to migrate them, so it first gets its own.
func closePublicSchema(ctx context.Context, database store.Runner, user string) error {
	type rights struct {
		Creates bool
		Owner   string
	}
	read := func(ctx context.Context, tx store.Tx) (rights, error) {
		return db.Row[rights](ctx, tx, "read the rights on the schema public", `SELECT has_schema_privilege($1::TEXT, 'public', 'CREATE') AS creates,
			quote_ident(r.rolname::TEXT) AS owner FROM pg_catalog.pg_class AS c JOIN pg_catalog.pg_roles AS r ON r.oid = c.relowner
			WHERE c.oid = 'schema_migrations'::REGCLASS::OID`, user)
	}
	found, err := store.Read(ctx, database, "analytics.login", read)
	if err != nil || !found.Creates {
		return err
	}
	revoke := `REVOKE CREATE ON SCHEMA public FROM public, ` + user
	grant := `GRANT CREATE ON SCHEMA public TO ` + found.Owner
	if err = runEach(ctx, database, grant, revoke); err == nil {
		found, err = store.Read(ctx, database, "analytics.login", read) // PostgreSQL only warns a user who may not revoke
	}
	if found.Creates {
		return errors.Join(fmt.Errorf("%s could create tables in the schema public: run `%s` and `%s` as the database's administrator, and repeat the command",
			user, grant, revoke), err)
	}
	return err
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

type userState struct {
	Present bool
	Limits  []string // clauses of ALTER ROLE
}

// checkAdminOption refuses a login that the connected user may not change, before a statement has changed half of it.
func checkAdminOption(ctx context.Context, tx store.Tx, login string) error {
	if !cockroach.RolesNeedAdminOption(tx) {
		return nil
	}
	type rights struct {
		Admin bool
		Me    string
	}
	has, err := db.Row[rights](ctx, tx, "read the rights on a database user",
		`SELECT pg_has_role($1::NAME, 'USAGE WITH ADMIN OPTION') AS admin, quote_ident(current_user::TEXT) AS me`, login)
	if err != nil || has.Admin {
		return err
	}
	return fault.New(fault.Forbidden, "name", login, "the database user "+has.Me+" lacks the ADMIN OPTION on this login",
		"connect as the user who made it, or have that user run: GRANT "+login+" TO "+has.Me+" WITH ADMIN OPTION")
}

// findUser also checks that the name is safe in a statement's text, since statements on roles take no parameters.
func findUser(ctx context.Context, database store.Runner, name string) (userState, error) {
	if !loginName.MatchString(name) {
		return userState{}, fault.Bad("name", name, "not a login's name", "use 1 to 40 small letters, digits and underscores")
	}
	return store.Read(ctx, database, "analytics.login", func(ctx context.Context, tx store.Tx) (userState, error) {
		present, err := db.Value[bool](ctx, tx, "find a database user",
			`SELECT EXISTS (SELECT 1 FROM pg_catalog.pg_roles WHERE rolname = $1)`, loginPrefix+name)
		if err == nil && present {
			err = checkAdminOption(ctx, tx, loginPrefix+name)
		}
		return userState{present, cockroach.AnalystLimits(tx)}, err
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
			return fmt.Errorf("%w: connect as a database user who may create roles and owns the schema analytics; "+
				"on CockroachDB it needs both CREATEROLE and CREATELOGIN", err)
		}
	}
	return nil
}
