package retire

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/contract/addon"
)

// A plan can move only with or after the add-ons that require it. So add-ons are forecast first, and come first in a wave.

// addOnsFirst returns the old plans in the order in which they are forecast.
func (e *engine) addOnsFirst() []string {
	plans := db.Column(e.Plans, func(id string) addon.Service {
		return addon.Service{ID: id, Offering: e.catalog[id].Offering}
	})
	tiers := addon.Tiers(plans)
	slices.Reverse(tiers)
	return db.Column(slices.Concat(tiers...), func(s addon.Service) string { return s.ID })
}

// movingAddOns returns the new plans that the forecast has for a service's add-ons, and the time of their last move.
func (e *engine) movingAddOns(
	ctx context.Context, tx store.Tx, f *PlanForecast, x *subject,
) (targets map[string]string, last time.Time, _ error) {
	account := x.line.AccountAt(e.now.Unix())
	dependent := addon.Ending(account, addon.Replace(account, x.Subscription, nil))
	if len(dependent) == 0 || e.kind() == WhatIf {
		return nil, last, nil
	}
	rows, err := readRows(ctx, tx, `subscription = ANY($2::TEXT[])
		AND (state IN ('in_wave', 'told') OR state = 'planned' AND run = $3)`,
		f.ID, db.Column(dependent, func(d addon.Dependent) string { return d.ID }), f.Run)
	targets = map[string]string{}
	for i := range rows {
		r := &rows[i]
		targets[r.Subscription] = r.Target
		if r.Move.At.After(last) {
			last = r.Move.At
		}
	}
	return targets, last, err
}

// followAddOn forecasts the services again that an add-on requires, after staff have decided for the add-on.
func (e *engine) followAddOn(ctx context.Context, tx store.Tx, f *PlanForecast, x *subject) error {
	var required []string
	for _, s := range x.line.AccountAt(e.now.Unix()) {
		if x.held.Needs(s.Offering) && slices.Contains(e.Plans, s.Offering.ID) {
			required = append(required, s.ID)
		}
	}
	if len(required) == 0 {
		return nil
	}
	rows, err := readRows(ctx, tx, `subscription = ANY($2::TEXT[]) AND state IN ('stays', 'planned')`, f.ID, required)
	if err != nil {
		return err
	}
	for i := range rows {
		id := rows[i].Subscription
		list, err := e.load(ctx, tx, f, []string{id}, map[string]string{id: rows[i].Chosen})
		if err != nil {
			return err
		}
		e.decide(ctx, list[0])
		if _, err := e.save(ctx, tx, f, list[0]); err != nil {
			return err
		}
	}
	return nil
}
