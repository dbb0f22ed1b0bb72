package care

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
)

// AdoptDiscounts is the upgrade step that lets the live discounts of release 0.5.0 and earlier follow their services.
// Each is limited to what it is worth at the upgrade.
func AdoptDiscounts(env *feature.Env) jobs.Step {
	const batch = 100
	s := &service{Env: env}
	return func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		ids, err := db.Values[string](ctx, tx, "list discounted services", `SELECT DISTINCT subscription
			FROM published.service_discounts WHERE subscription > $1 ORDER BY subscription LIMIT $2`, p.Checkpoint, batch)
		if err != nil {
			return err
		}
		if p.Finished = len(ids) < batch; !p.Finished {
			p.Checkpoint = ids[batch-1]
		}
		subs, err := env.DB.Accounts(tx).Subscriptions(ctx, ids)
		if err != nil {
			return err
		}
		schedules, err := timeline.Schedules(ctx, tx, env, subs)
		if err != nil {
			return err
		}
		for _, x := range schedules {
			if err := s.adoptDiscount(ctx, tx, x); err != nil {
				return err
			}
		}
		return nil
	}
}

// adoptDiscount leaves a taper alone, which has several steps or comes with a waiver of the set-up charges.
func (s *service) adoptDiscount(ctx context.Context, tx store.Tx, x *timeline.Schedule) error {
	list, err := readDiscounts(ctx, tx, x.Home, x.ID)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(list, func(d storedDiscount) bool {
		return d.Offering == x.Offering && !d.SetUp && !d.Follows() && d.Until > s.Now().Unix()
	})
	if i < 0 {
		return nil
	}
	d := &list[i]
	sameMove := func(other storedDiscount) bool {
		adjoins := other.From == d.Until || other.Until == d.From
		return other != *d && other.Offering == d.Offering && other.Reason == d.Reason && (other.SetUp || adjoins)
	}
	if d.Amount > 0 && slices.ContainsFunc(list, sameMove) {
		return nil
	}
	d.Discount = d.Following(x.Held())
	return s.saveDiscounts(ctx, tx, &x.Subscription, list)
}
