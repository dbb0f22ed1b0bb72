package cockroach

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
)

const (
	// WatchTick is how often a Watcher asks the database.
	WatchTick = 250 * time.Millisecond
	// watchTimeout ends the statement, and watchSilence the wait for a server that does not answer.
	watchTimeout, watchSilence = 2 * WatchTick, 2 * time.Second
	// farWatch multiplies both on CockroachDB, where each probe may go to another site.
	farWatch = 10
	// rereadEvery is how often a State wakes its work without a change. It bounds the harm of a wake-up that was lost
	// to a failure.
	rereadEvery = time.Minute
)

// Probe says when background work has something to do. Its SQL must be cheap: a few lookups in indexes.
// A Probe without SQL always wakes its work.
type Probe struct {
	Every time.Duration // rounded down to a multiple of WatchTick
	// Due are SELECTs. The work is woken while any of them finds a row, and once more afterwards.
	Due []string
	// State is a SELECT of at most one value. The work is woken at first, and whenever the value changes.
	State string
	// Args gives $1, $2 and so on of all these statements together. It may be nil.
	Args func() []any
}

// Watcher runs the probes of all background work of a server in one statement, and wakes the work that has something
// to do. It reads the tables themselves, so it sees what any server, release or command has written.
// While the statement fails, all work is woken at its own interval.
type Watcher struct {
	db   *DB
	pool connPool
	log  *slog.Logger
	well atomic.Bool

	silence time.Duration // the longest wait for an answer

	synchronous atomic.Bool // commits wait for a standby

	mu      sync.Mutex
	watches []*watch

	cancel context.CancelFunc
	done   sync.WaitGroup
}

type watch struct {
	Probe
	wake  func()
	due   bool
	state string
	woken time.Time // zero while the state is unknown
}

// StartWatcher starts a Watcher. It has a connection of its own, which is not serializable, so that it needs no BEGIN
// and makes no writer start again.
func (db *DB) StartWatcher(ctx context.Context, log *slog.Logger) (*Watcher, error) {
	pc := db.pool.Config()
	pc.MaxConns, pc.MinConns, pc.MinIdleConns = 1, 0, 0
	pc.ConnConfig.RuntimeParams["application_name"] = db.cfg.ApplicationName + "-watcher"
	c, err := db.pool.acquire(ctx)
	if err != nil {
		return nil, fmt.Errorf("open the watcher's connection: %w", connected(err))
	}
	timeout, silence := watchTimeout, watchSilence
	if isCockroach(c.Conn()) {
		timeout, silence = farWatch*timeout, farWatch*silence
	}
	c.Release()
	own := &session{
		limits:  db.cfg.limits().with(parameters{defaultIsolation: "read committed", "statement_timeout": milliseconds(timeout)}),
		planner: planByIndex().with(parameters{"plan_cache_mode": "force_generic_plan"}),
		history: &db.history,
	}
	own.pooled.Store(db.session.pooled.Load())
	own.configure(pc)
	pool, err := newPool(ctx, pc)
	if err != nil {
		return nil, fmt.Errorf("open the watcher's connection: %w", err)
	}
	w := &Watcher{db: db, pool: pool, log: log, silence: silence}
	ctx, w.cancel = context.WithCancel(ctx)
	w.done.Go(func() { w.run(ctx) })
	w.done.Go(func() { w.keepBeating(ctx) })
	return w, nil
}

// Close stops the Watcher and waits for it.
func (w *Watcher) Close() {
	w.cancel()
	w.done.Wait()
	w.pool.Close()
}

// Add has wake called when p says so. wake must not block. Probes that were added earlier wake their work first.
func (w *Watcher) Add(p Probe, wake func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.watches = append(w.watches, &watch{Probe: p, wake: wake})
}

// Well reports that the database has just answered and is not read-only, confirms commits, and has refused no
// transaction lately.
func (w *Watcher) Well() bool {
	if w == nil || !w.well.Load() || w.db.stalled() != nil {
		return false
	}
	last := w.db.lastRefusal.Load()
	return last == nil || time.Since(*last) >= troubleHold //meridian:wallclock
}

func (w *Watcher) run(ctx context.Context) {
	began := time.Now() //meridian:wallclock
	tick := time.NewTicker(WatchTick)
	defer tick.Stop()
	logged := false
	var slow time.Time // when a time-out was last logged
	for last := time.Duration(0); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		now := time.Since(began) / WatchTick //meridian:wallclock
		err := w.look(ctx, w.between(last, now))
		broken := sqlState(err) != "" && store.CauseOf(classify(err)) == "" // an unwell database has its own alarms
		if broken && !logged {
			w.log.Warn("background work cannot be watched, and polls by itself", slog.Any("error", err))
		}
		if sqlState(err) == codeCanceled && time.Since(slow) >= time.Hour { //meridian:wallclock
			slow = time.Now() //meridian:wallclock
			w.log.Info("the check for background work timed out, so the work polls by itself", slog.Any("error", err))
		}
		last, logged = now, broken
	}
}

// between returns the watches whose turn has come after one tick and up to another. Their turns are aligned, so that
// the database has few different statements to plan.
func (w *Watcher) between(from, to time.Duration) (out []*watch) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, x := range w.watches {
		if ticks := max(x.Every/WatchTick, 1); to/ticks > from/ticks {
			out = append(out, x)
		}
	}
	return out
}

// look runs probes and wakes their work.
func (w *Watcher) look(ctx context.Context, watches []*watch) error {
	ctx, cancel := context.WithTimeout(ctx, w.silence)
	defer cancel()
	var readOnly string
	var due []bool
	var states []string
	sql, args := watchStatement(watches)
	var synchronous bool
	err := w.query(ctx, sql, args, &readOnly, &synchronous, &due, &states)
	w.synchronous.Store(synchronous)
	well := err == nil && readOnly != "on"
	w.well.Store(well)
	if readOnly == "on" && w.db.severalHosts {
		w.pool.Reset() // the next connection looks for the primary
	}
	if !well {
		w.forget()
	}
	for i, x := range watches {
		if !well {
			x.wake()
			continue
		}
		changed := x.State != "" && (states[i] != x.state || time.Since(x.woken) >= rereadEvery) //meridian:wallclock
		if due[i] || x.due || changed {
			x.woken = time.Now() //meridian:wallclock
			x.wake()
		}
		x.due, x.state = due[i], states[i]
	}
	return err
}

// query reads one row. Behind a pooler, its transaction sets the pool's isolation level and parameters itself.
func (w *Watcher) query(ctx context.Context, sql string, args []any, into ...any) error {
	c, err := w.pool.acquire(ctx)
	if err != nil {
		return err
	}
	defer c.Release()
	var batch pgx.Batch
	local := stateOf(c.Conn().PgConn()).local
	if local != "" {
		batch.Queue("BEGIN ISOLATION LEVEL READ COMMITTED")
		batch.Queue(local)
	}
	batch.Queue(sql, args...).QueryRow(func(r pgx.Row) error { return r.Scan(into...) })
	if local != "" {
		batch.Queue("COMMIT") // after an error, the pool closes the connection
	}
	return c.Conn().SendBatch(ctx, &batch).Close()
}

// forget has all work woken at its next turn, because the database may be another one by then.
func (w *Watcher) forget() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, x := range w.watches {
		x.due = true
	}
}

var placeholder = regexp.MustCompile(`\$\d+`)

func watchStatement(watches []*watch) (sql string, args []any) {
	var due, states []string
	for _, x := range watches {
		renumbered := func(sql string) string {
			return placeholder.ReplaceAllStringFunc(sql, func(p string) string {
				n, _ := strconv.Atoi(p[1:]) // the expression matches only digits
				return "$" + strconv.Itoa(len(args)+n)
			})
		}
		exists := column(x.Due, func(sql string) string { return "EXISTS (" + renumbered(sql) + ")" })
		due = append(due, cmp.Or(strings.Join(exists, " OR "), strconv.FormatBool(x.State == "")))
		states = append(states, "coalesce(("+cmp.Or(renumbered(x.State), "''")+")::TEXT, '')")
		if x.Args != nil {
			args = append(args, x.Args()...)
		}
	}
	return `SELECT current_setting('transaction_read_only'), coalesce(current_setting('synchronous_standby_names', true), '') <> '',
		ARRAY[` + strings.Join(due, ", ") + `]::BOOL[], ARRAY[` +
		strings.Join(states, ", ") + `]::TEXT[]`, args
}
