package accounts

import (
	"context"

	"meridian/central/base/store"
)

type nasWatcher struct {
	fn   func(ctx context.Context, tx store.Tx, before, after NAS) error
	next *nasWatcher
}

// WatchNAS has fn called in the transaction that changes a NAS's address, vendor, secret or CoA address, or removes
// it. Call it before requests are served.
func (s *Service) WatchNAS(fn func(ctx context.Context, tx store.Tx, before, after NAS) error) {
	s.onNAS = &nasWatcher{fn, s.onNAS}
}

func (w *nasWatcher) notify(ctx context.Context, tx store.Tx, before, after NAS) error {
	for ; w != nil; w = w.next {
		if err := w.fn(ctx, tx, before, after); err != nil {
			return err
		}
	}
	return nil
}

// WatchNewNAS has fn called in the transaction that registers a NAS. Call it before requests are served.
func (s *Service) WatchNewNAS(fn func(ctx context.Context, tx store.Tx, n NAS) error) {
	s.onNewNAS = &nasWatcher{func(ctx context.Context, tx store.Tx, _, n NAS) error { return fn(ctx, tx, n) }, s.onNewNAS}
}
