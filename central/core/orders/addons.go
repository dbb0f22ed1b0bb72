package orders

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// endedWithPlan is the reason of an add-on's termination.
const endedWithPlan = "the plan that it requires has ended"

// recordAddOns stores a termination for each add-on that a region has ended with an executed order, so that the centre
// treats it like any other. It returns those orders, still open, and their results.
func (s *Service) recordAddOns(
	ctx context.Context, tx store.Tx, executed []*Order, answers []Answer,
) (ended []Order, results []Answer, _ error) {
	for _, a := range answers {
		ids := addon.EndedIn(a.Detail)
		if len(ids) == 0 {
			continue
		}
		base := executed[slices.IndexFunc(executed, func(o *Order) bool { return o.ID == a.Order })]
		subs, err := s.Accounts(tx).Subscriptions(ctx, ids)
		if err != nil {
			return nil, nil, fmt.Errorf("read the add-ons that ended with order %s: %w", a.Order, err)
		}
		for i := range subs {
			sub := &subs[i]
			known := slices.ContainsFunc(ended, func(o Order) bool { return o.Subscription == sub.ID })
			if known || sub.Terminated || sub.Account != base.Account {
				continue
			}
			o := Order{Account: sub.Account, Region: base.Region, Status: Open, Cause: base.Cause, Order: feed.Order{ID: s.NewID(),
				Subscription: sub.ID, Action: feed.ActionTerminate, Reason: endedWithPlan, PlacedAt: a.At - 1, Epoch: base.Epoch}}
			if err := s.Stores(tx).Insert(ctx, o); err != nil {
				return nil, nil, fmt.Errorf("store the end of add-on %s: %w", sub.ID, err)
			}
			ended = append(ended, o)
			results = append(results, Answer{Order: o.ID, Status: Executed, Detail: Executed, At: a.At})
		}
	}
	if len(ended) == 0 {
		return nil, nil, nil
	}
	return ended, results, s.Changes.Notify(ctx, tx, func() []observe.Change { return observe.Each(ended, (*Order).Placed) })
}

// endOrphans orders the end of the add-ons that have lost their plan as subscriptions changed from before to after.
// Their region has not ended them if it is below feature level 8, or had not received them yet.
func (s *Service) endOrphans(ctx context.Context, tx store.Tx, executed []*Order, before, after []accounts.Subscription) error {
	was, changed := map[string]*accounts.Subscription{}, map[string][]accounts.Subscription{}
	for i := range before {
		if sub := &before[i]; sub.Terminated != after[i].Terminated || sub.Offering != after[i].Offering {
			was[sub.ID], changed[sub.Account] = sub, nil
		}
	}
	if len(changed) == 0 {
		return nil
	}
	ids := slices.Sorted(maps.Keys(changed))
	subs, err := s.Accounts(tx).SubscriptionsOfAll(ctx, ids)
	if err != nil {
		return fmt.Errorf("list the subscriptions of %d accounts: %w", len(ids), err)
	}
	for i := range subs {
		changed[subs[i].Account] = append(changed[subs[i].Account], subs[i])
	}
	causes := map[string]Cause{}
	for _, o := range executed {
		if o.Action == feed.ActionChange || o.Action == feed.ActionTerminate {
			causes[o.Account] = o.Cause
		}
	}
	offerings := map[string]*tariff.Offering{}
	for _, account := range ids {
		if len(changed[account]) < 2 {
			continue
		}
		had, err := s.services(ctx, tx, changed[account], was, offerings)
		if err != nil {
			return err
		}
		has, err := s.services(ctx, tx, changed[account], nil, offerings)
		if err != nil {
			return err
		}
		for _, d := range addon.Ending(had, has) {
			if err := s.endOrphan(ctx, tx, d.ID, causes[account]); err != nil {
				return err
			}
		}
	}
	return nil
}

// services lists the subscriptions that are not terminated, or were not as was has them. It fills the cache offerings.
func (s *Service) services(ctx context.Context, tx store.Tx, subs []accounts.Subscription,
	was map[string]*accounts.Subscription,
	offerings map[string]*tariff.Offering) (list []addon.Service, _ error) {
	for i := range subs {
		sub := &subs[i]
		if old := was[sub.ID]; old != nil {
			sub = old
		}
		if sub.Terminated {
			continue
		}
		if offerings[sub.Offering] == nil {
			o, err := s.Catalog.Latest(ctx, tx, "offering", sub.Offering)
			if err != nil && len(fault.List(err)) == 0 { // an offering that a restore has lost must not stop the ledger
				return nil, err
			}
			if o.ID = sub.Offering; o.ValidFrom > s.Now().Unix() {
				o.DropRequirements()
			}
			offerings[sub.Offering] = &o
		}
		list = append(list, addon.Service{ID: sub.ID, Offering: offerings[sub.Offering]})
	}
	return list, nil
}

func (s *Service) endOrphan(ctx context.Context, tx store.Tx, subscription string, why Cause) error {
	open, err := s.Stores(tx).OpenOf(ctx, []string{subscription})
	if err != nil {
		return fmt.Errorf("list the open orders of add-on %s: %w", subscription, err)
	}
	if slices.ContainsFunc(open, func(o Order) bool { return o.Action == feed.ActionTerminate && o.NotBefore == 0 }) {
		return nil
	}
	_, err = s.place(ctx, tx, feed.Order{Subscription: subscription, Action: feed.ActionTerminate,
		Reason: endedWithPlan}, Terms{Cause: why})
	return err
}
