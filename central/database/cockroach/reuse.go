package cockroach

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// A transaction sees one instant of the database, so only its own writes can change the result of a query. It therefore
// keeps small results until it writes, and answers a repeated query from memory. It keeps the server's bytes, so each
// caller decodes values of its own.

// Limits of what a transaction keeps, in bytes.
const (
	maxKeptKey    = 8 << 10 // a query with its arguments
	maxKeptResult = 64 << 10
	maxKept       = 1 << 20
)

// memory holds a transaction's results, by their queries and arguments.
type memory struct {
	results map[string]*result
	size    int
}

// rowsOf is rows for a query that reads only one table. Its result outlasts the writes that do not name that table.
func rowsOf[T any](
	ctx context.Context, t *tx, table, what string, scan func(pgx.CollectableRow) (T, error), sql string, args ...any,
) ([]T, error) {
	var out []T
	known, err := t.recall(queryInto(&out, what, scan, sql, args), table)
	if !known {
		err = t.call(ctx)
	}
	if err != nil {
		return nil, err
	}
	return out, nil
}

// derived keeps a value that is computed from one table, as rowsOf keeps rows. compute also returns the value's size in
// bytes. Callers share the value, and must not change it.
func derived[T any](t *tx, table, key string, compute func() (T, int, error)) (T, error) {
	t.forgetQueued()
	if found := t.kept.results[key]; found != nil && t.failed == nil {
		if value, ok := found.value.(T); ok {
			return value, nil
		}
	}
	value, size, err := compute()
	if err == nil {
		t.kept.add(key, &result{table: table, size: size, value: value})
	}
	return value, err
}

// forgetQueued drops the results that the queued statements may change.
func (t *tx) forgetQueued() {
	for i := range t.queue {
		t.kept.forget(t.queue[i].sql)
	}
}

// recall answers a query from memory if it can. Otherwise it queues the query, and will keep its result.
func (t *tx) recall(q queued, table string) (known bool, _ error) {
	key := keyOf(q.sql, q.args)
	if key == "" || t.failed != nil {
		t.queue = append(t.queue, q)
		return false, nil //nolint:nilerr // sending the queue reports t.failed
	}
	t.forgetQueued()
	read := q.read
	if found := t.kept.results[key]; found != nil {
		t.recalled++
		return true, statement(q.what, read(&replay{result: found, conn: t.conn}))
	}
	q.read = func(r pgx.Rows) error {
		copied := &recording{Rows: r, result: result{table: table, size: len(key)}}
		err := read(copied)
		if err == nil && copied.size <= maxKeptResult {
			t.kept.add(key, new(copied.result))
		}
		return err
	}
	t.queue = append(t.queue, q)
	return false, nil
}

func (m *memory) add(key string, r *result) {
	if m.results == nil || m.size+r.size > maxKept {
		*m = memory{results: map[string]*result{}}
	}
	m.results[key] = r
	m.size += r.size
}

// forget drops the results that a statement may change.
func (m *memory) forget(sql string) {
	if len(m.results) == 0 || !mayWrite(sql) && !strings.Contains(sql, "set_config") {
		return
	}
	maps.DeleteFunc(m.results, func(_ string, r *result) bool {
		stale := strings.Contains(sql, r.table) // also if the table is unknown
		if stale {
			m.size -= r.size
		}
		return stale
	})
}

// keyOf identifies a query with its arguments. It returns "" if the result must not be kept.
func keyOf(sql string, args []any) string {
	if len(sql) > maxKeptKey || mayWrite(sql) || volatile(sql) {
		return ""
	}
	key, ok := []byte(sql), true
	for i := 0; i < len(args) && ok; i++ {
		key, ok = appendArgument(key, reflect.ValueOf(args[i]))
	}
	if !ok {
		return ""
	}
	return string(key)
}

// volatile reports whether a query may depend on more than the transaction's view of the tables.
func volatile(sql string) bool {
	words := []string{"pg_", "crdb_", "clock_timestamp", "random", "current_setting", "set_config", "SKIP LOCKED"}
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(sql, word) })
}

// appendArgument encodes a plain value or a list of them. It is not ok for anything else, or if the key gets too long.
func appendArgument(key []byte, v reflect.Value) (_ []byte, ok bool) {
	if !v.IsValid() {
		return key, false
	}
	key = append(append(key, 0), v.Type().String()...)
	key = append(key, 0)
	switch {
	case v.Kind() == reflect.String && v.Len() <= maxKeptKey:
		key = append(strconv.AppendInt(key, int64(v.Len()), 10), ':')
		key = append(key, v.String()...)
	case v.Kind() == reflect.Bool:
		key = strconv.AppendBool(key, v.Bool())
	case v.CanInt():
		key = strconv.AppendInt(key, v.Int(), 10)
	case v.CanUint():
		key = strconv.AppendUint(key, v.Uint(), 10)
	case v.Kind() == reflect.Slice && v.IsNil():
		key = append(key, "null"...)
	case v.Kind() == reflect.Slice:
		key = strconv.AppendInt(key, int64(v.Len()), 10)
		for i := range v.Len() {
			if key, ok = appendArgument(key, v.Index(i)); !ok {
				return key, false
			}
		}
	default:
		at, isTime := reflect.TypeAssert[time.Time](v)
		if !isTime {
			return key, false
		}
		key = at.AppendFormat(key, time.RFC3339Nano)
	}
	return key, len(key) <= maxKeptKey
}

func mayWrite(sql string) bool { return !strings.HasPrefix(sql, "SELECT ") }

// countWrites counts the statements that may change something.
func countWrites(statements []queued) (n int) {
	for i := range statements {
		if mayWrite(statements[i].sql) {
			n++
		}
	}
	return n
}

// noteWrite records a statement that is sent outside the queue.
func (t *tx) noteWrite() {
	t.sent++
	t.writes++
	t.kept = memory{}
}

// Writes counts the statements that may change something, including the queued ones. See package readahead.
func (t *tx) Writes() int { return t.writes + countWrites(t.queue) }

// Sent counts all statements, including the queued ones and those that were answered from memory.
func (t *tx) Sent() int { return t.sent + t.recalled + len(t.queue) }

// Pipelining reports whether a read of Together is running.
func (t *tx) Pipelining() bool { return t.park != nil }
