package retire

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/customers/whatif"
	"meridian/central/office/network/replies"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// engine forecasts services by some terms, with the catalog as it was at its start.
type engine struct {
	*service
	ForecastTerms
	now      time.Time
	catalog  map[string]offerings.Versioned
	ordered  []string          // see addOnsFirst
	named    map[string]string // see ForecastTerms.table
	draft    *tariff.Offering
	tables   map[string]*rating.Prefixes
	billing  *runs.Forecaster
	metered  bool // usage matters to one of the plans
	compiled map[planKey]*whatif.Plan
	tooLarge map[string]bool // accounts with more than whatif.MaxEntries

	attributes replies.PlanAttributes
}

func (s *service) newEngine(ctx context.Context, tx store.Tx, terms ForecastTerms) (*engine, error) {
	e := &engine{service: s, ForecastTerms: terms, now: s.Now(), catalog: map[string]offerings.Versioned{},
		tables: map[string]*rating.Prefixes{}, compiled: map[planKey]*whatif.Plan{}, tooLarge: map[string]bool{}}
	all, err := offerings.Load(ctx, tx, s.Env)
	if err != nil {
		return nil, err
	}
	for _, o := range all {
		e.catalog[o.ID] = o
	}
	if e.attributes, err = replies.LoadPlanAttributes(ctx, tx); err != nil {
		return nil, err
	}
	var used []offerings.Versioned
	for field, ids := range map[string][]string{"plans": terms.Plans, "targets": terms.Targets} {
		for _, id := range ids {
			if e.catalog[id].Offering == nil {
				return nil, fault.Missing(field, id, "the offering", "choose one of the published offerings")
			}
			used = append(used, e.catalog[id])
		}
	}
	e.ordered, e.named = e.addOnsFirst(), terms.table()
	if terms.YAML != "" {
		review, err := s.API.ReviewPublishing(ctx, tx, []byte(terms.YAML))
		if err != nil {
			return nil, err
		}
		if len(review.Offerings) != 1 {
			return nil, fault.Bad("yaml", "", "a draft holds one offering", "give one")
		}
		e.draft = &review.Offerings[0]
		e.draft.Version = unpublished
		used = append(used, offerings.Versioned{Offering: e.draft, Versions: review.Offerings})
	}
	for _, o := range used {
		if err := o.LoadTables(ctx, tx, s.Env, e.tables); err != nil {
			return nil, err
		}
		e.metered = e.metered || slices.ContainsFunc(o.Versions, func(v tariff.Offering) bool { return whatif.Matters(&v) })
	}
	e.billing, err = s.Billing.Forecaster(ctx, tx, db.Column(used, func(o offerings.Versioned) *tariff.Offering {
		return o.Offering
	})...)
	return e, err
}

// unpublished is added to the number of a version that exists only in a forecast.
const unpublished = 1 << 30

type planKey struct {
	id      string
	version uint32
	lasting bool
}

// compile caches whatif.Compile.
func (e *engine) compile(version *tariff.Offering, lasting bool) (p *whatif.Plan, err error) {
	key := planKey{version.ID, version.Version, lasting}
	if p := e.compiled[key]; p != nil {
		return p, nil
	}
	if p, err = whatif.Compile(version, e.tables, lasting); err == nil {
		e.compiled[key] = p
	}
	return p, err
}

// imagined returns what a what-if puts in the place of a version.
func (e *engine) imagined(held *tariff.Offering) *tariff.Offering {
	if e.draft != nil {
		return e.draft
	}
	o := *held
	o.Version, o.Recurring = o.Version+unpublished, slices.Clone(o.Recurring)
	for i := range o.Recurring {
		fee := &o.Recurring[i]
		fee.SetListPrice(plusPercent(fee.ListPrice(), e.FeeChange, o.Currency.MinorUnit()))
	}
	return &o
}
