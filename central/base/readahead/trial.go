package readahead

import "context"

type trialKey struct{}

// Trial marks a context in which an order passes its checks, and is not stored. Its row thus goes on reading ahead.
func Trial(ctx context.Context) context.Context { return context.WithValue(ctx, trialKey{}, true) }

// IsTrial reports whether the context has the mark.
func IsTrial(ctx context.Context) bool { return ctx.Value(trialKey{}) != nil }
