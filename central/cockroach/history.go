package cockroach

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/store"
)

// serverState is what a PostgreSQL server says about its write-ahead log.
type serverState struct {
	Started  time.Time
	Replayed int64      // where its last recovery ended; 0 if it had none
	LastSeen *time.Time // the time of the last commit of that recovery
	Position int64      // where the next record goes; 0 on a standby
	Wrote    bool       // the transaction has written to the log
}

const serverColumns = `pg_postmaster_start_time(), coalesce(pg_last_wal_replay_lsn() - '0/0', 0)::INT8,
	pg_last_xact_replay_timestamp(),
	CASE WHEN pg_is_in_recovery() THEN 0 ELSE pg_current_wal_insert_lsn() - '0/0' END::INT8`

// term identifies a primary from its start or promotion until its end.
type term struct{ started, replayed int64 }

// loss is evidence that the database lacks something that it once had.
type loss struct{ kind, subject, detail string }

// history notices a new primary that lacks a commit which this server has acknowledged. A commit's record lies after
// the position that its transaction read last, so a recovery that ended at or before that position has lost it.
type history struct {
	loss atomic.Pointer[loss] // found, and not stored yet

	mu       sync.Mutex
	terms    map[term]bool // all that were seen; a late response of an earlier one means nothing
	current  term
	position int64     // of the newest acknowledged commit; 0 if there is none
	at       time.Time // of that commit
	changed  func()    // may be nil
}

// connected checks a new connection's server before any transaction uses it.
func (h *history) connected(ctx context.Context, c *pgx.Conn) error {
	// The guard's last column is never evaluated here, but the server checks that it may be.
	const probe = `SELECT ` + serverColumns + `, CASE WHEN random() < 0
		THEN pg_logical_emit_message(true, 'meridian', ''::TEXT) IS NULL ELSE false END`
	r, err := c.Query(ctx, probe, pgx.QueryExecModeSimpleProtocol)
	if err != nil {
		return err
	}
	state, err := pgx.CollectExactlyOneRow(r, pgx.RowToStructByPos[serverState])
	if code := sqlState(err); strings.HasPrefix(code, "0A") || strings.HasPrefix(code, "42") || code == "55000" {
		return nil // a server that only resembles PostgreSQL; meridian doctor reports it
	}
	if err != nil {
		return err
	}
	stateOf(c.PgConn()).guarded = true
	h.observe(state)
	return nil
}

// observe takes the state that a new connection found, or that an acknowledged commit had.
func (h *history) observe(s serverState) {
	if s.Position == 0 {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	t := term{s.Started.UnixMicro(), s.Replayed}
	if !h.terms[t] {
		h.begin(t, s)
	}
	if s.Wrote && t == h.current && s.Position > h.position {
		h.position, h.at = s.Position, time.Now() //meridian:wallclock
	}
}

func (h *history) begin(t term, s serverState) {
	if h.terms == nil {
		h.terms = map[term]bool{}
	} else if h.changed != nil {
		h.changed()
	}
	h.terms[t], h.current = true, t
	end := s.Replayed
	if end == 0 {
		end = s.Position
	}
	if end > h.position {
		return
	}
	period := "before " + h.at.UTC().Format(time.RFC3339)
	if s.LastSeen != nil {
		period = "from " + s.LastSeen.UTC().Format(time.RFC3339) + " until at least " + h.at.UTC().Format(time.RFC3339)
	}
	h.position = 0
	h.loss.Store(&loss{"failover", fmt.Sprintf("%X/%X", end>>32, end&0xFFFFFFFF),
		"The database's new primary lacks work that was acknowledged " + period +
			". Enter the payments and other changes of that time again."})
}

// OnNewPrimary has fn called when the database turns out to have restarted or failed over. fn must not block.
func (db *DB) OnNewPrimary(fn func()) {
	db.history.mu.Lock()
	defer db.history.mu.Unlock()
	db.history.changed = fn
}

// A finding without a region begins the holds, as a region's report of lost history does. Every server that finds
// the same evidence stores the same key, so that only the first counts.
const insertLoss = `INSERT INTO restore_findings (region, kind, subject, detail, at_us) VALUES ('', $1, $2, $3, $4)
	ON CONFLICT (region, kind, subject) DO NOTHING`

// storeLoss stores what history has found, before the connection is used for any other write.
func (db *DB) storeLoss(ctx context.Context, c *pgx.Conn) error {
	l := db.history.loss.Load()
	if l == nil {
		return nil
	}
	if _, err := c.Exec(ctx, insertLoss, l.kind, l.subject, l.detail, time.Now().UnixMicro()); err != nil { //meridian:wallclock
		return statement("report lost commits", classify(err))
	}
	db.history.loss.CompareAndSwap(l, nil)
	return nil
}

// ReportRollback stores evidence from outside the database that it has gone back in time.
func (db *DB) ReportRollback(ctx context.Context, subject, detail string) error {
	return db.Do(ctx, "history.rollback", func(ctx context.Context, t store.Tx) error {
		return db.in(t).later(ctx, "report a rollback", insertLoss, "restore", subject, detail, time.Now().UnixMicro()) //meridian:wallclock
	})
}
