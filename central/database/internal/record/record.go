// Package record writes down the SQL that the product sends while tests run, so that internal/testkit/archtest can check it.
// It does nothing unless the environment variable TEST_SQL_DIR names a directory.
//
// Each distinct statement becomes a file NAME.sql, and each large transaction a file NAME.tx. The first line of a file
// is the place in the source that sent the statement, or the transaction's largest write. The rest is the statement, or
// the transaction's rows and name. Arguments and the contents of string constants are never written.
package record

import (
	"context"
	"crypto/sha256"
	"fmt"
	"hash/maphash"
	"os"
	"path/filepath"
	"regexp"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// dirVariable does not begin with MERIDIAN_, because servers refuse such a variable if they do not know it.
const dirVariable = "TEST_SQL_DIR"

// largeRows is the number of written rows above which a transaction is recorded. The check has the limit.
const largeRows = 1000

var (
	commentOrConstant = regexp.MustCompile(`--[^\n]*|'[^']*'`)
	writing           = regexp.MustCompile(`\b(INSERT\s+INTO|DELETE\s+FROM|UPDATE\s+\w+\s+(AS|SET))\s`)
)

// recorder is a pgx tracer.
type recorder struct {
	dir  string
	seed maphash.Seed
	seen sync.Map // from the hash of a recorded statement's text to its statement
}

// statement is what is remembered of a recorded statement.
type statement struct {
	place  string
	writes bool
}

// Attach records the statements of config's connections, if the environment asks for it and they have no other tracer.
func Attach(config *pgx.ConnConfig) {
	if dir := os.Getenv(dirVariable); dir != "" && config.Tracer == nil {
		config.Tracer = &recorder{dir: dir, seed: maphash.MakeSeed()}
	}
}

// connection is the recorder's state of one connection.
type connection struct {
	recorder *recorder
	sql      string // of the running query
	tally           // since Begin
}

// tally counts the rows that a transaction writes.
type tally struct {
	written, largest int64
	place            string // of the largest write
}

func (t *tally) add(place string, rows int64) {
	t.written += rows
	if rows > t.largest {
		t.largest, t.place = rows, place
	}
}

const connectionKey = "meridian.record"

// stateOf returns nil for a connection that has recorded nothing.
func stateOf(c *pgx.Conn) *connection {
	if state, ok := c.PgConn().CustomData()[connectionKey].(*connection); ok {
		return state
	}
	return nil
}

func (r *recorder) state(c *pgx.Conn) *connection {
	state := stateOf(c)
	if state == nil {
		state = &connection{recorder: r}
		c.PgConn().CustomData()[connectionKey] = state
	}
	return state
}

// Begin starts to count the rows of a transaction.
func Begin(c *pgx.Conn) {
	if state := stateOf(c); state != nil {
		state.tally = tally{}
	}
}

// Copied counts the rows of a COPY that bypasses the tracer. CockroachDB gets them by INSERT.
func Copied(c *pgx.Conn, rows int) {
	if state := stateOf(c); state != nil {
		place, _ := sender()
		state.add(place, int64(rows))
	}
}

// End records the transaction if it is large, whether it was committed or not.
func End(c *pgx.Conn, name string) {
	state := stateOf(c)
	if state == nil || state.written <= largeRows {
		return
	}
	if _, product := sender(); product {
		state.recorder.write(".tx", state.place, fmt.Sprint(state.written, " ", name))
	}
}

// TraceQueryStart implements pgx.QueryTracer.
func (r *recorder) TraceQueryStart(ctx context.Context, c *pgx.Conn, query pgx.TraceQueryStartData) context.Context {
	r.state(c).sql = query.SQL
	return ctx
}

// TraceQueryEnd implements pgx.QueryTracer.
func (r *recorder) TraceQueryEnd(_ context.Context, c *pgx.Conn, result pgx.TraceQueryEndData) {
	if result.Err == nil {
		r.executed(c, r.state(c).sql, result.CommandTag)
	}
}

// TraceBatchStart implements pgx.BatchTracer.
func (*recorder) TraceBatchStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceBatchStartData) context.Context {
	return ctx
}

// TraceBatchQuery implements pgx.BatchTracer.
func (r *recorder) TraceBatchQuery(_ context.Context, c *pgx.Conn, result pgx.TraceBatchQueryData) {
	if result.Err == nil {
		r.executed(c, result.SQL, result.CommandTag)
	}
}

// TraceBatchEnd implements pgx.BatchTracer.
func (*recorder) TraceBatchEnd(context.Context, *pgx.Conn, pgx.TraceBatchEndData) {}

// executed records a statement of the product and counts its rows. The server reports only the rows of the outermost
// command, so those that a WITH clause or a cascade writes besides are missed.
func (r *recorder) executed(c *pgx.Conn, sql string, tag pgconn.CommandTag) {
	state := r.state(c)
	key := maphash.String(r.seed, sql)
	stored, _ := r.seen.Load(key)
	known, seen := stored.(statement)
	if !seen {
		place, product := sender()
		if !product {
			return
		}
		sql = withoutConstants(sql)
		known = statement{place, writing.MatchString(sql)}
		r.seen.Store(key, known)
		r.write(".sql", place, sql)
	}
	if known.writes {
		state.add(known.place, tag.RowsAffected())
	}
}

// withoutConstants removes comments and empties string constants, which may hold a password.
func withoutConstants(sql string) string {
	return commentOrConstant.ReplaceAllStringFunc(sql, func(s string) string {
		if s[0] == '-' {
			return ""
		}
		return "''"
	})
}

// write names a file by its text, so that many processes store the same text once. It ignores errors: some tests run
// the program without rights or disk space, and recording must not change what the program does.
func (r *recorder) write(extension, place, text string) {
	sum := sha256.Sum256([]byte(text))
	name := filepath.Join(r.dir, fmt.Sprintf("%x%s", sum[:8], extension))
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) //nolint:gosec // the tests' runner names it
	if err != nil {
		return
	}
	_, _ = f.WriteString(place + "\n" + text)
	_ = f.Close()
}
