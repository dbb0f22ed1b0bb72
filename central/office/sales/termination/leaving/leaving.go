// Package leaving decides when an unpaid service has left. It derives published.unpaid_spells, which reports and the
// churn model read, and terminates such services if the operator wants that. See docs/analysis/churn.md.
package leaving

import (
	"context"
	"sync/atomic"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/records/basesettings"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/settings"
	"meridian/central/office/platform/projection"
	"meridian/central/office/sales/termination"
)

const (
	// BackfillJob reviews the unpaid spells of all accounts.
	BackfillJob = "unpaid.backfill"
	endJob      = "collections.end-unpaid"
)

type service struct {
	*feature.Env
	bills *runs.Service
	ends  *termination.Service

	// requests counts this server's requests for a review. idle is what the last look at the reviews found.
	requests atomic.Int64
	idle     struct{ requests, until int64 }
}

// Register adds the upkeep of the spells, the daily termination, and the routes of the settings.
func Register(env *feature.Env, projector *projection.Projector, bills *runs.Service, ends *termination.Service) {
	s := &service{Env: env, bills: bills, ends: ends}
	projector.OnStatuses(s.observeStatuses)
	env.Core.Changes.Subscribe(s.observeOrders)
	loop.Start(env, loop.Loop{Name: "derive unpaid spells", Every: time.Second, FirstOnly: true, Step: loop.Drain(s.reviewDue),
		When: feature.Probe{Due: []string{`SELECT 1 FROM unpaid_reviews WHERE due_at <= $1`},
			Args: func() []any { return []any{env.Now().UnixMicro()} }}})
	env.Jobs.Register(jobs.Kind{Name: BackfillJob, Run: jobs.Steps(s.backfill), Irrevocable: true})
	env.Jobs.Register(jobs.Kind{Name: endJob, Run: s.endUnpaid, Irrevocable: true})
	env.Holds.Add(hold.Kind{Name: hold.Collections, Jobs: []string{endJob}})

	read := func(path, id, summary string) api.Op {
		return api.Op{Path: basesettings.Route + path, ID: id, Summary: summary, Tag: "Customers", Scope: api.National,
			Permission: access.SalesConfigure, Or: []access.Permission{access.ReportsRead}}
	}
	readtx.Get(env, read("", "get-base-settings", "Get the settings of the customer base"), readtx.Plain(basesettings.Load))
	readtx.Report(env, read("/preview", "preview-base-settings", "Count the unpaid services to terminate"), s.preview)
	api.Post(env.API, api.Op{Path: basesettings.Route, ID: "change-base-settings", Tag: "Customers", Scope: api.National,
		Summary: "Change the settings of the customer base", Description: "A field that is left out stays.",
		Permission: access.SalesConfigure, And: []access.Permission{access.ServicesWrite, access.PersonalRead}}, s.change)
}

type baseSettingsChange struct {
	UnpaidDays *int64 `json:"unpaid_days,omitempty" maximum:"730" minimum:"1"`
	Terminate  *bool  `json:"terminate,omitempty"`
	Town       *bool  `json:"town,omitempty"`
	Tags       *bool  `json:"tags,omitempty"`
}

func (s *service) change(
	ctx context.Context, tx store.Tx, call *api.Call, in baseSettingsChange,
) (basesettings.BaseSettings, error) {
	before, err := basesettings.Load(ctx, tx)
	if err != nil {
		return before, err
	}
	set := before
	settings.Change(&set.UnpaidDays, in.UnpaidDays)
	settings.Change(&set.Terminate, in.Terminate)
	settings.Change(&set.Town, in.Town)
	settings.Change(&set.Tags, in.Tags)
	call.Object, call.Before = "settings/customer-base", before

	var work []jobs.Request
	if set.UnpaidDays != before.UnpaidDays {
		work = append(work, jobs.Request{Kind: BackfillJob})
	}
	if set.Town != before.Town || set.Tags != before.Tags {
		work = append(work, jobs.Request{Kind: basesettings.LabelsJob})
	}
	if set.Terminate {
		work = append(work, s.nextEndJob())
	}
	if _, err := s.Jobs.Enqueue(ctx, tx, work...); err != nil {
		return set, err
	}
	return set, basesettings.Save(ctx, tx, set)
}
