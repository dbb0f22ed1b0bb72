package cockroach

import (
	"context"
	"maps"
	"runtime/pprof"
	"strings"
	"sync"
	"time"
)

// busyTimes adds up how long each kind of work has held connections.
type busyTimes struct {
	mu     sync.Mutex
	byWork map[string]time.Duration
	sent   map[string]int // statements
}

// add counts the time since an attempt began. The operation of a route may contain ids, so all routes count as one.
func (b *busyTimes) add(ctx context.Context, op string, began time.Time, t *tx) {
	if work, labelled := pprof.Label(ctx, "work"); labelled {
		op = work
	} else if strings.ContainsAny(op, " /-") {
		op = "api"
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.byWork == nil {
		b.byWork, b.sent = map[string]time.Duration{}, map[string]int{}
	}
	b.sent[op] += t.sent
	b.byWork[op] += time.Since(began) //meridian:wallclock
}

// Busy returns how long each kind of work has held connections of this pool and of its reporting pools. A kind is
// the name of a transaction, unless its context has the profiler label "work".
func (db *DB) Busy() map[string]time.Duration {
	db.busy.mu.Lock()
	defer db.busy.mu.Unlock()
	return maps.Clone(db.busy.byWork)
}

// Statements returns how many statements each kind of work has sent, so that a test can bound a job without timing it.
func (db *DB) Statements() map[string]int {
	db.busy.mu.Lock()
	defer db.busy.mu.Unlock()
	return maps.Clone(db.busy.sent)
}
