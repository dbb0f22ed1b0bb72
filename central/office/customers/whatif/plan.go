// Package whatif prices recorded or invented usage under any plan, with the offline rating of internal/trial. The plan
// advisor, the previews of a draft, plan forecasts, imposed plan changes and a takeover's parallel run all ask it. The
// fees of a service that exists come from package timeline.
package whatif

import (
	"slices"
	"time"

	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/trial"
)

// Plan is a version of an offering, ready for rating.
type Plan struct {
	*contract.Plan
	Location *time.Location
	trial    *trial.Trial
}

// New prepares a version whose prices change by date. all has the versions of its offering, and of any offering that a
// subscriber leaves for it.
func New(version *tariff.Offering, all []tariff.Offering, tables map[string]*rating.Prefixes) (_ *Plan, err error) {
	var p Plan
	if p.trial, err = trial.New(all, tables); err != nil {
		return nil, err
	}
	numbered := *version
	numbered.Version = max(version.Version, 1) // a draft has none
	if p.Plan, err = new(timeline.Catalog).Compile(&numbered); err != nil {
		return nil, err
	}
	p.Location, err = zones.Load(version.TZData, version.Zone)
	return &p, err
}

// Compile makes one version valid at any time. If lasting is set, it drops the promotions that run out.
func Compile(version *tariff.Offering, tables map[string]*rating.Prefixes, lasting bool) (*Plan, error) {
	o := *version
	o.ValidFrom, o.ValidUntil = 0, 0
	o.Promotions = slices.DeleteFunc(slices.Clone(o.Promotions), func(x tariff.Promotion) bool {
		limited := x.Periods > 0 || x.Until != 0 || x.Most > 0 || x.PerPerson > 0 || x.Budget > 0 || x.Count > 0
		return lasting && (limited || x.Kind == tariff.Trial || x.Kind == tariff.Birthday)
	})
	return New(&o, []tariff.Offering{o}, tables)
}
