package central

import (
	"context"
	"errors"

	"meridian/central/database/cockroach"
	"meridian/central/office/kit/loop"
)

// openSchema migrates the database if that is configured, and refuses one that needs a later release.
func (s *Server) openSchema(ctx context.Context) error {
	if s.cfg.Migrate {
		return s.db.Migrate(ctx)
	}
	return s.db.CheckFloor(ctx)
}

// watchFloor fails the server when a later release raises the schema floor above it.
func (s *Server) watchFloor(ctx context.Context) {
	rose := loop.NewSignal()
	s.watcher.Add(cockroach.FloorRose(), rose.Poke)
	ctx, cancel := context.WithCancel(ctx) //nolint:gosec // Close calls it
	s.undo = append(s.undo, cancel)
	s.wg.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-rose:
			}
			if err := s.db.CheckFloor(ctx); errors.Is(err, cockroach.ErrMigration) {
				s.failed <- err
				return
			}
		}
	})
}
