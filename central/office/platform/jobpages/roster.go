package jobpages

import (
	"context"
	"time"

	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/roster"
)

// joinRoster takes this server's share of the background work, and gives it up when the server stops.
func joinRoster(env *feature.Env) {
	r := &roster.Roster{DB: env.DB, Server: env.Server, HasKey: env.DataKey.Err() == nil}
	env.Roster = r
	loop.Start(env, loop.Loop{Name: "read the roster", Every: time.Second, AtOnce: true, Step: r.Load,
		When: feature.Probe{State: roster.State}})
	renew := loop.Loop{Name: "renew the server's lease", Every: roster.RenewEvery, AtOnce: true, Step: r.Renew,
		When: feature.Probe{Due: []string{roster.Others}, Args: func() []any { return []any{r.Server} }}}.Watched(env)
	env.Run(func(ctx context.Context) {
		renew.Run(ctx, env.Log)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		_ = r.Leave(ctx) // otherwise the lease ends by itself
	})
}
