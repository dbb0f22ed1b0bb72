package runs

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/internal/web"
)

// An add-on that is not refundable is still refunded when its prepaid plan lapses, and that money pays for the plan. The
// add-on's end charges it again. This file credits that charge as far as it would leave a debt.

// HasSpentRefunds reports whether CreditSpentRefunds may credit something for a service that has ended.
func (s *Service) HasSpentRefunds(ctx context.Context, tx store.Tx, sub *accounts.Subscription, end time.Time) (bool, error) {
	found, err := s.spentRefunds(ctx, tx, sub, end, nil)
	return len(found) > 0, err
}

// spentRefunds takes the service's periods from the ledger, unless a preview passes those that it expects.
func (s *Service) spentRefunds(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, end time.Time, own []*timeline.Period,
) ([]timeline.Overcharge, error) {
	plans, err := s.loadOfferings(ctx, tx, []string{sub.Offering})
	if err != nil {
		return nil, err
	}
	if plan := plans[sub.Offering]; plan == nil || !plan.IsAddOn() {
		return nil, nil
	}
	ids, err := db.Values[string](ctx, tx, "list an account's services",
		`SELECT id FROM published.subscriptions WHERE account = $1`, sub.Account)
	if err != nil {
		return nil, err
	}
	all, err := timeline.Past(ctx, tx, s.env, ids)
	if err != nil {
		return nil, err
	}
	if own == nil {
		own = all[sub.ID]
	}
	return timeline.SpentRefunds(own, all, end), nil
}

// CreditSpentRefunds credits them for a service that has ended, up to its account's debt.
func (s *Service) CreditSpentRefunds(ctx context.Context, tx store.Tx, sub *accounts.Subscription, end time.Time) error {
	find := func() (difference, error) {
		found, err := s.spentRefunds(ctx, tx, sub, end, nil)
		if len(found) == 0 {
			return difference{}, err
		}
		b, err := s.env.Core.Payments.BalanceTx(ctx, tx, sub.Account)
		debt := max(-b.Balance, 0)
		for i := range found {
			found[i].Amount = min(found[i].Amount, debt)
			debt -= found[i].Amount
		}
		return difference{fees: found}, err
	}
	return s.creditOvercharges(ctx, tx, sub.Account, find, func(ctx context.Context) string {
		return web.T(ctx, "The add-on's refund has paid for its plan.")
	})
}
