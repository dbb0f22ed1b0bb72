package care

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// DiscountEnds returns, by subscription and promotion, the end of the last period that a running discount reduces if fees
// are paid on time. One has the zero time if no end is in sight, or if its end depends on the day on which an unpaid
// service is renewed. The keys of personal are the subscriptions.
func DiscountEnds(
	ctx context.Context, tx store.Tx, env *feature.Env, personal map[string]bool,
) (map[[2]string]time.Time, error) {
	subs, err := env.DB.Accounts(tx).Subscriptions(ctx, slices.Sorted(maps.Keys(personal)))
	if err != nil {
		return nil, err
	}
	lines, err := timeline.Load(ctx, tx, env, subs)
	if err != nil {
		return nil, err
	}
	out := map[[2]string]time.Time{}
	for id, line := range lines {
		ahead, err := line.Estimate(timeline.Order{Action: feed.ActionUnbar}, tariff.MaxPrice)
		if err != nil {
			return nil, err
		}
		position, err := line.Position()
		if err != nil {
			return nil, err
		}
		byAnniversary := func(r tariff.Recurring) bool { return r.Anchor != tariff.Calendar }
		shifts := position.Unpaid && slices.ContainsFunc(line.Held().Recurring, byAnniversary)
		for _, x := range line.Discounted() {
			out[[2]string{id, x.ID}] = unix(x.Until)
		}
		for _, x := range ahead.Promotions {
			if shifts {
				x.Until = 0
			}
			out[[2]string{id, x.ID}] = unix(x.Until)
		}
	}
	return out, nil
}
