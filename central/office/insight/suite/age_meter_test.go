package suite_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// read is a table in a statement.
type read struct{ table, sql string }

// isSteady is false for the reads whose number depends on timing: of the database's catalog, of a region's response
// that is polled for, and of a job's lease.
func (r read) isSteady() bool {
	isLease := r.table == "jobs" && strings.Contains(r.sql, "attempt = $2")
	return !strings.HasPrefix(r.table, "pg_") && r.table != "region_queries" && !isLease
}

// reading counts the rows that one piece of work reads.
type reading map[read]float64

func (r reading) only(keep func(read) bool) reading {
	out := maps.Clone(r)
	maps.DeleteFunc(out, func(x read, _ float64) bool { return !keep(x) })
	return out
}

func (r reading) total() (rows float64) {
	for _, n := range r {
		rows += n
	}
	return rows
}

// beyond lists the statements that read more than they did.
func (r reading) beyond(earlier reading) string {
	var lines []string
	for x, rows := range r {
		if was := earlier[x]; rows >= was+leastGrowth {
			sql := strings.Join(strings.Fields(x.sql), " ")
			lines = append(lines, fmt.Sprintf("\n%s %.0f to %.0f: %.200s", x.table, was, rows, sql))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

// measurement is a reading to which several connections may still add.
type measurement struct {
	mu   sync.Mutex
	rows reading
}

type measurementKey struct{}

// measure runs work with a context whose statements are counted. Those of the centre's background work are not.
func measure(ctx context.Context, work func(context.Context)) reading {
	m := &measurement{rows: reading{}}
	work(context.WithValue(ctx, measurementKey{}, m))
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.rows.only(read.isSteady)
}

type planNode struct {
	Table    string  `json:"Relation Name"`
	Type     string  `json:"Node Type"`
	Rows     float64 `json:"Actual Rows"`
	Filtered float64 `json:"Rows Removed by Filter"`
	Loops    float64 `json:"Actual Loops"`
	Plans    []planNode
}

func (r reading) add(sql string, n *planNode) {
	if rows := (n.Rows + n.Filtered) * n.Loops; n.Table != "" && n.Type != "ModifyTable" && rows > 0 {
		r[read{n.Table, sql}] += rows
	}
	for i := range n.Plans {
		r.add(sql, &n.Plans[i])
	}
}

// meter is a tracer that has PostgreSQL's auto_explain send the executed plans of measured work as notices.
type meter struct{ t testing.TB }

const meterKey = "meter"

func (m meter) TraceConnectStart(ctx context.Context, data pgx.TraceConnectStartData) context.Context {
	maps.Copy(data.ConnConfig.RuntimeParams, plannerSettings())
	maps.Copy(data.ConnConfig.RuntimeParams, map[string]string{
		"session_preload_libraries": "auto_explain", "auto_explain.log_analyze": "on", "auto_explain.log_timing": "off",
		"auto_explain.log_format": "json", "auto_explain.log_level": "notice",
	})
	data.ConnConfig.OnNotice = m.notice
	return ctx
}

func (m meter) notice(c *pgconn.PgConn, n *pgconn.Notice) {
	r, measured := c.CustomData()[meterKey].(*measurement)
	_, text, isPlan := strings.Cut(n.Message, "plan:\n")
	if !measured || !isPlan {
		return
	}
	var executed struct {
		SQL  string `json:"Query Text"`
		Plan planNode
	}
	if err := json.Unmarshal([]byte(text), &executed); err != nil {
		m.t.Errorf("read a plan: %v", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rows.add(executed.SQL, &executed.Plan)
}

// TraceAcquireEnd gives a connection to the measurement of its user. A measured statement is planned anew, so its plan
// does not depend on what the connection has run before.
func (m meter) TraceAcquireEnd(ctx context.Context, _ *pgxpool.Pool, data pgxpool.TraceAcquireEndData) {
	if data.Err != nil {
		return
	}
	c := data.Conn.PgConn()
	_, was := c.CustomData()[meterKey]
	r, measured := ctx.Value(measurementKey{}).(*measurement)
	sql := `RESET auto_explain.log_min_duration; RESET plan_cache_mode`
	delete(c.CustomData(), meterKey)
	if measured {
		c.CustomData()[meterKey] = r
		sql = `SET auto_explain.log_min_duration = 0; SET plan_cache_mode = force_custom_plan`
	}
	if was == measured {
		return
	}
	if err := c.Exec(context.WithoutCancel(ctx), sql).Close(); err != nil {
		m.t.Errorf("%s: %v", sql, err)
	}
}

func (meter) TraceAcquireStart(ctx context.Context, _ *pgxpool.Pool, _ pgxpool.TraceAcquireStartData) context.Context {
	return ctx
}

func (meter) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	return ctx
}

func (meter) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func (meter) TraceConnectEnd(context.Context, pgx.TraceConnectEndData) {}
