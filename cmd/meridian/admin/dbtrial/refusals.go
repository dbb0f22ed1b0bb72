package dbtrial

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// refusal is a statement with the first error that it got.
type refusal struct {
	sql     string
	err     error
	steps   []string // during which it failed
	routine bool     // it counts only if one of these steps has failed
}

// shownSQL is how many characters of a statement are printed. A report's statement has many thousands.
const shownSQL = 500

func (r *refusal) String() string {
	sql := r.sql
	if all := []rune(sql); len(all) > shownSQL {
		sql = fmt.Sprintf("%s… (%d characters)", string(all[:shownSQL]), len(all))
	}
	text := fmt.Sprintf("Refused during %s:\n  %s\n  %v", strings.Join(r.steps, ", "), sql, r.err)
	if server, ok := errors.AsType[*pgconn.PgError](r.err); ok {
		for _, more := range []string{server.Detail, server.Hint} {
			if more != "" {
				text += "\n  " + oneLine(more)
			}
		}
	}
	return text
}

// refusals collects the statements that fail, without their arguments. It is a tracer of pgx.
type refusals struct {
	mu   sync.Mutex
	step string
	all  []refusal
}

func (r *refusals) begin(step string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.step = step
}

func sqlState(err error) string {
	if server, ok := errors.AsType[*pgconn.PgError](err); ok {
		return server.Code
	}
	return ""
}

// serverError returns the server's own error within err, or else err.
func serverError(err error) error {
	if server, ok := errors.AsType[*pgconn.PgError](err); ok {
		return server
	}
	return err
}

// isRoutine reports whether a working centre meets this error too, and handles it.
func isRoutine(sql string, err error) bool {
	switch sqlState(err) {
	case "23505", "55P03", "57014": // a duplicate key, or a time-out
		return true
	case "0A000":
		return strings.Contains(err.Error(), "cached plan")
	case "42704":
		return strings.HasPrefix(sql, "SET create_table_with_schema_locked")
	case "": // the client's error: only a result of an unexpected type is certainly wrong
		_, misread := errors.AsType[pgx.ScanArgError](err)
		return !misread
	}
	return false
}

var (
	sqlComment  = regexp.MustCompile(`(?m)^\s*--.*$`)
	sqlPassword = regexp.MustCompile(`PASSWORD '[^']*'`)
)

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func (r *refusals) add(sql string, err error) {
	if err == nil || errors.Is(err, context.Canceled) {
		return
	}
	switch sqlState(err) {
	case "40001", "40P01", "25P02": // the transaction is repeated, or an earlier statement has ended it
		return
	}
	err = serverError(err)
	sql = oneLine(sqlComment.ReplaceAllString(sql, ""))
	sql = sqlPassword.ReplaceAllString(sql, "PASSWORD '…'")
	routine := isRoutine(sql, err)

	r.mu.Lock()
	defer r.mu.Unlock()
	at := slices.IndexFunc(r.all, func(known refusal) bool { return known.sql == sql && known.routine == routine })
	switch {
	case at < 0:
		r.all = append(r.all, refusal{sql: sql, err: err, steps: []string{r.step}, routine: routine})
	case !slices.Contains(r.all[at].steps, r.step):
		r.all[at].steps = append(r.all[at].steps, r.step)
	}
}

// list returns the refusals that count, given the steps that have failed.
func (r *refusals) list(failed []string) []refusal {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.all), func(one refusal) bool {
		return one.routine && !slices.ContainsFunc(one.steps, func(step string) bool { return slices.Contains(failed, step) })
	})
}

type sqlKey struct{}

func (*refusals) TraceQueryStart(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryStartData) context.Context {
	return context.WithValue(ctx, sqlKey{}, data.SQL)
}

func (r *refusals) TraceQueryEnd(ctx context.Context, _ *pgx.Conn, data pgx.TraceQueryEndData) {
	sql, _ := ctx.Value(sqlKey{}).(string)
	r.add(sql, data.Err)
}

func (*refusals) TraceBatchStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceBatchStartData) context.Context {
	return ctx
}

func (r *refusals) TraceBatchQuery(_ context.Context, _ *pgx.Conn, data pgx.TraceBatchQueryData) {
	r.add(data.SQL, data.Err)
}

// TraceBatchEnd catches a statement that could not even be prepared.
func (r *refusals) TraceBatchEnd(_ context.Context, _ *pgx.Conn, data pgx.TraceBatchEndData) {
	if unsent, ok := errors.AsType[pgx.ErrPreprocessingBatch](data.Err); ok {
		r.add(unsent.SQL(), unsent)
	}
}
