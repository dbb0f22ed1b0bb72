package cockroach

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/cockroachdb/cockroach-go/v2/crdb"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"meridian/central/base/store"
	"meridian/central/database/internal/history"
	"meridian/central/database/internal/record"
	"meridian/internal/pure/invariant"
)

// tx is one attempt at a transaction.
type tx struct {
	conn  *pgx.Conn
	db    *DB
	write bool
	after []func()
	meter *Meter // usually nil

	queue  []queued
	park   func(struct{}) bool // set while a read of Together runs
	failed error               // of a statement that had no caller to return it to; nothing is sent after it
	begun  bool                // BEGIN has been sent
	stale  bool                // the connection was lost at BEGIN

	server    []history.Server // the result of commitGuard, if it ran
	heartbeat bool             // the commit must write to the log

	slot     int16    // no other running transaction of this server has it
	freeKeys []string // the last look for payments' keys that found none

	kept     memory
	recalled int // queries that kept has answered

	sent, writes int // statements, and those of them that may have written
}

// How transactions begin.
const (
	beginWrite = "begin isolation level serializable"
	beginRead  = "begin isolation level repeatable read read only"

	beginSnapshot = "begin isolation level repeatable read"
)

// AfterCommit implements store.Tx.
func (t *tx) AfterCommit(fn func()) { t.after = append(t.after, fn) }

// exec runs a statement and returns how many rows it changed.
func (t *tx) exec(ctx context.Context, what, sql string, args ...any) (int64, error) {
	var changed int64
	if len(args) > 0 {
		t.queue = append(t.queue, queued{what: what, sql: sql, args: args, done: func(tag pgconn.CommandTag) error {
			changed = tag.RowsAffected()
			return nil
		}})
		err := t.call(ctx)
		return changed, err
	}
	// It may be several statements, or a change of the schema, which are not prepared.
	if err := t.wait(ctx); err != nil {
		return 0, err
	}
	t.noteWrite()
	tag, err := t.conn.Exec(ctx, sql)
	return tag.RowsAffected(), statement(what, err)
}

// execN runs a statement that must change n rows; fewer are wrapped as missing.
func (t *tx) execN(ctx context.Context, n int, missing error, what, sql string, args ...any) error {
	got, err := t.exec(ctx, what, sql, args...)
	if err != nil {
		return err
	}
	if got != int64(n) {
		return fmt.Errorf("%s: %d of %d rows: %w", what, got, n, missing)
	}
	return nil
}

// rows reads all rows of a query before it returns: a connection has one open
// result at a time on both servers.
func rows[T any](ctx context.Context, t *tx, what string, scan func(pgx.CollectableRow) (T, error), sql string, args ...any) ([]T, error) {
	return rowsOf(ctx, t, "", what, scan, sql, args...)
}

// row reads the one row of a query, or store.ErrNotFound.
func row[T any](ctx context.Context, t *tx, what string, scan func(pgx.CollectableRow) (T, error), sql string, args ...any) (T, error) {
	out, err := rows(ctx, t, what, scan, sql, args...)
	if err == nil && len(out) == 0 {
		err = fmt.Errorf("%s: %w", what, store.ErrNotFound)
	}
	if err != nil {
		var zero T
		return zero, err
	}
	return out[0], nil
}

// column takes one column out of rows, as an array parameter.
func column[R, T any](rows []R, get func(R) T) []T {
	out := make([]T, len(rows))
	for i, r := range rows {
		out[i] = get(r)
	}
	return out
}

// Do implements store.Runner.
func (db *DB) Do(ctx context.Context, op string, fn func(ctx context.Context, tx store.Tx) error) error {
	return db.run(ctx, op, true, beginWrite, fn)
}

// View implements store.Runner. The snapshot of REPEATABLE READ is consistent on
// both servers and, being read-only, hinders no writer.
func (db *DB) View(ctx context.Context, op string, fn func(ctx context.Context, tx store.Tx) error) error {
	return db.run(ctx, op, false, beginRead, metered(ctx, fn))
}

// run is the one retrying runner. The whole of BEGIN … COMMIT is one attempt, on
// both servers: a savepoint would keep PostgreSQL's old snapshot.
func (db *DB) run(ctx context.Context, op string, write bool, begin string, fn func(ctx context.Context, tx store.Tx) error) error {
	db.stats.Transactions.Add(1)
	var last *tx
	attempts := 0
	turn := contender{shared: &db.precedence}
	defer turn.finish()
	err := crdb.ExecuteCtx(crdb.WithMaxRetries(ctx, db.cfg.MaxRetries), func(ctx context.Context, _ ...any) error {
		attempts++
		if attempts > 1 {
			db.stats.Retries.Add(1)
		}
		if err := turn.before(ctx, attempts, write); err != nil {
			return err
		}
		last = &tx{db: db, write: write, queue: []queued{{what: "begin", sql: begin}}}
		return db.attempt(ctx, op, attempts, last, fn)
	})
	if err == nil {
		db.note(write, nil)
		for _, after := range last.after {
			after()
		}
		return nil
	}
	var tooMany *crdb.MaxRetriesExceededError
	var unknown *store.UnknownOutcomeError
	switch {
	case errors.As(err, &tooMany):
		db.stats.GivenUp.Add(1)
		cause := store.CauseOf(err)
		if cause == "" {
			cause = store.Contended
		}
		err = fmt.Errorf("%s: after %d attempts: %w", op, attempts, unavailable(cause, err))
	case errors.As(err, &unknown):
		db.stats.Unknown.Add(1)
	}
	db.note(write, err)
	return err
}

// pause waits 1 ms … 500 ms, longer with each attempt, so that transactions that
// met once do not meet again.
func pause(ctx context.Context, attempt int) error {
	most := min(time.Millisecond<<min(attempt, 10), 500*time.Millisecond)
	timer := time.NewTimer(time.Millisecond + rand.N(most))
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return nil
	}
}

func (db *DB) attempt(ctx context.Context, op string, n int, t *tx, fn func(ctx context.Context, tx store.Tx) error) error {
	conn, err := db.pool.acquire(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", op, connected(err))
	}
	defer conn.Release()
	defer db.busy.add(ctx, op, time.Now(), t) //meridian:wallclock
	commit := t.commit
	if t.write {
		if err := db.storeLoss(ctx, conn.Conn()); err != nil {
			return err
		}
		commit = t.commitWrite
		if store.IsSnapshot(ctx) && !isCockroach(conn.Conn()) {
			t.queue[0].sql = beginSnapshot
		}
	}
	t.use(conn.Conn())
	record.Begin(t.conn)
	defer record.End(t.conn, op)
	t.slot = <-db.slots
	defer func() {
		undo, cancel := context.WithTimeout(context.WithoutCancel(ctx), rollbackTimeout)
		defer cancel()
		_ = t.rollback(undo) // if the closure failed or panicked
		db.slots <- t.slot
	}()
	err = fn(ctx, t)
	if err == nil && db.cfg.BeforeCommit != nil && t.write && t.wait(ctx) == nil {
		err = db.cfg.BeforeCommit(op, n)
	}
	if t.failed != nil && (!errors.Is(err, t.failed) || errors.Is(err, store.ErrExists)) {
		err = t.failed // the closure may have taken it for the error of another statement
	}
	if err == nil {
		var sent bool
		if sent, err = commit(ctx); err == nil || sent && t.write {
			return committed(op, err)
		}
		err = fmt.Errorf("%s: %w", op, err)
	}
	lost := t.conn.IsClosed() && ctx.Err() == nil && sqlState(err) == ""
	if lost && t.stale && n <= staleAttempts {
		// The server has restarted since this connection was used last. Others of the pool are as old.
		db.pool.Reset()
		return &retryable{connected(err)}
	}
	if err = classify(err); lost && !errors.Is(err, store.ErrUnavailable) {
		err = unavailable(store.Down, err) // without a COMMIT nothing took effect
	}
	return err
}

// staleAttempts bounds the attempts that lose their connection at once: the first statement may be the cause.
const staleAttempts = 3

// rollbackTimeout bounds a rollback whose caller has gone.
const rollbackTimeout = 5 * time.Second

// FailFirstCommit is a BeforeCommit hook for tests: every transaction's first
// commit fails with a serialization failure, so that a closure which cannot be
// repeated is found out.
func FailFirstCommit(_ string, attempt int) error {
	if attempt == 1 {
		return &pgconn.PgError{Severity: "ERROR", Code: codeSerialization, Message: "restart transaction: forced by a test"}
	}
	return nil
}

// in returns the running transaction of this database.
func (db *DB) in(t store.Tx) *tx {
	x, ok := t.(*tx)
	invariant.Check(ok && x.db == db, "a transaction of another database")
	return x
}
