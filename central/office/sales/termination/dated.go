package termination

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
)

// OnTime is how long an order may take to reach its region. A later one counts from its date.
const OnTime = 5 * time.Minute

// countFromRequest makes a termination that has reached its region late an end in the past, if the delay has cost anything.
func (s *Service) countFromRequest(ctx context.Context, tx store.Tx, t *Termination, services []EndedService) error {
	for i := range services {
		x := &services[i]
		if t.AsOf != nil || time.UnixMicro(x.DoneAt).Sub(t.RequestedAt) < OnTime {
			continue
		}
		charged, err := s.billing.ChargedAfter(ctx, tx, x.Subscription, t.RequestedAt)
		if err != nil {
			return err
		}
		if charged {
			t.AsOf = new(t.RequestedAt)
		}
	}
	return nil
}

// Adopt begins the termination of a service that an offline region has already ended, with its add-ons.
func (s *Service) Adopt(ctx context.Context, tx store.Tx, in Request, end *orders.Order) (Termination, error) {
	ids := append(addon.EndedIn(end.Detail), end.Subscription)
	ending, err := beingEnded(ctx, tx, ids)
	if err != nil || slices.Contains(ending, end.Subscription) {
		return Termination{}, err
	}
	in.Subscriptions = slices.DeleteFunc(ids, func(id string) bool { return slices.Contains(ending, id) })
	subs, err := s.env.DB.Accounts(tx).Subscriptions(ctx, in.Subscriptions)
	if err != nil {
		return Termination{}, fmt.Errorf("read the services that order %s has ended: %w", end.ID, err)
	}
	t, err := s.insert(ctx, tx, &in, &subs[0])
	if err != nil {
		return t, err
	}
	for i := range subs {
		if err := s.addEnded(ctx, tx, &t, &subs[i]); err != nil {
			return t, err
		}
	}
	return t, s.env.Events.Emit(ctx, tx, t.event(Started))
}

// addEnded adds a service to a termination, with the command that has ended it.
func (s *Service) addEnded(ctx context.Context, tx store.Tx, t *Termination, sub *accounts.Subscription) error {
	executed, err := s.env.DB.Orders(tx).ChangesOf(ctx, []string{sub.ID})
	if err != nil {
		return fmt.Errorf("read the orders of service %s: %w", sub.ID, err)
	}
	i := slices.IndexFunc(executed, func(o orders.Order) bool { return o.Action == feed.ActionTerminate })
	if i < 0 {
		return nil
	}
	return addService(ctx, tx, t, sub, executed[i].ID)
}

// Forgive drops the exit fees of services that have ended against their customer's will.
func Forgive(ctx context.Context, tx store.Tx, subscriptions []string) error {
	for _, id := range subscriptions {
		if err := dropFees(ctx, tx, id); err != nil {
			return err
		}
	}
	return nil
}
