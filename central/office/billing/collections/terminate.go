package collections

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/internal/pure/feed"
)

// TerminateWith has fn end the services of debtors and settle their accounts. Call it while the features register.
func (s *Service) TerminateWith(fn func(ctx context.Context, tx store.Tx, subscriptions []string) error) {
	s.terminate = &fn
}

// orderEnds ends services in a program that has no final settlements.
func (s *Service) orderEnds(ctx context.Context, tx store.Tx, subscriptions []string) error {
	for _, id := range subscriptions {
		end := feed.Order{Subscription: id, Action: feed.ActionTerminate}
		if _, err := s.env.Core.Orders.SellTx(ctx, tx, end, orders.Terms{Cause: orders.ByCollections}); err != nil {
			return err
		}
	}
	return nil
}
