package accounts

import (
	"context"
	"fmt"

	"meridian/central/base/store"
)

// NASMove is a step of a NAS's move: the new region begins to serve it, or the old one ceases to.
type NASMove struct {
	NAS, From, To string
	Left          bool
}

type nasMoveWatcher struct {
	fn      func(context.Context, store.Tx, NASMove) error
	earlier *nasMoveWatcher
}

// WatchNASMoves has fn called in the transactions of MoveNASTx and LeaveNASTx, after the functions that were given
// before it. Call it before requests are served.
func (s *Service) WatchNASMoves(fn func(context.Context, store.Tx, NASMove) error) {
	s.onMove = &nasMoveWatcher{fn, s.onMove}
}

func (w *nasMoveWatcher) notify(ctx context.Context, tx store.Tx, m NASMove) error {
	if w == nil {
		return nil
	}
	if err := w.earlier.notify(ctx, tx, m); err != nil {
		return err
	}
	return w.fn(ctx, tx, m)
}

// MoveNASTx registers a NAS in another region. Its old region serves it too, until LeaveNASTx.
func (s *Service) MoveNASTx(ctx context.Context, tx store.Tx, n NAS, to string) (err error) {
	step := NASMove{NAS: n.ID, From: n.Region, To: to}
	if n.Secret, err = s.Sealer.Reseal(n.Region, to, n.Secret, []byte("nas/"+n.ID)); err != nil {
		return fmt.Errorf("seal the secret of NAS %s for region %s: %w", n.ID, to, err)
	}
	if err := s.onMove.notify(ctx, tx, step); err != nil {
		return err
	}
	n.Region = to
	return s.saveNAS(ctx, tx, &n)
}

// LeaveNASTx removes a NAS from the region that it has moved from.
func (s *Service) LeaveNASTx(ctx context.Context, tx store.Tx, n NAS, from string) error {
	if err := s.saveNAS(ctx, tx, &n); err != nil { // if it comes back, that is with a higher version than the removal's
		return err
	}
	removed := NAS{ID: n.ID, Region: from, Version: n.Version}
	row, err := removed.row()
	if err != nil {
		return err
	}
	if err := s.Feed.Append(ctx, tx, row); err != nil {
		return err
	}
	return s.onMove.notify(ctx, tx, NASMove{NAS: n.ID, From: from, To: n.Region, Left: true})
}
