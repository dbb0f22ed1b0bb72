package cockroach

// This file has all SQL that only CockroachDB runs. It was checked against the documentation of v25.4 and v26.2, and
// has not been run there.

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
)

// hashSharded follows the columns of an index whose entries CockroachDB spreads over 16 ranges.
const hashSharded = " USING HASH"

func isCockroach(c *pgx.Conn) bool { return c.PgConn().ParameterStatus("crdb_version") != "" }

// unlockNewTables keeps CockroachDB from locking the schemas of the tables that a connection creates, because later
// migrations alter them. Versions without the setting lock none.
func unlockNewTables(ctx context.Context, c *pgx.Conn) error {
	const codeUndefined = "42704"
	if !isCockroach(c) {
		return nil
	}
	if _, err := c.Exec(ctx, `SET create_table_with_schema_locked = off`); sqlState(err) != codeUndefined {
		return err
	}
	return nil
}

// LimitsEachRow reports whether the server stops a correlated subquery at its LIMIT. CockroachDB reads every match first.
func LimitsEachRow(tx store.Tx) bool { return !isCockroach(running(tx).Conn()) }

// Lagging returns a read-only runner whose answers may be about five seconds old. On CockroachDB a read of the present
// waits for writers and makes them restart; a read of the past does neither. PostgreSQL reads the present.
// It must not be used where money is decided, or where users expect to see what they just wrote.
func Lagging(r store.Runner) store.Runner { return lagging{r} }

type lagging struct{ present store.Runner }

func (l lagging) View(ctx context.Context, op string, fn func(ctx context.Context, tx store.Tx) error) error {
	return l.present.View(ctx, op, func(ctx context.Context, tx store.Tx) error {
		if isCockroach(running(tx).Conn()) {
			if _, err := Exec(ctx, tx, "read the recent past", `SET TRANSACTION AS OF SYSTEM TIME follower_read_timestamp()`); err != nil {
				return err
			}
		}
		return fn(ctx, tx)
	})
}

// Do is View, so the database refuses every write.
func (l lagging) Do(ctx context.Context, op string, fn func(ctx context.Context, tx store.Tx) error) error {
	return l.View(ctx, op, fn)
}

// Origin returns a mark that changes when the database is restored on another server, and not when a standby takes over.
//
// On PostgreSQL it is the cluster's id. CockroachDB refuses to tell its own from v26.1 on, so there it is the time at
// which a row that never changes was stored: RESTORE rewrites every row.
func Origin(ctx context.Context, tx store.Tx) (string, error) {
	sql := `SELECT system_identifier::TEXT FROM pg_control_system()`
	if isCockroach(running(tx).Conn()) {
		sql = `SELECT crdb_internal_mvcc_timestamp::TEXT FROM schema_migrations WHERE name = 'migrations/0001_offerings.sql'`
	}
	return row(ctx, running(tx), "identify the database server", pgx.RowTo[string], sql)
}

// AnalystLimits returns the clauses of ALTER ROLE that keep an analyst's queries from slowing payments. CockroachDB has
// no limit of connections for a role. There the role reads the recent past, and yields to other work.
func AnalystLimits(tx store.Tx) []string {
	if isCockroach(running(tx).Conn()) {
		return []string{`SET default_transaction_use_follower_reads = 'on'`, `SET default_transaction_quality_of_service = 'background'`}
	}
	return []string{`CONNECTION LIMIT 20`} // the pool of Metabase has 15, which leaves a few for a person
}

// RolesNeedAdminOption reports whether CREATEROLE alone cannot change another user's roles, as from PostgreSQL 16 on.
func RolesNeedAdminOption(tx store.Tx) bool {
	conn := running(tx).Conn()
	var major int
	_, _ = fmt.Sscanf(conn.PgConn().ParameterStatus("server_version"), "%d", &major) // an unknown version counts as 0
	return !isCockroach(conn) && major >= 16
}
