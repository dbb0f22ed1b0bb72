package store

import (
	"context"
)

type reusedReads struct{}

// ReuseReads lets a transaction answer a repeated read of a customer, account or subscription from memory until it
// writes, and one of the catalog until it ends. It must not change the catalog, or the parts of an offering that it has read.
func ReuseReads(ctx context.Context) context.Context {
	return context.WithValue(ctx, reusedReads{}, true)
}

// ReusesReads reports whether the context has the mark.
func ReusesReads(ctx context.Context) bool { return ctx.Value(reusedReads{}) != nil }
