package store

import "context"

type newKeys struct{}

// AssumeNewKeys has the store find no idempotency key and no payment's key. Reading an absent key locks a page of its
// index, and so aborts the transactions that insert its neighbours. A key that is taken fails at its insert instead.
// After an error, the caller must repeat the transaction without the mark.
func AssumeNewKeys(ctx context.Context) context.Context {
	return context.WithValue(ctx, newKeys{}, true)
}

// KeysAreNew reports whether the context has the mark.
func KeysAreNew(ctx context.Context) bool { return ctx.Value(newKeys{}) != nil }
