package termination

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/customers/care"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

// EndAt describes an end with a cause. The zero time is now, and an instant before now is backdated.
func EndAt(at, now time.Time, why orders.Cause) charged.End {
	if at.IsZero() {
		at = now
	}
	return charged.End{At: at, Backdated: at.Before(now), Imposed: why == orders.ByOperator}
}

// givePastDays passes the credit of a backdated or imposed end through the gate. A job books it later.
func (s *Service) givePastDays(ctx context.Context, tx store.Tx, sub *accounts.Subscription, in *Request) error {
	end := EndAt(in.AsOf, s.env.Now(), in.Cause)
	if !end.Credits() {
		return nil
	}
	order := feed.QuoteRequest{Subscription: sub.ID, Action: feed.ActionTerminate}
	quote, err := care.EstimateOrder(ctx, tx, s.env, order, time.Time{})
	if err != nil {
		return err
	}
	gift := giveaway.Gift{Kind: giveaway.Backdating, Source: giveaway.EndOf(sub.ID), Account: sub.Account,
		Subscription: sub.ID, Currency: money.Currency(quote.Currency), Reason: in.Reason}
	credits, err := s.billing.EndCredits(ctx, tx, sub, end, quote.Lines)
	if err != nil {
		return err
	}
	gift.Amount = credits.PastDays
	if !end.Backdated {
		gift.Kind = giveaway.WaivedFee
		return giveaway.Give(ctx, tx, s.env, gift)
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
	err := s.eachEnded(ctx, tx, t, services, func(sub *accounts.Subscription, end charged.End) error {
		if !end.Credits() {
			return nil
		}
		return s.billing.CreditPastDays(ctx, tx, sub, end)
	})
	if err != nil {
		return err
	}
	return s.eachEnded(ctx, tx, t, services, func(sub *accounts.Subscription, _ charged.End) error {
		return s.billing.CreditSpentRefunds(ctx, tx, sub, t.RequestedAt)
	})
}

// owesCredits reports whether a termination whose services have ended may have credit notes to issue.
func (s *Service) owesCredits(ctx context.Context, tx store.Tx, t *Termination, services []EndedService) (owes bool, _ error) {
	err := s.eachEnded(ctx, tx, t, services, func(sub *accounts.Subscription, end charged.End) error {
		spent, err := s.billing.HasSpentRefunds(ctx, tx, sub, t.RequestedAt)
		owes = owes || spent || end.Credits()
		return err
	})
	return owes, err
}

func (s *Service) eachEnded(
	ctx context.Context, tx store.Tx, t *Termination, services []EndedService,
	do func(*accounts.Subscription, charged.End) error,
) error {
	for _, x := range services {
		sub, err := s.env.Core.Accounts.Subscription(ctx, tx, "subscription", x.Subscription)
		if err != nil {
			return err
		}
		order, _, err := s.env.Core.Orders.FindTx(ctx, tx, x.Command)
		if err != nil {
			return err
		}
		end := EndAt(time.Time{}, *cmp.Or(x.EndedAt, &t.RequestedAt), order.Cause)
		if t.AsOf != nil {
			end.At, end.Backdated = *t.AsOf, true
		}
		if err := do(&sub, end); err != nil {
			return err
		}
	}
	return nil
}
