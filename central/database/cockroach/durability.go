package cockroach

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"meridian/central/base/store"
	"meridian/central/database/internal/history"
)

// commitGuard runs before the COMMIT of every writing transaction on PostgreSQL. Its columns are a history.Server.
//
// A commit whose client stops waiting for the synchronous standbys is visible on the primary, although no standby has
// it. A repeated request finds that result and writes nothing, and PostgreSQL lets such a transaction commit without
// waiting. The empty log message makes it wait until the standbys have everything that it has read. $1 asks for the
// message also where no standby is synchronous.
const commitGuard = `SELECT ` + serverColumns + `, CASE WHEN txid_current_if_assigned() IS NOT NULL THEN true
	WHEN $1::BOOL OR current_setting('synchronous_standby_names') <> ''
		THEN pg_logical_emit_message(true, 'meridian', ''::TEXT) IS NOT NULL ELSE false END`

const (
	// stallAfter is how long commits may go unconfirmed before the database counts as not taking writes.
	stallAfter = 5 * time.Second
	// heartbeatEvery is how often a doubt about the database is tested with a commit.
	heartbeatEvery   = time.Second
	heartbeatTimeout = 20 * time.Second
)

var errUnconfirmed = errors.New("the wait for the synchronous standbys was cancelled")

// noteUnconfirmed catches the only sign that a cancelled wait for the standbys leaves: COMMIT itself succeeds.
func noteUnconfirmed(c *pgconn.PgConn, n *pgconn.Notice) {
	if n.SeverityUnlocalized == "WARNING" && n.Routine == "SyncRepWaitForLSN" {
		stateOf(c).unconfirmed = true
	}
}

// guard queues commitGuard, if the transaction needs it.
func (t *tx) guard() {
	state := stateOf(t.conn.PgConn())
	if state.unconfirmed = false; !t.write || !state.guarded {
		return
	}
	ask(t, &t.server, "prepare the commit", pgx.RowToStructByPos[history.Server], commitGuard, t.heartbeat)
}

// commitWrite is commit for a transaction that may have written.
func (t *tx) commitWrite(ctx context.Context) (sent bool, err error) {
	db := t.db
	db.commits.begin(t)
	sent, err = t.commit(ctx)
	if err == nil && stateOf(t.conn.PgConn()).unconfirmed {
		err = errUnconfirmed
	}
	wrote := err == nil && (len(t.server) == 0 || t.server[0].Wrote)
	db.commits.end(t, wrote, sent && err != nil && ctx.Err() != nil)
	if err == nil && len(t.server) > 0 {
		db.history.Observe(t.server[0])
	}
	return sent, err
}

// commits notices that the database has stopped confirming commits.
type commits struct {
	mu        sync.Mutex
	waiting   map[*tx]time.Time
	abandoned time.Time // the start of the first commit since confirmed whose caller gave up
	confirmed time.Time // the end of the last commit that wrote
}

func (c *commits) begin(t *tx) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.waiting == nil {
		c.waiting = map[*tx]time.Time{}
	}
	c.waiting[t] = time.Now() //meridian:wallclock
}

func (c *commits) end(t *tx, wrote, abandoned bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case wrote:
		c.confirmed, c.abandoned = time.Now(), time.Time{} //meridian:wallclock
	case abandoned && c.abandoned.IsZero():
		c.abandoned = c.waiting[t]
	}
	delete(c.waiting, t)
}

// stalledFor returns how long some commit has waited without any other being confirmed.
func (c *commits) stalledFor() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	since := c.abandoned
	for _, began := range c.waiting {
		if since.IsZero() || began.Before(since) {
			since = began
		}
	}
	if since.IsZero() {
		return 0
	}
	return min(time.Since(since), time.Since(c.confirmed)) //meridian:wallclock
}

func (db *DB) stalled() error {
	if waited := db.commits.stalledFor(); waited >= stallAfter {
		return unavailable(store.Stalled, fmt.Errorf(
			"no commit was confirmed for %s: check the database's synchronous standbys and its disk", waited.Round(time.Second)))
	}
	return nil
}

// keepBeating commits an empty write whenever only a commit can show the database's state. An idle server then also
// notices a lost standby, its return, and a failover behind a pooler.
func (w *Watcher) keepBeating(ctx context.Context) {
	tick := time.NewTicker(heartbeatEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		db := w.db
		doubted := db.commits.stalledFor() >= heartbeatEvery
		if !w.well.Load() || !doubted && !w.synchronous.Load() && !db.Pooled() && db.history.Loss.Load() == nil {
			continue
		}
		beat, cancel := context.WithTimeout(ctx, heartbeatTimeout)
		_ = db.Do(beat, "heartbeat", func(_ context.Context, t store.Tx) error { // its outcome shows in Ready
			db.in(t).heartbeat = doubted
			return nil
		})
		cancel()
	}
}
