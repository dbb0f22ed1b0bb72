package cockroach

import (
	"context"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
)

// Meter counts the work of read transactions, so that a test can bound what a request costs without timing it.
type Meter struct {
	Statements atomic.Int64
	Rows       atomic.Int64 // read from tables and indexes; CockroachDB does not count them
}

type meterKey struct{}

// WithMeter returns a context whose read transactions add to m.
func WithMeter(ctx context.Context, m *Meter) context.Context {
	return context.WithValue(ctx, meterKey{}, m)
}

// metered returns fn itself unless the context has a Meter.
func metered(ctx context.Context, fn func(context.Context, store.Tx) error) func(context.Context, store.Tx) error {
	m, _ := ctx.Value(meterKey{}).(*Meter)
	if m == nil {
		return fn
	}
	return func(ctx context.Context, running store.Tx) error {
		t := running.(*tx) //nolint:errcheck // the runner has just made it
		before, err := t.rowsRead(ctx)
		if err != nil {
			return err
		}
		t.meter = m
		err = fn(ctx, t)
		if t.meter = nil; err != nil {
			return err
		}
		after, err := t.rowsRead(ctx)
		m.Rows.Add(after - before)
		return err
	}
}

// rowsRead is what the connection has read since it last reported to PostgreSQL's statistics.
func (t *tx) rowsRead(ctx context.Context) (int64, error) {
	if t.conn.PgConn().ParameterStatus("crdb_version") != "" {
		return 0, t.wait(ctx) // BEGIN is not counted
	}
	return row(ctx, t, "count the rows read", pgx.RowTo[int64], `SELECT sum(pg_stat_get_xact_tuples_returned(oid))::INT8 FROM pg_class
		WHERE relnamespace = current_schema()::REGNAMESPACE`)
}
