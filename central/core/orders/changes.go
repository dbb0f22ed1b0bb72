package orders

import (
	"context"
	"fmt"

	"meridian/central/base/observe"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/internal/pure/feed"
)

// Placed is the change that placing the order is.
func (o *Order) Placed() observe.Change {
	to := o.To
	if o.Action == feed.ActionChange { // its To is a promotion
		to = ""
	}
	return observe.Change{Kind: observe.OrderPlaced, At: o.PlacedAt, Account: o.Account, Subscription: o.Subscription, Region: o.Region,
		Order: o.ID, Action: string(o.Action), Offering: o.Offering, To: to, Amount: o.Amount}
}

// Resolved is the change that the region's result of the order is.
func (o *Order) Resolved(a *Answer) observe.Change {
	c := o.Placed()
	c.Kind, c.At, c.Detail = observe.OrderExecuted, max(a.At, o.PlacedAt+1), a.Detail // region time may lag the centre's
	if a.Status == Refused {
		c.Kind = observe.OrderRefused
	}
	return c
}

// notifyPlaced notifies the observers of a new order. They get those of a batch together.
func (s *Service) notifyPlaced(ctx context.Context, tx store.Tx, o Order) error {
	return readahead.Write(ctx, tx, "placed orders", []Order{o}, func(all []Order) error {
		changes := observe.Each(all, (*Order).Placed)
		if len(all) == 1 && all[0].Action == feed.ActionChange { // its rules have read the account; the event log need not
			found, err := s.Accounts(tx).Accounts(ctx, []string{all[0].Account})
			if err != nil {
				return fmt.Errorf("read account %s: %w", all[0].Account, err)
			}
			for i := range found {
				changes[0].Customer = found[i].Customer
			}
		}
		return s.Changes.Notify(ctx, tx, func() []observe.Change { return changes })
	})
}

// notifyResolved notifies the observers of the results of orders.
func (s *Service) notifyResolved(ctx context.Context, tx store.Tx, orders []Order, results []Answer) error {
	return s.Changes.Notify(ctx, tx, func() []observe.Change {
		byID := make(map[string]*Order, len(orders))
		for i := range orders {
			byID[orders[i].ID] = &orders[i]
		}
		return observe.Each(results, func(a *Answer) observe.Change { return byID[a.Order].Resolved(a) })
	})
}
