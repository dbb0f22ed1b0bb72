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

func (s *Service) creditPastDays(ctx context.Context, tx store.Tx, t *Termination, services []EndedService) error {
	if t.AsOf != nil {
		if err := s.billing.CreditPastDays(ctx, tx, t.Account, subscriptionsOf(services), *t.AsOf); err != nil {
			return err
		}
	}
	return s.eachEnded(ctx, tx, services, func(sub *accounts.Subscription) error {
		return s.billing.CreditSpentRefunds(ctx, tx, sub, t.RequestedAt)
	})
}

// owesCredits reports whether a termination whose services have ended may have credit notes to issue.
func (s *Service) owesCredits(ctx context.Context, tx store.Tx, t *Termination, services []EndedService) (bool, error) {
	owes := t.AsOf != nil
	err := s.eachEnded(ctx, tx, services, func(sub *accounts.Subscription) error {
		spent, err := s.billing.HasSpentRefunds(ctx, tx, sub, t.RequestedAt)
		owes = owes || spent
		return err
	})
	return owes, err
}

func (s *Service) eachEnded(
	ctx context.Context, tx store.Tx, services []EndedService, do func(*accounts.Subscription) error,
) error {
	for _, id := range subscriptionsOf(services) {
		sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", id)
		if err != nil {
			return err
		}
		if err := do(&sub); err != nil {
			return err
		}
	}
	return nil
}
