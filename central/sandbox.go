package central

import (
	"context"
	"errors"
	"net/http"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/pure/zones"
	"meridian/internal/web"
)

// coreClock is the business time of the core's services.
func (s *Server) coreClock() func() time.Time {
	if s.cfg.CoreClock != nil {
		return s.cfg.CoreClock
	}
	return time.Now //meridian:wallclock
}

// wallClock is coreClock, except in a sandbox.
func (s *Server) wallClock() func() time.Time {
	if s.cfg.Sandbox != nil {
		return time.Now //meridian:wallclock
	}
	return s.coreClock()
}

// withBanner gives every page of a sandbox its banner and its date.
func (s *Server) withBanner(next http.Handler) http.Handler {
	if s.cfg.Sandbox == nil {
		return next
	}
	zone, _ := zones.Load("", s.cfg.Installation.Zone) // Validate has checked it
	return web.Sandbox{Now: s.cfg.Sandbox.Now, Zone: zone}.Handler(next)
}

// checkSandbox keeps a sandbox's clock away from a production database, and a sandbox's database from serving as
// production. Only a database without users becomes a sandbox here.
func (s *Server) checkSandbox(ctx context.Context) (err error) {
	if s.sandboxSince, err = s.db.SandboxSince(ctx); err != nil {
		return err
	}
	switch marked := !s.sandboxSince.IsZero(); {
	case marked == (s.cfg.Sandbox != nil):
		return nil
	case marked:
		return errors.New("the database belongs to a sandbox, and cannot serve production: set sandbox_clock again")
	}
	users, err := store.Read(ctx, s.db, "sandbox.check", func(ctx context.Context, tx store.Tx) ([]access.Operator, error) {
		return s.db.Access(tx).Operators(ctx)
	})
	if err != nil {
		return err
	}
	if len(users) > 0 {
		return errors.New("the database holds production data, whose clock cannot be moved: remove sandbox_clock, " +
			"and make a sandbox with meridian restore --sandbox")
	}
	s.sandboxSince = s.cfg.Sandbox.Now()
	return s.db.MarkSandbox(ctx, s.sandboxSince)
}
