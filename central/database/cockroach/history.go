package cockroach

import (
	"context"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/database/internal/history"
)

// serverColumns are those of history.Server, except the last.
const serverColumns = `pg_postmaster_start_time(), coalesce(pg_last_wal_replay_lsn() - '0/0', 0)::INT8,
	pg_last_xact_replay_timestamp(),
	CASE WHEN pg_is_in_recovery() THEN 0 ELSE pg_current_wal_insert_lsn() - '0/0' END::INT8`

// checkServer checks a new connection's server before any transaction uses it.
func checkServer(ctx context.Context, c *pgx.Conn, h *history.Tracker) error {
	// The guard's last column is never evaluated here, but the server checks that it may be.
	const probe = `SELECT ` + serverColumns + `, CASE WHEN random() < 0
		THEN pg_logical_emit_message(true, 'meridian', ''::TEXT) IS NULL ELSE false END`
	r, err := c.Query(ctx, probe, pgx.QueryExecModeSimpleProtocol)
	if err != nil {
		return err
	}
	state, err := pgx.CollectExactlyOneRow(r, pgx.RowToStructByPos[history.Server])
	if code := sqlState(err); strings.HasPrefix(code, "0A") || strings.HasPrefix(code, "42") || code == "55000" {
		return nil // a server that only resembles PostgreSQL; meridian doctor reports it
	}
	if err != nil {
		return err
	}
	stateOf(c.PgConn()).guarded = true
	h.Observe(state)
	return nil
}

// OnNewPrimary has fn called when the database turns out to have restarted or failed over. fn must not block.
func (db *DB) OnNewPrimary(fn func()) { db.history.OnChange(fn) }

// A finding without a region begins the holds, as a region's report of lost history does. Every server that finds
// the same evidence stores the same key, so that only the first counts.
const insertLoss = `INSERT INTO restore_findings (region, kind, subject, detail, at_us) VALUES ('', $1, $2, $3, $4)
	ON CONFLICT (region, kind, subject) DO NOTHING`

// storeLoss stores what history has found, before the connection is used for any other write.
func (db *DB) storeLoss(ctx context.Context, c *pgx.Conn) error {
	l := db.history.Loss.Load()
	if l == nil {
		return nil
	}
	if _, err := c.Exec(ctx, insertLoss, "failover", l.Subject, l.Detail, time.Now().UnixMicro()); err != nil { //meridian:wallclock
		return statement("report lost commits", classify(err))
	}
	db.history.Loss.CompareAndSwap(l, nil)
	return nil
}

// ReportRollback stores evidence from outside the database that it has gone back in time.
func (db *DB) ReportRollback(ctx context.Context, subject, detail string) error {
	return db.Do(ctx, "history.rollback", func(ctx context.Context, t store.Tx) error {
		return db.in(t).later(ctx, "report a rollback", insertLoss, "restore", subject, detail, time.Now().UnixMicro()) //meridian:wallclock
	})
}
