package cockroach

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"meridian/central/store"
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
	return db.openReports(ctx, db.pool.Config())
}

// OpenReplica returns a reporting pool for a read replica. It connects on first use.
func (db *DB) OpenReplica(ctx context.Context, url string) (*Reports, error) {
	pc, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, fmt.Errorf("the replica's URL: %w: write postgresql://user@host:port/database", err)
	}
	pc.ConnConfig.ConnectTimeout = db.cfg.ConnectTimeout
	pc.ConnConfig.RuntimeParams["timezone"] = "UTC"
	return db.openReports(ctx, pc)
}

func (db *DB) openReports(ctx context.Context, pc *pgxpool.Config) (*Reports, error) {
	pc.MaxConns, pc.MinConns, pc.MinIdleConns, pc.MaxConnIdleTime = reportConns, 0, 0, time.Minute
	pc.ConnConfig.RuntimeParams["application_name"] = db.cfg.ApplicationName + "-reports"
	pc.ConnConfig.RuntimeParams["statement_timeout"] = strconv.FormatInt(reportTimeout.Milliseconds(), 10)
	pc.AfterConnect = func(ctx context.Context, c *pgx.Conn) (err error) {
		if c.PgConn().ParameterStatus("crdb_version") == "" { // no plan is reused, so none is compiled; large groups stay in memory
			_, err = c.Exec(ctx, "SET jit = off; SET work_mem = '32MB'", pgx.QueryExecModeSimpleProtocol)
		}
		return err
	}
	// A report's best plan depends on its filters, so no plan is kept.
	pc.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeDescribeExec
	pool, err := pgxpool.NewWithConfig(ctx, pc)
	if err != nil {
		return nil, fmt.Errorf("open the reporting pool: %w", err)
	}
	return &Reports{&DB{cfg: db.cfg, pool: pool, slots: newSlots(reportConns)}}, nil
}

// View implements store.Runner.
func (r *Reports) View(ctx context.Context, op string, fn func(ctx context.Context, tx store.Tx) error) error {
	return r.db.View(ctx, op, fn)
}

// Do implements store.Runner. It is View, so the database refuses every write.
func (r *Reports) Do(ctx context.Context, op string, fn func(ctx context.Context, tx store.Tx) error) error {
	return r.View(ctx, op, fn)
}

// Close closes the pool when its connections are free.
func (r *Reports) Close() { r.db.Close() }
