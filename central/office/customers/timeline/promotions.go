package timeline

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// limitsAccount reports whether a plan has a promotion whose limit all services of an account share.
func limitsAccount(o *tariff.Offering) bool {
	return slices.ContainsFunc(o.Promotions, func(p tariff.Promotion) bool { return p.PerPerson > 0 || p.Most > 0 })
}

// promotionsUsed returns a contract that has nothing but what promotions have taken off a service's fees.
func promotionsUsed(entries []journal.Entry) *contract.State {
	var s contract.State
	for _, d := range feed.HistoryOf(entries).Discounts {
		s.Uses = append(s.Uses, contract.Use{Promotion: d.Promotion, Component: d.Component, Times: d.Times, Given: d.Given})
	}
	return &s
}

// usedBy returns contract.Facts.Others: what the services on a plan, except one, have used of its shared limits.
func usedBy(account []*Schedule, o *tariff.Offering, except string) (others []*contract.State) {
	if !limitsAccount(o) {
		return nil
	}
	for _, s := range account {
		if s.ID != except && s.Offering == o.ID && s.used != nil {
			others = append(others, s.used)
		}
	}
	return others
}

// UsedByAccount returns contract.Facts.Others for a new service of an account, which is empty for a new account.
func UsedByAccount(
	ctx context.Context, tx store.Tx, env *feature.Env, account string, o *tariff.Offering,
) ([]*contract.State, error) {
	if account == "" || !limitsAccount(o) {
		return nil, nil
	}
	subs, err := env.DB.Accounts(tx).SubscriptionsOf(ctx, account)
	if err != nil {
		return nil, fmt.Errorf("read the subscriptions of account %s: %w", account, err)
	}
	l := newLoader(ctx, env, tx)
	err = l.readSchedules(ctx, subs, limitsAccount)
	return usedBy(l.wanted, o, ""), err
}
