package sample

import (
	"slices"
	"time"

	"meridian/internal/pure/contract"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/trial"
)

// Plan is one version, ready for rating.
type Plan struct {
	contract.Plan
	Location *time.Location
	trial    *trial.Trial
}

// Compile makes a version valid at any time. If lasting is set, it drops the promotions that run out.
func Compile(version *tariff.Offering, tables map[string]*rating.Prefixes, lasting bool) (p *Plan, err error) {
	o := *version
	o.ValidFrom, o.ValidUntil = 0, 0
	o.Promotions = slices.DeleteFunc(slices.Clone(o.Promotions), func(x tariff.Promotion) bool {
		limited := x.Periods > 0 || x.Until != 0 || x.Most > 0 || x.PerPerson > 0 || x.Budget > 0 || x.Count > 0
		return lasting && (limited || x.Kind == tariff.Trial || x.Kind == tariff.Birthday)
	})
	p = &Plan{Plan: contract.Plan{Offering: &o}}
	if p.Rating, err = rating.Compile(&o, rating.Env{NoTables: true}); err != nil {
		return nil, err
	}
	if p.trial, err = trial.New([]tariff.Offering{o}, tables); err != nil {
		return nil, err
	}
	p.Location, err = zones.Load(o.TZData, o.Zone)
	return p, err
}
