// Package jobpages gives the features their job queue and event log, and serves the routes, page,
// metrics and alarm of both. Packages jobs and events cannot do that, because feature.Env holds them.
package jobpages

import (
	"cmp"

	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/revocation"
)

// Register sets env.Jobs, env.Events, env.Holds and env.Revocations, and the clocks that env lacks. It must run before
// the features that use them.
func Register(env *feature.Env) {
	if env.Wall == nil {
		env.Wall = env.Now
	}
	if env.CoreNow == nil {
		env.CoreNow = env.Now
	}
	env.Holds = hold.New(env.Sandbox != nil, env.Now)
	env.Revocations = revocation.New(env.DataKey)
	if env.Server != "" {
		joinRoster(env)
	}
	limits := jobs.DefaultConfig()
	env.Workers = cmp.Or(env.Workers, limits.Workers)
	limits.Workers = env.Workers
	env.Jobs = jobs.New(limits, jobs.Deps{DB: env.DB, Now: env.Now, NewID: env.NewID, Log: env.Log, Agenda: env.Agenda,
		Held: env.Holds.HeldJobs})
	env.Holds.JobKinds = env.Jobs.Kinds
	env.Events = events.New(env.Jobs)
	env.Core.Changes.Subscribe(env.Events.Observe)
	env.When(env.Jobs.Watched())
	env.Run(env.Jobs.Serve)
	env.Jobs.Schedule(jobs.Kind{Name: "events.backfill", Run: jobs.Steps(events.Backfill)}, jobs.Once)
	registerRoutes(env)
	registerPages(env)
	watch(env)
}
