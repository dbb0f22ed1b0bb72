// Package reports runs the analysts' reports and the dashboard. See docs/analysis/reports.md.
//
// A report is a definition: facts, the dimensions that they can be grouped and filtered by, and measures over their
// sums. One statement is built from it, so the region limit, totals, comparison and drill-down work alike in all.
package reports

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/tz"
	"meridian/central/office/support/notify"
)

// Limits.
const (
	maxRows     = 100_000 // of one result
	maxDays     = 3660    // of a period
	maxGroups   = 4       // dimensions in by
	maxSaved    = 100     // for each user
	runningMost = 2       // reports at once on a server; the rest of the pool stays free for the books
)

// Service runs reports.
type Service struct {
	env     *feature.Env
	zone    *time.Location
	notify  *notify.Service
	running chan struct{}
	panels  panelCache
	roller  roller
	sampler loop.Signal // of open sessions
}

// Register adds the routes, pages, jobs and loops.
func Register(env *feature.Env, n *notify.Service) *Service {
	s := &Service{env: env, zone: tz.Of(env.Installation), notify: n,
		running: make(chan struct{}, runningMost),
		panels:  panelCache{entries: map[string]*cachedPanel{}, queue: make(chan *cachedPanel, maxPanels)}}

	op := func(path, id, summary, description string) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Description: description, Tag: "Reports", Permission: access.ReportsRead, Scope: api.Filtered}
	}
	run := op("/v1/reports/{name}", "run-report", "Run a report",
		"The parameter format chooses JSON or a file. JSON has columns, items, totals, incomplete and next; every value is a string. "+
			"A filter with the value - selects the rows where it is empty.")
	run.Refs = api.Refs{"region": api.RegionRef}
	api.Get(env.API, op("/v1/reports", "list-reports", "List the reports", "Only those that the user may run."),
		s.listReports)
	api.GetFile(env.API, run, "application/json", s.serve)
	api.Get(env.API, op("/v1/dashboard", "get-dashboard", "Get the user's dashboard",
		"Figures that are slow to compute are kept, and renewed in the background."), s.dashboard)
	api.Get(env.API, op(homeRoute, "get-home-figures", "Get the figures of the home page",
		"They are kept like those of the dashboard. Each is a report's result, without totals unless it is compared."), s.home)
	readtx.Get(env, op("/v1/saved-reports", "list-saved-reports", "List saved reports", "The user's own, and those shared with them."),
		listSaved)
	api.Post(env.API, op("/v1/saved-reports", "save-report", "Save a report",
		"It replaces the user's report of the same title. A schedule or other users need reports:manage."), s.save)
	api.Post(env.API, op("/v1/saved-reports/{id}/delete", "delete-saved-report", "Delete a saved report",
		"A user with whom it is shared only leaves it."), s.deleteSaved)

	env.Jobs.Register(jobs.Kind{Name: deliverJob, Run: s.deliver})
	env.Holds.Add(hold.Kind{Name: hold.Reports, Jobs: []string{deliverJob},
		Discard: func(ctx context.Context, tx store.Tx, _ time.Time) (int64, error) {
			// The reports that were sent after the backup fall due again after the restore.
			return env.Jobs.Discard(ctx, tx, deliverJob, env.Now())
		}})
	env.Jobs.Schedule(jobs.Kind{Name: "reports.schedule", Run: jobs.Steps(s.enqueueDue)}, jobs.Every(time.Hour))
	env.Agenda.Add(agenda.Task{Name: "send reports", Next: agenda.Earliest(`SELECT min(next_at) FROM saved_reports`)})
	env.Run(s.renewPanels)
	s.startRoller()
	loop.Start(env, loop.Loop{Name: "sample refused logins", RealTime: true, Every: sampleEvery, Step: s.SampleRefusals})
	s.sampler = loop.NewSignal()
	loop.Start(env, loop.Loop{Name: "sample open sessions", RealTime: true, Every: sampleEvery, Wake: s.sampler,
		Step: s.sampleOnline})
	registerPages(env.Console)
	return s
}
