// Package analytics opens the views of the schema analytics to outside tools: it manages database logins for BI tools,
// and exports the views as Parquet files. The views themselves are migrations. See docs/analysis/sql.md.
package analytics

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
)

const (
	dailyJob  = "analytics.daily"
	exportJob = "analytics.export"
	eraseJob  = "analytics.erase"
	maxDays   = 366 // of one export
)

type service struct {
	*feature.Env
	rollUp func(context.Context) error
}

// Register prepares the schema, and adds the export's jobs and its route. rollUp updates the monthly rows.
func Register(env *feature.Env, base *records.Service, rollUp func(context.Context) error) {
	s := service{env, rollUp}
	s.register()
	if env.Analytics.ExportDir == "" {
		return
	}
	erase := func(ctx context.Context, tx store.Tx) error {
		_, err := env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: eraseJob})
		return err
	}
	base.Hold(records.Holder{Name: "warehouse",
		Erase: func(ctx context.Context, tx store.Tx, _ string) error { return erase(ctx, tx) }})
	// The state changes once towns or tags have been switched off and removed.
	const inUse = `SELECT (EXISTS (SELECT 1 FROM published.customer_labels WHERE town IS NOT NULL))::TEXT ||
		(EXISTS (SELECT 1 FROM published.customer_labels WHERE tags IS NOT NULL))::TEXT`
	loop.Start(env, loop.Loop{Name: "clear exported towns and tags", RealTime: true, Every: 2 * time.Second,
		When: feature.Probe{State: inUse},
		Step: func(ctx context.Context) error { return env.DB.Do(ctx, eraseJob, erase) }})
}

func (s service) register() {
	env := s.Env
	s.prepareSchema()
	api.Post(env.API, api.Op{
		Path: "/v1/analytics/exports", ID: "export-analytics", Summary: "Start a job that writes days to the data warehouse's directory", Tag: "Jobs",
		Permission: access.ReportsManage, Scope: api.National,
	}, s.start)
	if env.Analytics.ExportDir == "" {
		return
	}
	env.Holds.Add(hold.Kind{Name: hold.Exports, Jobs: []string{exportJob, dailyJob, eraseJob}})
	env.Jobs.Register(jobs.Kind{Name: eraseJob, Run: s.exportErasable})
	env.Jobs.Register(jobs.Kind{Name: exportJob, Run: func(ctx context.Context, r *jobs.Run) error {
		var days period
		if err := r.Decode(&days); err != nil {
			return err
		}
		return s.export(ctx, r, days)
	}})
	env.Jobs.ScheduleChore(jobs.Kind{Name: dailyJob, Run: func(ctx context.Context, r *jobs.Run) error {
		today := s.today()
		return s.export(ctx, r, period{today.AddDate(0, 0, -env.Analytics.ExportDays), today})
	}}, jobs.Every(24*time.Hour))
}

func (s service) today() time.Time { return s.Now().UTC().Truncate(24 * time.Hour) }

// period is the days from From up to, but not including, To.
type period struct {
	From time.Time `json:"From"`
	To   time.Time `json:"To"`
}

func (p period) has(day string) bool {
	return day >= p.From.Format(time.DateOnly) && day < p.To.Format(time.DateOnly)
}

func (p period) days() (days []time.Time) {
	for day := p.From; day.Before(p.To); day = day.AddDate(0, 0, 1) {
		days = append(days, day)
	}
	return days
}

type warehouseExportRequest struct {
	From string `doc:"The first day to write even if it is unchanged." json:"from,omitempty"`
	To   string `doc:"The day after the last. Give both days, or none." json:"to,omitempty"`
}

func (s service) start(ctx context.Context, tx store.Tx, _ *api.Call, in warehouseExportRequest) (jobs.Job, error) {
	if in.From == "" && in.To == "" {
		in.From, in.To = s.today().Format(time.DateOnly), s.today().AddDate(0, 0, 1).Format(time.DateOnly)
	}
	var c fault.Collector
	from, err := time.Parse(time.DateOnly, in.From)
	c.Need(err == nil, "from", in.From, "not a date", "write a day such as 2026-03-01")
	to, err := time.Parse(time.DateOnly, in.To)
	c.Need(err == nil, "to", in.To, "not a date", "write a day such as 2026-04-01")
	switch {
	case c.Err() != nil:
		return jobs.Job{}, c.Err()
	case !to.After(from) || to.After(from.AddDate(0, 0, maxDays)):
		return jobs.Job{}, fault.Bad("to", in.To, "an export takes 1 to 366 days", "give the day after the last one, and export a longer period in parts")
	case s.Analytics.ExportDir == "":
		return jobs.Job{}, fault.New(fault.Conflict, "", "", "the export is turned off",
			"set analytics.export_dir in the centre's configuration, and restart it")
	}
	ids, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: exportJob, Args: period{from, to}})
	if err != nil {
		return jobs.Job{}, err
	}
	return s.Jobs.Get(ctx, tx, ids[0])
}
