package cockroach

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// A transaction sends as few messages as it can, because each costs a round trip. BEGIN, and writes whose result
// nobody needs, wait in a queue and travel with the next statement or with COMMIT. The server runs them in their order.

// maxQueued is how many writes wait. At the limit they are sent.
const maxQueued = 64

// anyRows is the number of rows of a statement that may change any number.
const anyRows = -1

// queued is a statement that has not been sent.
type queued struct {
	what, sql string
	args      []any
	read      func(pgx.Rows) error          // of a query
	done      func(pgconn.CommandTag) error // of another statement; may be nil
}

// Conn returns the transaction's connection. Call wait before sending anything through it.
func (t *tx) Conn() *pgx.Conn { return t.conn }

// later queues a write. If it fails, the transaction ends with its error, whatever the closure returns.
func (t *tx) later(ctx context.Context, what, sql string, args ...any) error {
	return t.laterN(ctx, anyRows, nil, what, sql, args...)
}

// laterN is later for a statement that must change n rows; fewer are wrapped as missing.
func (t *tx) laterN(ctx context.Context, n int, missing error, what, sql string, args ...any) error {
	if len(t.queue) >= maxQueued {
		if err := t.wait(ctx); err != nil {
			return err
		}
	}
	q := queued{what: what, sql: sql, args: args}
	if n != anyRows {
		q.done = func(tag pgconn.CommandTag) error {
			if got := tag.RowsAffected(); got != int64(n) {
				return fmt.Errorf("%d of %d rows: %w", got, n, missing)
			}
			return nil
		}
	}
	t.queue = append(t.queue, q)
	return t.failed
}

// ask queues a query. Its rows are in out after the next wait.
func ask[T any](t *tx, out *[]T, what string, scan func(pgx.CollectableRow) (T, error), sql string, args ...any) {
	if _, err := t.recall(queryInto(out, what, scan, sql, args), ""); err != nil {
		t.failed = err
	}
}

func queryInto[T any](out *[]T, what string, scan func(pgx.CollectableRow) (T, error), sql string, args []any) queued {
	return queued{what: what, sql: sql, args: args, read: func(r pgx.Rows) (err error) {
		*out, err = pgx.CollectRows(r, scan)
		return err
	}}
}

// wait returns when the queue has been sent and answered. Any error ends the transaction.
func (t *tx) wait(ctx context.Context) error {
	t.failed = t.call(ctx)
	return t.failed
}

// call is wait for the caller of the queue's last statement, who may handle that statement's error.
func (t *tx) call(ctx context.Context) error {
	if park := t.park; park != nil { // Together sends the queue
		park(struct{}{})
		t.park = park
		return t.failed
	}
	queue := t.queue
	if t.queue = nil; t.failed != nil || len(queue) == 0 {
		return t.failed
	}
	at, err := t.send(ctx, queue)
	if err == nil {
		t.begun = true
		return nil
	}
	t.kept = memory{} // the transaction may be over
	t.stale = !t.begun && t.conn.IsClosed()
	t.begun = true
	what := queue[at].what
	if unsent, ok := errors.AsType[pgx.ErrPreprocessingBatch](err); ok {
		for _, q := range queue {
			if q.sql == unsent.SQL() {
				what = q.what
			}
		}
	}
	if err = statement(what, err); at < len(queue)-1 {
		t.failed = err
	}
	return err
}

// send runs statements in one round trip. With an error it returns the first one that did not succeed.
func (t *tx) send(ctx context.Context, queue []queued) (at int, err error) {
	t.sent, t.writes = t.sent+len(queue), t.writes+countWrites(queue)
	var batch pgx.Batch
	for _, q := range queue {
		if batch.Queue(q.sql, q.args...); t.meter != nil {
			t.meter.Statements.Add(1)
		}
	}
	results := t.conn.SendBatch(ctx, &batch)
	defer func() {
		if closing := results.Close(); err == nil {
			err = closing
		}
	}()
	for at = range queue {
		t.kept.forget(queue[at].sql)
		if err := queue[at].result(results); err != nil {
			return at, err
		}
	}
	return at, nil
}

func (q *queued) result(results pgx.BatchResults) error {
	if q.read != nil {
		r, err := results.Query()
		if err != nil {
			return err
		}
		return q.read(r)
	}
	tag, err := results.Exec()
	if err != nil || q.done == nil {
		return err
	}
	return q.done(tag)
}

// commit sends the queue and COMMIT. It reports whether COMMIT may have reached the server.
func (t *tx) commit(ctx context.Context) (sent bool, err error) {
	alone := !t.begun // a connection that was lost while it was idle must not leave the outcome unknown
	for _, q := range t.queue {
		alone = alone || q.done != nil || q.read != nil // only the client can fail these
	}
	if alone || t.failed != nil {
		if err := t.wait(ctx); err != nil {
			return false, err
		}
	}
	t.guard()
	t.queue = append(t.queue, queued{what: "commit", sql: "commit", done: func(tag pgconn.CommandTag) error {
		if tag.String() == "ROLLBACK" {
			return pgx.ErrTxCommitRollback
		}
		return nil
	}})
	if t.conn.PgConn().TxStatus() == 'E' {
		return true, pgx.ErrTxCommitRollback
	}
	err = t.call(ctx)
	_, unsent := errors.AsType[pgx.ErrPreprocessingBatch](err)
	return !unsent, err
}

// rollback ends a transaction that is still open. The pool closes a connection that cannot roll back.
func (t *tx) rollback(ctx context.Context) error {
	if t.conn.IsClosed() || t.conn.PgConn().TxStatus() == 'I' {
		return nil
	}
	_, err := t.conn.Exec(ctx, "rollback")
	return err
}

// Together implements store.Pipeline. Each read runs as a coroutine until it needs an answer; then all their statements
// are sent at once.
func (t *tx) Together(ctx context.Context, reads ...func() error) error {
	outer := t.park
	errs := make([]error, len(reads))
	var running []func() (struct{}, bool)
	for i, read := range reads {
		next, stop := iter.Pull(func(yield func(struct{}) bool) {
			t.park = yield
			errs[i] = read()
		})
		defer stop()
		running = append(running, next)
	}
	for len(running) > 0 {
		waiting := running[:0]
		for _, next := range running {
			if _, parked := next(); parked {
				waiting = append(waiting, next)
			}
		}
		if running, t.park = waiting, outer; len(running) > 0 {
			_ = t.wait(ctx) // the reads return the error
		}
	}
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

// ByKey implements store.Pipeline. PostgreSQL plans a statement with an array again for each call, because it expects a
// longer array than it gets; for one payment, that takes as long as the work. CockroachDB has its own rule.
func (t *tx) ByKey(ctx context.Context) error {
	if t.conn.PgConn().ParameterStatus("crdb_version") != "" {
		return nil
	}
	return t.later(ctx, "keep plans", `SET LOCAL plan_cache_mode = force_generic_plan`)
}
