package orders

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/feed"
	feedrow "meridian/internal/pure/feed"
)

// Carry gives the open orders of subscriptions to their home's next epoch, and returns
// the rows that tell it. The ended epoch may have carried some out, in entries that the
// centre does not have: those do not count any more, for the next epoch begins with a
// service and money from before them. So each order is carried out once.
func (s *Service) Carry(ctx context.Context, tx store.Tx, region string, epoch uint64, subscriptions []string) ([]feed.Change, error) {
	open, err := s.Stores(tx).OpenOf(ctx, subscriptions)
	if err != nil {
		return nil, fmt.Errorf("list the open orders of %d subscriptions: %w", len(subscriptions), err)
	}
	return s.carry(ctx, tx, slices.DeleteFunc(open, func(o Order) bool { return o.Region != region || max(o.Epoch, 1) >= epoch }), region, epoch)
}

// Follow gives the open orders of subscriptions that were released to their next home, and
// returns the rows that tell it. The home before has written that it does not own them any more,
// so it has carried out none of the orders, has forgotten those that waited, and refuses those
// that reach it: it is told them again if it is the next home itself. What it was still to be told
// is taken back, or a later order would come before those.
func (s *Service) Follow(ctx context.Context, tx store.Tx, subscriptions []string, home string, epoch uint64) ([]feed.Change, error) {
	open, err := s.Stores(tx).OpenOf(ctx, subscriptions)
	if err != nil {
		return nil, fmt.Errorf("list the open orders of %d subscriptions: %w", len(subscriptions), err)
	}
	if len(open) == 0 {
		return nil, nil
	}
	told := make([]feed.Order, len(open))
	for i, o := range open {
		told[i] = feed.Order{Region: o.Region, ID: o.ID}
	}
	if err := s.Feed.Withdraw(ctx, tx, told); err != nil {
		return nil, err
	}
	return s.carry(ctx, tx, open, home, epoch)
}

// Barred tells since when subscriptions are barred that an order has barred: region time, Unix
// microseconds.
func (s *Service) Barred(ctx context.Context, tx store.Tx, subscriptions []string) (map[string]int64, error) {
	list, err := s.Stores(tx).BarsOf(ctx, subscriptions)
	if err != nil {
		return nil, fmt.Errorf("list what barred %d subscriptions: %w", len(subscriptions), err)
	}
	since := map[string]int64{}
	for _, o := range list {
		if o.Action == feedrow.ActionUnbar {
			delete(since, o.Subscription)
		} else if since[o.Subscription] == 0 {
			since[o.Subscription] = o.DoneAt
		}
	}
	return since, nil
}

func (s *Service) carry(ctx context.Context, tx store.Tx, open []Order, region string, epoch uint64) ([]feed.Change, error) {
	var carried []Order
	var rows []feed.Change
	for _, o := range open {
		o.Region, o.Epoch = region, epoch
		row, err := change(&o, s.instant())
		if err != nil {
			return nil, err
		}
		carried, rows = append(carried, o), append(rows, row)
	}
	if len(carried) == 0 {
		return nil, nil
	}
	if err := s.Stores(tx).Carry(ctx, carried); err != nil {
		return nil, fmt.Errorf("give %d orders to epoch %d of region %s: %w", len(carried), epoch, region, err)
	}
	return rows, nil
}
