package cockroach

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"meridian/central/base/datakey"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/catalog"
	"meridian/central/core/feed"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/core/regions"
	"meridian/central/core/rerating"
	"meridian/central/core/statements/revenue"
	"meridian/central/database/internal/history"
)

// Stats counts transactions.
type Stats struct {
	Transactions atomic.Uint64
	Retries      atomic.Uint64 // attempts after the first
	GivenUp      atomic.Uint64 // transactions that met too many serialization failures
	Unknown      atomic.Uint64 // commits whose outcome is unknown

	refused [6]atomic.Uint64 // in the order of store.Causes
}

// Refused is how many transactions the database did not do, by cause.
func (s *Stats) Refused() map[store.Cause]uint64 {
	out := make(map[store.Cause]uint64, len(s.refused))
	for i, c := range store.Causes() {
		out[c] = s.refused[i].Load()
	}
	return out
}

// DB is a pool of connections to one database. It is safe for concurrent use.
type DB struct {
	cfg   Config
	pool  connPool
	stats Stats
	busy  *busyTimes

	session *session
	history history.Tracker
	commits commits

	precedence precedence

	severalHosts bool
	slots        chan int16 // that no transaction has; see newSlots

	lastRefusal atomic.Pointer[time.Time] // of any transaction

	trouble atomic.Pointer[trouble] // of the newest refused write

	checkpointing sync.Mutex

	archiveDir    string
	archiveKey    *datakey.Key
	archiveSchema atomic.Bool // the archive's tables are known to exist
}

// trouble is why a write was refused, and when.
type trouble struct {
	err error
	at  time.Time
}

// troubleHold is how long a refused write makes the database not ready.
const troubleHold = 10 * time.Second

// Open connects to the database that url names. It does not migrate it.
func Open(ctx context.Context, url string, cfg Config) (*DB, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("database configuration: %w", err)
	}
	pc, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, fmt.Errorf("database URL: %w: write postgresql://user@host:port/database", err)
	}
	pc.MaxConns = cfg.MaxConns
	pc.MaxConnLifetime = cfg.ConnLifetime
	pc.MaxConnLifetimeJitter = cfg.ConnLifetime / 10
	pc.MaxConnIdleTime = cfg.ConnLifetime
	pc.HealthCheckPeriod = 30 * time.Second
	pc.ConnConfig.ConnectTimeout = cfg.ConnectTimeout
	pc.ConnConfig.RuntimeParams["application_name"] = cfg.ApplicationName
	pc.ConnConfig.RuntimeParams["timezone"] = "UTC"
	db := &DB{cfg: cfg, busy: &busyTimes{}, slots: newSlots(cfg.MaxConns), severalHosts: severalHosts(&pc.ConnConfig.Config)}
	db.session = &session{limits: cfg.limits(), planner: planByIndex(), history: &db.history}
	db.session.configure(pc)
	useTracer(ctx, pc.ConnConfig)
	prepareFailover(&pc.ConnConfig.Config, url)
	pool, err := newPool(ctx, pc)
	if err != nil {
		return nil, fmt.Errorf("open the database: %w", connected(err))
	}
	db.pool = pool
	if err := pool.Ping(ctx); err != nil {
		pool.Close()
		return nil, fmt.Errorf("connect to the database: %w", connected(err))
	}
	return db, nil
}

// newSlots gives each of n connections a slot of ledger_balances, beyond those that ledger.Fold picks. A server takes
// one of a few ranges at random. Two servers that share one are slower, but right.
func newSlots(n int32) chan int16 {
	const ranges = 16
	slots, first := make(chan int16, n), ledger.Slots+n*rand.Int32N(ranges)
	for i := range n {
		slots <- int16(first + i)
	}
	return slots
}

// Close closes the pool when its connections are free.
func (db *DB) Close() { db.pool.Close() }

// note keeps the outcome of a transaction.
func (db *DB) note(write bool, err error) {
	db.leaveStandby(err)
	cause := store.CauseOf(err)
	for i, c := range store.Causes() {
		if c == cause {
			db.stats.refused[i].Add(1)
			db.lastRefusal.Store(new(time.Now()))
		}
	}
	switch {
	case !write:
	case err == nil:
		// A full disk still takes a write that changes nothing or fits into a page.
		if t := db.trouble.Load(); t != nil && store.CauseOf(t.err) != store.Full {
			db.trouble.CompareAndSwap(t, nil)
		}
	case cause == store.Full || cause == store.ReadOnly:
		db.trouble.Store(&trouble{err, time.Now()})
	}
}

// Ping asks the database for an answer.
func (db *DB) Ping(ctx context.Context) error {
	if err := db.pool.Ping(ctx); err != nil {
		return connected(err)
	}
	return nil
}

// Ready asks whether the database takes writes: it answers, its transactions may
// write, no write of the last 10 s found it full, the newest of them did not
// find it read-only, and commits do not hang. The error is a *store.UnavailableError.
func (db *DB) Ready(ctx context.Context) error {
	if err := db.stalled(); err != nil {
		return err
	}
	var readOnly string
	if err := db.pool.QueryRow(ctx, `SHOW transaction_read_only`).Scan(&readOnly); err != nil {
		return connected(err)
	}
	if readOnly == "on" {
		return unavailable(store.ReadOnly, errors.New("the database is read-only: it is a standby, or default_transaction_read_only is on"))
	}
	if t := db.trouble.Load(); t != nil && time.Since(t.at) < troubleHold {
		return t.err
	}
	return nil
}

// Stats gives the counters.
func (db *DB) Stats() *Stats { return &db.stats }

// PoolStats are the pool's connections at this moment, and totals since Open.
type PoolStats struct {
	InUse, Idle, Max int
	Waits            uint64 // transactions that found no idle connection
	GivenUp          uint64 // of these, the ones whose caller went before there was one

	Waited time.Duration // by all that got a connection
}

// Pool reads the pool's figures.
func (db *DB) Pool() PoolStats { return db.pool.stats() }

// The Stores of a transaction.
func (db *DB) Access(t store.Tx) access.Store       { return accessStore{db.in(t)} }
func (db *DB) Accounts(t store.Tx) accounts.Store   { return accountStore{db.in(t)} }
func (db *DB) Approvals(t store.Tx) approvals.Store { return approvalStore{db.in(t)} }
func (db *DB) Buckets(t store.Tx) buckets.Store     { return bucketStore{db.in(t)} }
func (db *DB) Catalog(t store.Tx) catalog.Store     { return catalogStore{db.in(t)} }
func (db *DB) Feed(t store.Tx) feed.Store           { return feedStore{db.in(t)} }
func (db *DB) Ledger(t store.Tx) ledger.Store       { return ledgerStore{db.in(t)} }
func (db *DB) Orders(t store.Tx) orders.Store       { return orderStore{db.in(t)} }
func (db *DB) Payments(t store.Tx) payments.Store   { return paymentStore{db.in(t)} }
func (db *DB) Rerating(t store.Tx) rerating.Store   { return rerateStore{db.in(t)} }
func (db *DB) Revenue(t store.Tx) revenue.Store     { return revenueStore{db.in(t)} }
func (db *DB) Regions(t store.Tx) regions.Store     { return regionStore{db.in(t)} }
