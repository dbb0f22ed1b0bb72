package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"
)

type tracerKey struct{}

// WithTracer returns a context with which Open sends all statements of the database past tracer. That includes those
// of its migrations, its watcher and its reports.
func WithTracer(ctx context.Context, tracer pgx.QueryTracer) context.Context {
	return context.WithValue(ctx, tracerKey{}, tracer)
}

func useTracer(ctx context.Context, c *pgx.ConnConfig) {
	if tracer, ok := ctx.Value(tracerKey{}).(pgx.QueryTracer); ok {
		c.Tracer = tracer
	}
}
