package care

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/accounts"
	"meridian/central/office/db"
	"meridian/central/office/feature"
	"meridian/central/store"
	"meridian/internal/contract"
	"meridian/internal/journal"
	"meridian/internal/tariff"
)

// DiscountEnds returns, by subscription and promotion, the end of the last period that a running discount reduces if fees
// are paid on time. One with no end in sight has the zero time. personal says of each subscription whether it has a
// personal discount. Only those cost a statement each.
func DiscountEnds(
	ctx context.Context, tx store.Tx, env *feature.Env, personal map[string]bool,
) (map[[2]string]time.Time, error) {
	ids, s := slices.Sorted(maps.Keys(personal)), &service{Env: env, versions: map[versionsKey][]*tariff.Offering{}}
	subs, err := env.DB.Accounts(tx).Subscriptions(ctx, ids)
	if err != nil {
		return nil, err
	}
	all, err := env.DB.Ledger(tx).ServiceOf(ctx, ids)
	if err != nil {
		return nil, err
	}
	entries, sold, out := map[string][]journal.Entry{}, map[string]*tariff.Offering{}, map[[2]string]time.Time{}
	for i := range all {
		entries[all[i].Subscription] = append(entries[all[i].Subscription], all[i])
	}
	for _, sub := range slices.DeleteFunc(subs, func(sub accounts.Subscription) bool { return sub.Terminated }) {
		if sold[sub.Offering] == nil {
			if sold[sub.Offering], err = s.offeringAt(ctx, tx, sub.Offering); err != nil {
				return nil, err
			}
		}
		running, err := s.discountsAhead(ctx, tx, &sub, sold[sub.Offering], entries[sub.ID], personal[sub.ID])
		if err != nil {
			return nil, err
		}
		for _, x := range running {
			out[[2]string{sub.ID, x.ID}] = unix(x.Until)
		}
	}
	return out, nil
}

// discountsAhead lists the discounts of the running periods, and then those of the forecast.
func (s *service) discountsAhead(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, o *tariff.Offering, entries []journal.Entry, personal bool,
) (_ []contract.Running, err error) {
	x := contract.Position{Money: tariff.MaxPrice, Now: s.Now().Unix()}
	from := recoveryOf(entries, x.Now)
	if x.Plan, from.Find, err = s.versionsOf(ctx, tx, o, from.History.Periods); err != nil {
		return nil, err
	}
	var given []storedDiscount
	if personal {
		if given, err = readDiscounts(ctx, tx, sub.Home, sub.ID); err != nil {
			return nil, err
		}
	}
	x.State = new(x.Plan.Recover(&from))
	x.State.Since, x.State.Promotion = sub.Since, sub.Promotion
	x.Facts = func(*contract.Plan) *contract.Facts {
		return &contract.Facts{Discounts: db.Column(given, func(d storedDiscount) contract.Discount { return d.Discount })}
	}
	q, err := x.Resume()
	return append(runningDiscounts(entries, x.Plan.Offering, x.Now), q.Promotions...), err
}
