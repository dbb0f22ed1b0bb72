package termination

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/orders"
)

const nonPayment = "non_payment"

// EndForDebt terminates the services of a debtor, which may be in several accounts. It skips those that are ending.
func (s *Service) EndForDebt(ctx context.Context, tx store.Tx, subscriptions []string) error {
	subs, err := s.env.DB.Accounts(tx).Subscriptions(ctx, subscriptions)
	if err != nil {
		return fmt.Errorf("read a debtor's services: %w", err)
	}
	byAccount := map[string][]string{}
	for i := range subs {
		if sub := &subs[i]; !sub.Terminated {
			byAccount[sub.Account] = append(byAccount[sub.Account], sub.ID)
		}
	}
	for _, account := range slices.Sorted(maps.Keys(byAccount)) {
		for ids := range slices.Chunk(byAccount[account], maxServices) {
			ending, err := beingEnded(ctx, tx, ids)
			if err != nil {
				return err
			}
			ids = slices.DeleteFunc(ids, func(id string) bool { return slices.Contains(ending, id) })
			if len(ids) == 0 {
				continue
			}
			_, err = s.Start(ctx, tx, Request{Subscriptions: ids, Reason: nonPayment, Cause: orders.ByCollections})
			if err != nil {
				return err
			}
		}
	}
	return nil
}
