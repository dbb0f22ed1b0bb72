package cockroach

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"meridian/central/base/store"
)

// Limits of the reporting pool. A report that finds no free connection waits for one until its request ends.
const (
	reportConns   = 4
	reportTimeout = 2 * time.Minute
)

// Reports is a small read-only pool for queries that read many rows. It keeps the planner's defaults, which the main
// pool turns off, and it cannot take connections from payments and ingestion. Its transactions work with Query, and
// not with the core's stores.
type Reports struct{ db *DB }

// OpenReports returns a reporting pool for the same database. It connects on first use.
func (db *DB) OpenReports(ctx context.Context) (*Reports, error) {
	own := &session{limits: db.cfg.limits()}
	own.pooled.Store(db.session.pooled.Load())
	return db.openReports(ctx, db.pool.Config(), own)
}

// OpenReplica returns a reporting pool for a read replica. It connects on first use.
func (db *DB) OpenReplica(ctx context.Context, url string) (*Reports, error) {
	pc, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, fmt.Errorf("the replica's URL: %w: write postgresql://user@host:port/database", err)
	}
	pc.ConnConfig.ConnectTimeout = db.cfg.ConnectTimeout
	pc.ConnConfig.RuntimeParams["timezone"] = "UTC"
	return db.openReports(ctx, pc, &session{limits: parameters{}})
}

func (db *DB) openReports(ctx context.Context, pc *pgxpool.Config, own *session) (*Reports, error) {
	pc.MaxConns, pc.MinConns, pc.MinIdleConns, pc.MaxConnIdleTime = reportConns, 0, 0, time.Minute
	pc.ConnConfig.RuntimeParams["application_name"] = db.cfg.ApplicationName + "-reports"
	own.limits["statement_timeout"] = milliseconds(reportTimeout)
	own.planner = parameters{"jit": "off", "work_mem": "32MB"} // no plan is reused, so none is compiled; large groups stay in memory
	own.configure(pc)
	// A report's best plan depends on its filters, so no plan is kept.
	pc.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeDescribeExec
	pool, err := newPool(ctx, pc)
	if err != nil {
		return nil, fmt.Errorf("open the reporting pool: %w", err)
	}
	return &Reports{&DB{cfg: db.cfg, pool: pool, busy: db.busy, session: own, slots: newSlots(reportConns)}}, nil
}

// View implements store.Runner.
func (r *Reports) View(ctx context.Context, op string, fn func(ctx context.Context, tx store.Tx) error) error {
	return r.db.View(ctx, op, fn)
}

// Do implements store.Runner. It is View, so the database refuses every write.
func (r *Reports) Do(ctx context.Context, op string, fn func(ctx context.Context, tx store.Tx) error) error {
	return r.View(ctx, op, fn)
}

// Pool returns the use of the pool's connections.
func (r *Reports) Pool() PoolStats { return r.db.Pool() }

// Close closes the pool when its connections are free.
func (r *Reports) Close() { r.db.Close() }
