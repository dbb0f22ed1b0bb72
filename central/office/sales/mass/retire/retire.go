// Package retire forecasts what all subscribers of some plans would pay under other plans or prices, and moves them in
// waves. See docs/office/retiring-plans.md.
//
// It prices nothing itself: internal/pure/contract gives the fees, internal/trial rates the usage, and billing adds the tax.
// A wave is a mass change whose rows come from the forecast.
package retire

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/billing/runs"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/sales/mass"
)

// Route is the path of forecasts in the API.
const Route = "/v1/plan-forecasts"

// Kinds of forecasts.
const (
	Retirement = "retirement"
	WhatIf     = "what_if"
)

// States of a row. They follow from its target, its wave and its outcome: see rowsWithState.
const (
	Stays     = "stays"
	Planned   = "planned"
	InWave    = "in_wave"
	Told      = "told"
	Moved     = "moved"
	NotMoved  = "not_moved"
	OtherPlan = "other_plan"
	Left      = "left"
)

// Why a service stays. Where each target has another obstacle, the last of these is named.
const (
	NotSold     = "not_sold"
	NoLike      = "no_like" // an add-on that no new plan is named like
	AddOns      = "add_ons"
	OtherTerms  = "other_terms"
	Attributes  = "reply_attributes"
	Slower      = "slower"
	NotRated    = "not_rated"
	NoUsage     = "no_usage"
	Dearer      = "dearer"
	MinimumTerm = "minimum_term"
	Refused     = "refused" // by a check of the wave, which the note names
	Leaving     = "leaving"
	Overruled   = "overruled"
)

// Reasons lists them in that order.
func Reasons() []string {
	return []string{
		NotSold, NoLike, AddOns, OtherTerms, Attributes, Slower, NotRated, NoUsage, Dearer, MinimumTerm, Refused, Leaving,
		Overruled,
	}
}

// PlanForecast is a retirement of plans, or a question about a price.
type PlanForecast struct {
	ID         string        `json:"id"`
	Number     int64         `json:"number"`
	Kind       string        `enum:"retirement,what_if" json:"kind"`
	Terms      ForecastTerms `json:"terms"`
	Currency   string        `json:"currency"`
	Ready      bool          `doc:"False while the forecast is being made." json:"ready"`
	Waves      []string      `doc:"The ids of its mass changes." json:"waves,omitempty"`
	Job        string        `json:"job"`
	CreatedBy  string        `json:"created_by"`
	ForecastAt time.Time     `json:"forecast_at"`
	Run        int64         `doc:"How often it was forecast." json:"run"`
}

// Deps are the features that a forecast needs.
type Deps struct {
	Waves   mass.Waves
	Billing *runs.Service
	AtRisk  func(ctx context.Context, tx store.Tx, customers []string) (found []string, scored bool, _ error)
}

type service struct {
	*feature.Env
	Deps
}

const forecastJob = "mass.forecast"

// Register adds the routes and the jobs.
func Register(env *feature.Env, deps Deps) {
	s := &service{Env: env, Deps: deps}
	s.routes()
	env.Jobs.Register(jobs.Kind{Name: forecastJob, Run: s.forecastAll})
	env.Jobs.ScheduleChore(jobs.Kind{Name: "mass.results", Run: jobs.Steps(s.followNext)}, jobs.Every(24*time.Hour))
}
