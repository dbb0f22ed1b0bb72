package entities

import (
	"context"
	"time"

	"meridian/central/office/feature"
)

type service struct{ *feature.Env }

// Register creates the default entity, and adds the routes, the pages and the alarm.
func Register(env *feature.Env) {
	s := service{env}
	if !s.seed(context.Background()) {
		env.Run(s.keepSeeding)
	}
}

// seed creates the default entity at the start, so that every backup has its series.
func (s service) seed(ctx context.Context) bool {
	err := s.DB.Do(ctx, "entities.seed", ensureDefault)
	if err != nil && ctx.Err() == nil {
		s.Log.Warn("the default legal entity cannot be created yet", "error", err)
	}
	return err == nil
}

// keepSeeding serves a server that started on a database that takes no writes.
func (s service) keepSeeding(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(10 * time.Second):
			if s.seed(ctx) {
				return
			}
		}
	}
}
