package store

import (
	"context"
	"sync"
	"time"
)

// Turns bounds how many batches of one kind a server writes at once, so that they leave connections for the API.
// Serializable batches run one at a time, because they would only abort each other.
type Turns struct{ all, serializable chan struct{} }

// NewTurns allows n batches at once.
func NewTurns(n int) *Turns { return &Turns{make(chan struct{}, n), make(chan struct{}, 1)} }

// Do waits for a turn and calls write, with the mark of WithSnapshot if that suffices.
func (t *Turns) Do(ctx context.Context, snapshot bool, write func(context.Context) error) error {
	if snapshot {
		return holding(WithSnapshot(ctx), t.all, write)
	}
	return holding(ctx, t.serializable, func(ctx context.Context) error { return holding(ctx, t.all, write) })
}

// Between calls write while no serializable batch runs, for other work that would abort those batches. Neither side
// depends on the other: after waiting for patience, each continues beside it.
func (t *Turns) Between(ctx context.Context, patience time.Duration, write func() error) error {
	select {
	case t.serializable <- struct{}{}:
		end := sync.OnceFunc(func() { <-t.serializable })
		defer end()
		defer time.AfterFunc(patience, end).Stop()
	case <-time.After(patience):
	case <-ctx.Done():
		return ctx.Err()
	}
	return write()
}

func holding(ctx context.Context, turns chan struct{}, do func(context.Context) error) error {
	select {
	case turns <- struct{}{}:
		defer func() { <-turns }()
		return do(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}
