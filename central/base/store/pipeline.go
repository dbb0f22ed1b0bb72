package store

import "context"

// Pipeline is a Tx that can save round trips and planning. Use it through Together and ByKey.
type Pipeline interface {
	Together(ctx context.Context, reads ...func() error) error
	ByKey(ctx context.Context) error
}

// Together runs reads of tx that do not depend on each other, and returns the first one's error. A database gets their
// statements in one round trip. The reads take turns, so they need no locks.
func Together(ctx context.Context, tx Tx, reads ...func() error) error {
	if p, ok := tx.(Pipeline); ok {
		return p.Together(ctx, reads...)
	}
	for _, read := range reads {
		if err := read(); err != nil {
			return err
		}
	}
	return nil
}

// ByKey says that the rest of tx finds a few rows by their keys, so that one plan suits each statement whatever its
// arguments are.
func ByKey(ctx context.Context, tx Tx) error {
	if p, ok := tx.(Pipeline); ok {
		return p.ByKey(ctx)
	}
	return nil
}
