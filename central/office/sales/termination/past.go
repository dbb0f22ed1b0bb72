package termination

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/customers/care"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

// givePastDays passes the credit of a termination in the past through the gate. A job books it later.
func (s *Service) givePastDays(ctx context.Context, tx store.Tx, sub *accounts.Subscription, in *Request) error {
	if in.AsOf.IsZero() {
		return nil
	}
	order := feed.QuoteRequest{Subscription: sub.ID, Action: feed.ActionTerminate}
	quote, err := care.EstimateOrder(ctx, tx, s.env, order, time.Time{})
	if err != nil {
		return err
	}
	gift := giveaway.Gift{Kind: giveaway.Backdating, Source: giveaway.EndOf(sub.ID), Account: sub.Account,
		Subscription: sub.ID, Currency: money.Currency(quote.Currency), Reason: in.Reason}
	if gift.Amount, err = s.billing.PastDaysEffect(ctx, tx, sub, in.AsOf, quote.Lines); err != nil {
		return err
	}
	plan, err := s.env.Core.Catalog.Latest(ctx, tx, "offering", sub.Offering)
	if err != nil {
		return err
	}
	zone, err := zones.Load(zones.Latest, plan.Zone)
	if err != nil {
		return err
	}
	lastDay := in.AsOf.In(zone).Format(time.DateOnly)
	used, err := db.Value[int64](ctx, tx, "count days with traffic", `SELECT count(*) FROM published.traffic_days
		WHERE subscription = $1 AND day > $2::DATE AND (bytes_in > 0 OR bytes_out > 0)`, sub.ID, lastDay)
	if err != nil {
		return err
	}
	if used > 0 {
		gift.Meets = giveaway.OverTraffic
		gift.Terms = fmt.Sprintf("last day %s, later days with traffic: %d", lastDay, used)
	}
	return giveaway.Give(ctx, tx, s.env, gift)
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
