package cockroach

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"meridian/central/database/internal/history"
	"meridian/central/database/internal/record"
)

// parameters are settings of a database session, by name. Their values contain no quotes.
type parameters map[string]string

const defaultIsolation = "default_transaction_isolation"

func milliseconds(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

// limits returns the parameters of the main pool.
func (c *Config) limits() parameters {
	return parameters{
		defaultIsolation:                      "serializable",
		"statement_timeout":                   milliseconds(c.StatementTimeout),
		"lock_timeout":                        milliseconds(c.LockTimeout),
		"idle_in_transaction_session_timeout": milliseconds(c.IdleInTx),
	}
}

// planByIndex keeps PostgreSQL from scanning small tables. A sequential scan in a serializable transaction locks the
// whole table, so that writers of different rows fail each other. It also turns off JIT: a plan that still needs a
// scan gets a huge cost, and compiling it takes far longer than running it.
func planByIndex() parameters {
	return parameters{"enable_seqscan": "off", "enable_hashjoin": "off", "enable_mergejoin": "off", "jit": "off"}
}

func (p parameters) with(more parameters) parameters {
	all := parameters{}
	maps.Copy(all, p)
	maps.Copy(all, more)
	return all
}

// statement sets the parameters for the session, or only for the transaction.
func (p parameters) statement(local bool) string {
	var calls []string
	for _, name := range slices.Sorted(maps.Keys(p)) {
		calls = append(calls, fmt.Sprintf("set_config('%s', '%s', %t)", name, p[name], local))
	}
	return "SELECT " + strings.Join(calls, ", ")
}

// session prepares the connections of one pool.
//
// A pooler such as PgBouncer refuses or drops start-up parameters, and may give each transaction another server
// connection. Behind one, every transaction therefore sets the parameters itself, and no statement stays prepared.
type session struct {
	limits  parameters       // for both databases
	planner parameters       // for PostgreSQL only
	history *history.Tracker // nil for a pool that only reads

	pooled atomic.Pointer[bool] // nil until the first connection
}

// connState is what a connection has learnt since it was opened.
type connState struct {
	local       string // the statement with which each transaction begins; empty without a pooler
	guarded     bool   // the server runs commitGuard
	unconfirmed bool   // the server has given up waiting for its standbys
}

const connStateKey = "meridian"

func stateOf(c *pgconn.PgConn) *connState {
	state, ok := c.CustomData()[connStateKey].(*connState)
	if !ok {
		state = &connState{}
		c.CustomData()[connStateKey] = state
	}
	return state
}

func (s *session) configure(pc *pgxpool.Config) {
	pc.BeforeConnect, pc.AfterConnect = s.beforeConnect, s.afterConnect
	pc.ConnConfig.OnNotice = noteUnconfirmed
	record.Attach(pc.ConnConfig)
}

func (s *session) beforeConnect(ctx context.Context, c *pgx.ConnConfig) error {
	if s.pooled.Load() == nil {
		pooled, err := behindPooler(ctx, c.Copy())
		if err != nil {
			return err
		}
		s.pooled.CompareAndSwap(nil, &pooled)
	}
	if !*s.pooled.Load() {
		maps.Copy(c.RuntimeParams, s.limits)
		return nil
	}
	chosen := strings.Contains(c.ConnString(), "default_query_exec_mode")
	if c.DefaultQueryExecMode == pgx.QueryExecModeCacheStatement && !chosen {
		c.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe
	}
	return nil
}

// behindPooler recognises a pooler by the process id that it invents for its clients.
func behindPooler(ctx context.Context, config *pgx.ConnConfig) (bool, error) {
	c, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return false, err
	}
	defer func() { _ = c.Close(ctx) }() // it wrote nothing
	if isCockroach(c) {
		return false, nil
	}
	var pid uint32
	err = c.QueryRow(ctx, `SELECT pg_backend_pid()`, pgx.QueryExecModeSimpleProtocol).Scan(&pid)
	return pid != c.PgConn().PID(), err
}

func (s *session) afterConnect(ctx context.Context, c *pgx.Conn) error {
	if isCockroach(c) {
		return nil
	}
	if *s.pooled.Load() {
		local := s.limits.with(s.planner)
		delete(local, defaultIsolation) // BEGIN names it
		stateOf(c.PgConn()).local = local.statement(true)
	} else if _, err := c.Exec(ctx, s.planner.statement(false)); err != nil {
		return err
	}
	if s.history == nil {
		return nil
	}
	return checkServer(ctx, c, s.history)
}

// use gives a transaction its connection.
func (t *tx) use(c *pgx.Conn) {
	t.conn = c
	if local := stateOf(c.PgConn()).local; local != "" {
		t.queue = append(t.queue, queued{what: "set the transaction's limits", sql: local})
	}
}

// Pooled reports whether a connection pooler stands between this program and the database.
func (db *DB) Pooled() bool { return *db.session.pooled.Load() }
