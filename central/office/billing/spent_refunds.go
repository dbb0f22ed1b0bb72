package billing

import (
	"context"
	"slices"
	"time"

	"meridian/central/accounts"
	"meridian/central/office/care"
	"meridian/central/office/db"
	"meridian/central/office/internal/timeline"
	"meridian/central/store"
	"meridian/internal/money"
	"meridian/internal/web"
)

// An add-on that is not refundable is still refunded when its prepaid plan lapses, and that money pays for the plan. The
// add-on's end charges it again. This file credits that charge as far as it would leave a debt.

// SpentRefunds returns the most that CreditSpentRefunds credits for a service that ends at an instant. closing has the
// lines of that end, unless the ledger has them.
func (s *Service) SpentRefunds(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, end time.Time, closing []care.PreviewLine,
) (sum money.Amount, _ error) {
	found, err := s.spentRefunds(ctx, tx, sub, end, closing)
	for _, o := range found {
		sum += o.Amount
	}
	return sum, err
}

func (s *Service) spentRefunds(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, end time.Time, closing []care.PreviewLine,
) ([]timeline.Overcharge, error) {
	plans, err := s.loadOfferings(ctx, tx, []string{sub.Offering})
	if err != nil {
		return nil, err
	}
	if plan := plans[sub.Offering]; plan == nil || len(plan.Requires) == 0 {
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
	own := all[sub.ID]
	if len(own) > 0 && len(closing) > 0 {
		if own, err = timeline.PastAfter(ctx, tx, s.env, sub.ID, own[len(own)-1].Plan, chargesOf(closing)); err != nil {
			return nil, err
		}
	}
	return timeline.SpentRefunds(own, all, end), nil
}

// CreditSpentRefunds credits them for a service that has ended, up to its account's debt.
func (s *Service) CreditSpentRefunds(ctx context.Context, tx store.Tx, sub *accounts.Subscription, end time.Time) error {
	find := func() ([]timeline.Overcharge, error) {
		found, err := s.spentRefunds(ctx, tx, sub, end, nil)
		if len(found) == 0 {
			return nil, err
		}
		b, err := s.env.Core.Payments.BalanceTx(ctx, tx, sub.Account)
		debt := max(-b.Balance, 0)
		for i := range found {
			found[i].Amount = min(found[i].Amount, debt)
			debt -= found[i].Amount
		}
		return slices.DeleteFunc(found, func(o timeline.Overcharge) bool { return o.Amount == 0 }), err
	}
	return s.creditOvercharges(ctx, tx, sub.Account, find, func(ctx context.Context, _ *timeline.Period) string {
		return web.T(ctx, "The add-on's refund has paid for its plan.")
	})
}
