package throttle

import (
	"context"

	"meridian/central/office/feature"
)

// Detached returns a Guard on a running centre's database, without its hooks and loop.
func Detached(env *feature.Env) *Guard { return &Guard{env: env} }

func (g *Guard) Purge(ctx context.Context) error { return g.purge(ctx) }
