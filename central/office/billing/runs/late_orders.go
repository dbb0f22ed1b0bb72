package runs

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/web"
)

// ChargedAfter reports whether an ended service stands charged for more than an end at an earlier instant would have cost.
func (s *Service) ChargedAfter(ctx context.Context, tx store.Tx, subscription string, at time.Time) (bool, error) {
	periods, err := s.periodsOf(ctx, tx, subscription)
	if err != nil {
		return false, err
	}
	over, _, err := timeline.Overcharges(periods, at)
	return len(over) > 0, err
}

// CreditDelay issues the credit notes for an order that has reached its region after its date. cost finds what the delay
// has cost the service.
func (s *Service) CreditDelay(
	ctx context.Context, tx store.Tx, sub *accounts.Subscription, date time.Time, cost func([]*timeline.Period) []timeline.Overcharge,
) error {
	if _, err := s.refund(ctx, tx, []string{sub.Account}); err != nil {
		return err
	}
	ctx, err := giveaway.Resume(ctx, tx, giveaway.Backdating, "delay/"+sub.ID, sub.Account)
	if err != nil {
		return err
	}
	find := func() (difference, error) {
		periods, err := s.periodsOf(ctx, tx, sub.ID)
		return difference{fees: cost(periods)}, err
	}
	return s.creditOvercharges(ctx, tx, sub.Account, find, func(ctx context.Context) string {
		return web.T(ctx, "The order counts from {date}.", web.Date(ctx, invoices.Day(date)))
	})
}
