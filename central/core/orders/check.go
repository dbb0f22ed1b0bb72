package orders

import (
	"context"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/internal/pure/feed"
)

// CheckTx makes the checks of placing an order, except that of its promo code, and returns its subscription. It writes
// nothing.
func (s *Service) CheckTx(ctx context.Context, tx store.Tx, in feed.Order, terms Terms) (accounts.Subscription, error) {
	return s.prepare(ctx, tx, &in, terms)
}

// prepare checks an order, and gives it its bucket and epoch.
func (s *Service) prepare(ctx context.Context, tx store.Tx, in *feed.Order, terms Terms) (sub accounts.Subscription, _ error) {
	found, err := s.Accounts(tx).Subscriptions(ctx, []string{in.Subscription})
	if err != nil {
		return sub, fmt.Errorf("read subscription %s: %w", in.Subscription, err)
	}
	if len(found) == 0 {
		return sub, fault.Missing("subscription", in.Subscription, "the subscription", "check the subscription id")
	}
	sub = found[0]
	if (in.Action == feed.ActionDebit || in.Action == feed.ActionTransfer) && in.Bucket == "" {
		in.Bucket = buckets.CashID(sub.Account)
	}
	if err := check(*in, sub, terms.Cause); err != nil {
		return sub, err
	}
	switch in.Action {
	case feed.ActionChange:
		err = s.checkOffering(ctx, tx, in.Offering, &sub, terms)
	case feed.ActionMove:
		err = s.checkMove(ctx, tx, in.To, &sub)
	case feed.ActionTransfer:
		err = s.checkTransfer(ctx, tx, in, &sub)
	default:
	}
	if err != nil {
		return sub, err
	}
	epoch := func() (uint64, error) { return s.Epoch(ctx, tx, sub.Home) }
	if in.Epoch, err = readahead.Once(ctx, tx, "epoch of "+sub.Home, epoch); err != nil {
		return sub, fmt.Errorf("read the epoch of region %s: %w", sub.Home, err)
	}
	return sub, nil
}
