package store

import "context"

// This file lets a batch run under snapshot isolation on PostgreSQL. See docs/development/design/centre.md.
//
// A serializable transaction that reads more than a few dozen rows of a table gets a predicate lock on the whole table.
// Batches for different accounts then abort each other. A snapshot takes no such locks. It still fails, and is
// repeated, when another transaction has changed a row that it writes or locks.

type snapshotKey struct{}

// WithSnapshot marks the write transactions of a context. Each must write or lock every row on which its result depends,
// unless that row never changes. CockroachDB ignores the mark.
func WithSnapshot(ctx context.Context) context.Context {
	return context.WithValue(ctx, snapshotKey{}, true)
}

// WithoutSnapshot removes the mark.
func WithoutSnapshot(ctx context.Context) context.Context {
	return context.WithValue(ctx, snapshotKey{}, nil)
}

// IsSnapshot reports whether the context has the mark.
func IsSnapshot(ctx context.Context) bool { return ctx.Value(snapshotKey{}) != nil }
