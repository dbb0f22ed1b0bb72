package entities

import (
	"context"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/numbers"
	"meridian/ops/alarm"
)

type service struct {
	*feature.Env
	zone *time.Location
}

// Register creates the default entity, and adds the routes, the pages and the alarm.
func Register(env *feature.Env) {
	s := service{env, tz.Of(env.Installation)}
	if !s.seed(context.Background()) {
		env.Run(s.keepSeeding)
	}

	read := func(path, id, summary string) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Legal entities", Scope: api.Shared,
			Permission: access.InvoicesRead, Or: []access.Permission{access.BooksRead, access.BillingConfigure}}
	}
	write := func(path, id, summary string) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Tag: "Legal entities", Scope: api.National, Permission: access.BillingConfigure}
	}
	readtx.Get(env, read("/v1/entities", "list-entities", "List the legal entities"), s.list)
	readtx.Get(env, read("/v1/entities/{id}", "get-entity", "Get a legal entity"), s.get)
	readtx.Get(env, read("/v1/entities/{id}/logo", "get-entity-logo", "Get a legal entity's logo"), s.logo)
	api.Post(env.API, write("/v1/entities", "create-entity", "Create a legal entity"), s.create)
	api.Post(env.API, write("/v1/entities/{id}", "change-entity", "Replace a legal entity's details"), s.change)
	logo := write("/v1/entities/{id}/logo", "set-entity-logo", "Set or remove a legal entity's logo")
	logo.MaxBody, logo.Unpacks = 2*maxLogoBytes, true
	api.Post(env.API, logo, s.setLogo)
	readtx.Get(env, read("/v1/number-series", "list-number-series", "List the number series"), s.listSeries)
	api.Post(env.API, write("/v1/number-series", "set-number-series", "Set how a legal entity numbers a kind of document"), s.setSeries)
	api.Post(env.API, write("/v1/number-series/confirm", "confirm-number-series", "Confirm a series' last number after a restore"), s.confirm)

	env.Jobs.ScheduleChore(jobs.Kind{Name: "series.years", Run: jobs.Steps(s.turnYears)}, jobs.Every(24*time.Hour))
	env.Holds.ConfirmSeries = s.confirmAll
	env.AlarmWhen(alarm.Definition{Name: "series_unconfirmed", Severity: alarm.Warning,
		Means: "The centre was restored from a backup. No invoice is issued until a person confirms the last number of its series."},
		feature.Probe{
			State: `SELECT coalesce(string_agg(history, ',' ORDER BY entity, id), '') || ` + corerows.CopyMark +
				` FROM number_series WHERE active`,
		}, s.problem)
	registerPages(env.Console)
}

func (s service) problem(ctx context.Context) error {
	waiting, _ := store.Read(ctx, s.DB, "entities.unconfirmed", Unconfirmed) // the database has its own alarms
	if len(waiting) == 0 {
		return nil
	}
	return fmt.Errorf("%d number series wait for confirmation: see meridian ctl series list", len(waiting))
}

// seed creates the default entity at the start, so that every backup has its series.
func (s service) seed(ctx context.Context) bool {
	err := s.DB.Do(ctx, "entities.seed", func(ctx context.Context, tx store.Tx) error {
		if err := completeMarks(ctx, tx); err != nil {
			return err
		}
		return ensureDefault(ctx, tx, numbers.CountryOf(s.Installation.Zone).ISO)
	})
	if err != nil && ctx.Err() == nil {
		s.Log.Warn("the default legal entity cannot be created yet", "error", err)
	}
	return err == nil
}

// keepSeeding serves a server that started on a database that takes no writes.
func (s service) keepSeeding(ctx context.Context) {
	for loop.Sleep(ctx, 10*time.Second) {
		if s.seed(ctx) {
			return
		}
	}
}
