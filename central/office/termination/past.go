package termination

import (
	"context"
	"time"

	"meridian/central/access"
	"meridian/central/accounts"
	"meridian/central/api"
	"meridian/central/office/care"
	"meridian/central/store"
	"meridian/internal/feed"
	"meridian/internal/money"
)

// countPastDays holds the credit of a termination in the past against the user's limit, because it is booked later.
func (s *Service) countPastDays(ctx context.Context, tx store.Tx, subs []accounts.Subscription, asOf time.Time) error {
	for i := 0; i < len(subs) && !asOf.IsZero(); i++ {
		order := feed.QuoteRequest{Subscription: subs[i].ID, Action: feed.ActionTerminate}
		quote, err := care.EstimateOrder(ctx, tx, s.env, order, time.Time{})
		if err != nil {
			return err
		}
		credit, err := s.billing.PastDaysEffect(ctx, tx, &subs[i], asOf, quote.Lines)
		if err != nil {
			return err
		}
		api.Count(ctx, api.Value{Limit: access.PaymentsTake, Account: subs[i].Account, Amount: credit, Given: true})
	}
	return nil
}

// creditsOf returns what a service's end credits for the days after an earlier last day, and the compensation for
// outages that comes with its next invoice.
func (s *Service) creditsOf(
	ctx context.Context, sub *accounts.Subscription, asOf time.Time, closing []care.PreviewLine,
) (pastDays, outages money.Amount, _ error) {
	err := s.env.DB.View(ctx, "termination.past", func(ctx context.Context, tx store.Tx) (err error) {
		if pastDays, err = s.billing.PastDaysEffect(ctx, tx, sub, asOf, closing); err != nil {
			return err
		}
		outages, err = s.billing.PendingCreditsEffect(ctx, tx, sub, closing)
		return err
	})
	return pastDays, outages, err
}

func (s *Service) creditPastDays(ctx context.Context, tx store.Tx, t *Termination, services []EndedService) error {
	return s.billing.CreditPastDays(ctx, tx, t.Account, subscriptionsOf(services), *t.AsOf)
}
