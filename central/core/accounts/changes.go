package accounts

import (
	"context"
	"slices"

	"meridian/central/base/observe"
	"meridian/central/base/store"
)

// Created lists the changes that new customers, accounts and subscriptions are, in that order.
func Created(customers []Customer, accounts []Account, subscriptions []Subscription) []observe.Change {
	return slices.Concat(
		observe.Each(customers, func(c *Customer) observe.Change {
			return observe.Change{Kind: observe.CustomerCreated, At: c.CreatedAt, Customer: c.ID, Name: c.Name, Segment: c.Segment}
		}),
		observe.Each(accounts, func(a *Account) observe.Change {
			return observe.Change{Kind: observe.AccountOpened, At: a.CreatedAt, Customer: a.Customer, Account: a.ID, Currency: a.Currency}
		}),
		observe.Each(subscriptions, func(s *Subscription) observe.Change {
			return observe.Change{Kind: observe.SubscriptionCreated, At: s.CreatedAt, Account: s.Account, Subscription: s.ID,
				Region: s.Home, Login: s.Login, Offering: s.Offering, Address: s.Address}
		}))
}

func (s *Service) notifyCreated(ctx context.Context, tx store.Tx, customers []Customer, accounts []Account, subscriptions []Subscription) error {
	return s.Changes.Notify(ctx, tx, func() []observe.Change { return Created(customers, accounts, subscriptions) })
}

func (s *Service) notifyCustomer(ctx context.Context, tx store.Tx, before, after Customer) error {
	return s.Changes.Notify(ctx, tx, func() []observe.Change {
		return []observe.Change{{Kind: observe.CustomerChanged, At: s.Now().UnixMicro(), Customer: after.ID,
			Name: after.Name, Segment: after.Segment, Renamed: before.Name != after.Name}}
	})
}

// announceChange sends a changed subscription to its home region and notifies the observers.
func (s *Service) announceChange(ctx context.Context, tx store.Tx, kind observe.Kind, sub Subscription) error {
	if err := s.announce(ctx, tx, sub); err != nil {
		return err
	}
	return s.Changes.Notify(ctx, tx, func() []observe.Change {
		return []observe.Change{{Kind: kind, At: s.Now().UnixMicro(), Account: sub.Account, Subscription: sub.ID, Region: sub.Home, Address: sub.Address}}
	})
}
