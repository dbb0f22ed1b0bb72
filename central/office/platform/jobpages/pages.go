package jobpages

import (
	"context"
	"slices"
	"time"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/projection"
	"meridian/internal/web"
)

const textContext = web.Context("platform")

const (
	jobsPath    = "/console/jobs"
	rebuildPath = "/console/jobs/rebuild-projections"
	refresh     = 2 * time.Second
)

func registerPages(env *feature.Env) {
	pages := env.Console.Pages(textContext)
	pages.Get(jobsPath, access.JobsRead, func(r *console.Request) error { return jobsPage(r, env.Jobs.Kinds()) })
	pages.Form(rebuildPath, access.JobsManage, rebuildPage)
	pages.Post(jobsPath+"/{id}/cancel", access.JobsManage, jobAction("cancel", web.Mark("The job is cancelled.")))
	pages.Post(jobsPath+"/{id}/retry", access.JobsManage, jobAction("retry", web.Mark("The job will continue where it stopped.")))
}

func jobsPage(r *console.Request, kinds []string) error {
	var current projection.Projections
	if err := r.Get("/v1/projections", &current); err != nil {
		return err
	}
	manage := r.Can(access.JobsManage)
	return console.List[jobs.Job]{
		Title: web.T(r, "Jobs"), Path: "/v1/jobs", Live: refresh, Above: projectionTiles(tiles(r, current.Regions)),
		Empty:   web.T(r, "No job has run yet. Scheduled jobs appear here by themselves."),
		Actions: []web.Action{{Label: web.T(r, "Rebuild usage data"), Href: rebuildPath, Hide: !manage}},
		Filters: []web.Field{
			{Name: "state", Label: web.T(r, "Status"), Options: db.Column(jobs.States(), func(s jobs.State) web.Option {
				return web.Option{Value: string(s), Label: stateTag(r, s).Text}
			})},
			{Name: "kind", Label: web.T(r, "Job"), Options: db.Column(kinds, func(k string) web.Option { return web.Option{Value: k, Label: title(r, k)} })},
		},
		Columns: []web.Column[jobs.Job]{
			{Title: web.T(r, "Job"), Cell: func(j jobs.Job) web.Cell { return web.Text(title(r, j.Kind)).WithNote(reason(r, &j)) }},
			{Title: web.T(r, "Status"), Cell: func(j jobs.Job) web.Cell { return statusCell(r, &j) }},
			{Title: web.T(r, "Progress"), Cell: func(j jobs.Job) web.Cell { return progressCell(r, &j) }},
			{Title: web.T(r, "Created"), Cell: func(j jobs.Job) web.Cell { return web.TimeCell(r, j.CreatedAt).WithNote(j.CreatedBy) }},
			{Title: web.T(r, "Duration"), Cell: func(j jobs.Job) web.Cell { return durationCell(r, &j) }},
			{Hide: !manage, Cell: func(j jobs.Job) web.Cell { return web.Custom(buttons(actions(r, &j))) }},
		},
	}.Serve(r)
}

// title names a kind of job for people. A kind without a title shows its name.
func title(ctx context.Context, kind string) string {
	switch kind {
	case "jobs.purge":
		return web.T(ctx, "Delete old jobs")
	case "upgrade.steps":
		return web.T(ctx, "Convert data of earlier releases")
	case "events.backfill":
		return web.T(ctx, "Fill in customers' earlier history")
	case "leads.purge":
		return web.T(ctx, "Delete old leads")
	case "dealers.close":
		return web.T(ctx, "Close dealers' statements")
	case "subscriptions.sweep":
		return web.T(ctx, "Find services without a payment status")
	case "promised_payment.expire":
		return web.T(ctx, "End of a promised payment")
	case "billing.run":
		return web.T(ctx, "Prepare a billing run")
	case "billing.part", "billing.missed":
		return web.T(ctx, "Bill accounts")
	case "billing.final":
		return web.T(ctx, "Issue a final invoice")
	case "collections.late-fees":
		return web.T(ctx, "Review of late fees")
	case "invoices.reused-credits":
		return web.T(ctx, "Credited days that count towards the new plan")
	case "billing.credits", "termination.add-on-debt":
		return web.T(ctx, "Issue credit notes for refunds")
	case "projection.rebuild":
		return web.T(ctx, "Rebuild usage data")
	}
	return kind
}

func stateTag(ctx context.Context, s jobs.State) web.Cell {
	return map[jobs.State]web.Cell{
		jobs.Queued:    web.Tag(web.Neutral, web.T(ctx, "Queued")),
		jobs.Running:   web.Tag(web.Info, web.T(ctx, "Running")),
		jobs.Done:      web.Tag(web.OK, web.T(ctx, "Done")),
		jobs.Failed:    web.Tag(web.Bad, web.T(ctx, "Failed")),
		jobs.Cancelled: web.Tag(web.Neutral, web.T(ctx, "Cancelled")),
	}[s]
}

func statusCell(ctx context.Context, j *jobs.Job) web.Cell {
	if j.Parked {
		return web.Tag(web.Bad, web.T(ctx, "Parked"))
	}
	if j.State == jobs.Queued && j.Failures > 0 {
		return web.Tag(web.Warn, web.T(ctx, "Will retry")).WithNote(web.Ago(ctx, j.RunAt))
	}
	return stateTag(ctx, j.State)
}

func reason(ctx context.Context, j *jobs.Job) string {
	if j.Parked {
		return web.T(ctx, "It was running at two crashes of the centre, and may be their cause. Check the server's log and memory before you retry.")
	}
	return j.Error
}

func progressCell(ctx context.Context, j *jobs.Job) web.Cell {
	if j.Total == 0 || j.State == jobs.Done {
		if j.Done == 0 {
			return web.Cell{}
		}
		return web.Text(web.Number(ctx, j.Done))
	}
	text := web.T(ctx, "{done} of {total}", web.Number(ctx, j.Done), web.Number(ctx, j.Total))
	return web.Cell{Text: text, Note: text, Content: web.Progress(title(ctx, j.Kind), j.Done, j.Total)}
}

func durationCell(ctx context.Context, j *jobs.Job) web.Cell {
	switch {
	case j.StartedAt != nil && j.FinishedAt != nil:
		return web.Text(web.Duration(ctx, j.FinishedAt.Sub(*j.StartedAt)))
	case j.StartedAt != nil:
		return web.Text(web.Duration(ctx, web.LocaleOf(ctx).Now.Sub(*j.StartedAt)))
	}
	return web.Cell{}
}

func actions(ctx context.Context, j *jobs.Job) []web.Action {
	cancel := web.T(ctx, "Stop")
	if j.State == jobs.Failed {
		cancel = web.T(ctx, "Dismiss")
	}
	return slices.DeleteFunc([]web.Action{
		{Label: web.T(ctx, "Retry"), Href: web.Path(jobsPath, j.ID, "retry"), Post: true, Hide: !j.CanRetry},
		{Label: cancel, Href: web.Path(jobsPath, j.ID, "cancel"), Post: true, Hide: !j.CanCancel},
	}, func(a web.Action) bool { return a.Hide })
}

func tiles(ctx context.Context, regions []projection.RegionProgress) []web.Tile {
	const behind = 10_000 // entries; a busy region is always a few behind
	return db.Column(regions, func(p projection.RegionProgress) web.Tile {
		t := web.Tile{Label: web.T(ctx, "Usage data of {region}", p.Region), Value: web.T(ctx, "Nothing to process")}
		if p.Lag > 0 {
			t.Value = web.T(ctx, "{count} to process", web.Number(ctx, p.Lag))
		}
		if p.Lag > behind {
			t.Tone = web.Warn
		}
		if p.CompleteUntil != nil {
			t.Note = web.T(ctx, "Final until {time}", web.DateTime(ctx, *p.CompleteUntil))
		}
		return t
	})
}

func jobAction(verb, message string) console.Handler {
	return func(r *console.Request) error {
		if err := r.Post(web.Path("/v1/jobs", r.Param("id"), verb), nil, nil); err != nil {
			return r.RedirectWith(jobsPath, web.Bad, r.Explain(err))
		}
		return r.Redirect(jobsPath, web.T(r, message))
	}
}

func rebuildPage(r *console.Request) error {
	if r.Submitted() && r.Submit("/v1/projections/rebuild", nil, nil) {
		return r.Redirect(jobsPath, web.T(r, "The rebuild has begun."))
	}
	return r.Render(web.T(r, "Rebuild usage data"), rebuildForm(r.Form))
}
