package cockroach

import (
	"cmp"
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// connPool is a pgxpool.Pool. That type and its connections contain a generic type, whose methods Go compiles again in
// every package that reaches it through a field or a signature. Behind these interfaces it is compiled here only.
type connPool interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
	Ping(ctx context.Context) error
	Config() *pgxpool.Config
	Reset()
	Close()

	acquire(ctx context.Context) (pooledConn, error)
	stats() PoolStats
}

type pooledConn interface {
	Conn() *pgx.Conn
	Release()
}

// pingTimeout bounds the check of an idle connection. Behind a proxy, one to a dead server can stay open and silent.
const pingTimeout = 2 * time.Second

func newPool(ctx context.Context, cfg *pgxpool.Config) (connPool, error) {
	cfg.PingTimeout = cmp.Or(cfg.PingTimeout, pingTimeout) // the URL may have pool_ping_timeout
	pool, err := pgxpool.NewWithConfig(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return pgxPool{pool}, nil
}

type pgxPool struct{ *pgxpool.Pool }

func (p pgxPool) acquire(ctx context.Context) (pooledConn, error) {
	conn, err := p.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	return conn, nil
}

func (p pgxPool) stats() PoolStats {
	st := p.Stat()
	return PoolStats{
		InUse: int(st.AcquiredConns()), Idle: int(st.IdleConns()), Max: int(st.MaxConns()),
		Waits: uint64(st.EmptyAcquireCount()), GivenUp: uint64(st.CanceledAcquireCount()),
		Waited: st.EmptyAcquireWaitTime(),
	}
}
