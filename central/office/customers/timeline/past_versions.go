package timeline

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/tariff"
)

// DayCharge identifies what a plan has charged a service on one date. Daily charges do not record the version.
type DayCharge struct {
	Subscription, Offering string
	Day, At                time.Time // At is the instant of the last charge
}

// ChargedVersions returns the version of each charge, or 0 for one without a service. It is the version of the plan's
// latest fee. Before the first fee, it is the one that the service held.
func ChargedVersions(ctx context.Context, tx store.Tx, env *feature.Env, charges []DayCharge) ([]uint32, error) {
	ids := db.Column(charges, func(c DayCharge) string { return c.Subscription })
	joined, err := db.Values[int64](ctx, tx, "read when services joined their plans", `SELECT greatest(
			coalesce((SELECT s.created_at FROM published.subscriptions AS s WHERE s.id = c.id), 0),
			coalesce((SELECT max(o.done_at) FROM published.orders AS o WHERE o.subscription = c.id
				AND o.action = 'change_offering' AND o.status = 'executed' AND o.done_at <= c.at), 0))
		FROM unnest($1::TEXT[], $2::INT8[]) WITH ORDINALITY AS c (id, at, n) ORDER BY c.n`,
		ids, db.Column(charges, func(c DayCharge) int64 { return c.At.UnixMicro() }))
	if err != nil {
		return nil, err
	}
	past, err := Past(ctx, tx, env, distinct(ids))
	if err != nil {
		return nil, err
	}
	var catalog Catalog
	out := make([]uint32, len(charges))
	for i, c := range charges {
		if c.Subscription == "" {
			continue
		}
		if out[i] = latestVersion(past[c.Subscription], c); out[i] != 0 {
			continue
		}
		if err := catalog.Read(ctx, tx, c.Offering); err != nil {
			return nil, err
		}
		held, err := HeldPlan(ctx, tx, c.Subscription)
		if err != nil {
			return nil, err
		}
		if !held.Changed { // a correction may have replaced the subscription
			joined[i] = held.Since
		}
		bought := catalog.Bought(c.Offering, time.UnixMicro(joined[i]))
		out[i] = tariff.Held(catalog.Versions(c.Offering), bought, c.At.Unix()).Version
	}
	return out, nil
}

func latestVersion(periods []*Period, c DayCharge) uint32 {
	for _, p := range slices.Backward(periods) {
		if p.Origin == Charged && p.Plan.ID == c.Offering && !p.Day.After(c.Day) {
			return p.Plan.Version
		}
	}
	return 0
}
