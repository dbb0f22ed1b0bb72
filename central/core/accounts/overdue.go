package accounts

import (
	"context"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/feed"
)

// Overdue says since when the oldest unpaid invoice of an account is due, Unix seconds; 0:
// all are paid.
type Overdue struct {
	Account string
	Since   int64
}

// SetOverdue is SetOverdueTx in a transaction of its own.
func (s *Service) SetOverdue(ctx context.Context, in Overdue) (Account, error) {
	return store.Run(ctx, s.Runner, "accounts.set_overdue", func(ctx context.Context, tx store.Tx) (Account, error) {
		_, after, err := s.SetOverdueTx(ctx, tx, in)
		return after, err
	})
}

// SetOverdueTx notes it, and feeds it to the home with each subscription of the account:
// offerings switch profiles by it.
func (s *Service) SetOverdueTx(ctx context.Context, tx store.Tx, in Overdue) (before, after Account, err error) {
	if before, err = s.Account(ctx, tx, "account", in.Account); err != nil {
		return before, after, err
	}
	if now := s.Now().Unix(); in.Since < 0 || in.Since > now {
		return before, after, fault.Bad("since", fmt.Sprint(in.Since), "the invoice is not due yet", "give the invoice's due time, or omit it when all invoices are paid")
	}
	after = before
	if after.OverdueSince = in.Since; after == before {
		return before, after, nil
	}
	list, err := s.Stores(tx).SubscriptionsOf(ctx, in.Account)
	if err != nil {
		return before, after, fmt.Errorf("list the subscriptions of account %s: %w", in.Account, err)
	}
	var rows []feed.Change
	var changed []Subscription
	for _, sub := range list {
		if sub.ClosedAt != 0 {
			continue
		}
		sub.OverdueSince, sub.Version = in.Since, sub.Version+1
		row, err := Row(sub)
		if err != nil {
			return before, after, err
		}
		changed, rows = append(changed, sub), append(rows, row)
	}
	if err := s.Stores(tx).SaveOverdue(ctx, after, changed); err != nil {
		return before, after, fmt.Errorf("store that account %s is overdue: %w", in.Account, err)
	}
	return before, after, s.Feed.Append(ctx, tx, rows...)
}
