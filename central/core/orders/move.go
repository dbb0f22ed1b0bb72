package orders

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	centralfeed "meridian/central/core/feed"
	"meridian/internal/pure/feed"
)

// checkMove tells why a subscription may not move. An account's money has one home, so all
// that it has moves together.
func (s *Service) checkMove(ctx context.Context, tx store.Tx, to string, sub *accounts.Subscription) error {
	if sub.MovingTo != "" {
		return fault.New(fault.Conflict, "subscription", sub.ID, "the subscription is moving to region "+sub.MovingTo+" already", "try again when the move has finished")
	}
	if err := s.Serves(ctx, tx, "to", to); err != nil {
		return err
	}
	all, err := accounts.Served(ctx, s.Accounts(tx), sub.Account)
	if err != nil {
		return err
	}
	if len(all) > feed.MaxMoved {
		return fault.New(fault.Conflict, "subscription", sub.ID, fmt.Sprintf("the account has %d subscriptions, and at most %d can move together", len(all), feed.MaxMoved),
			"leave this account where it is, and use a new account in the other region")
	}
	if s.CheckAliases != nil {
		logins := make([]accounts.RegionLogin, len(all))
		for i := range all {
			logins[i] = accounts.RegionLogin{Region: to, Login: all[i].Login}
		}
		if err := s.CheckAliases(ctx, tx, "to", logins...); err != nil {
			return err
		}
	}
	return accounts.Sealable(all, to, s.Reseal) // as is done when the home has released them
}

// expected is the row by which a subscription's next home knows that its login is about to come. It is marked as gone,
// because that region must not serve it yet.
func expected(sub *accounts.Subscription) (centralfeed.Change, error) {
	row := feed.Subscription{ID: sub.ID, Account: sub.Account, Login: sub.Login, Offering: sub.Offering, Moving: sub.MovingTo, Gone: true}
	return centralfeed.NewChange(sub.MovingTo, feed.KindSubscription, sub.ID, sub.Version, &row)
}

// repay has the account owe the centre what its home has lent it.
func (s *Service) repay(ctx context.Context, tx store.Tx, o *Order) error {
	subs, err := accounts.Served(ctx, s.Accounts(tx), o.Account)
	if err != nil {
		return err
	}
	ids := make([]string, len(subs))
	for i := range subs {
		ids[i] = subs[i].ID
	}
	open, err := s.Stores(tx).OpenOf(ctx, ids)
	if err != nil {
		return fmt.Errorf("list the open orders of account %s: %w", o.Account, err)
	}
	var before []string
	for i := range open {
		if x := &open[i]; x.Action == feed.ActionMove && x.ID != o.ID && x.Region == o.Region {
			before = append(before, x.ID)
		}
	}
	return s.Repay(ctx, tx, o, before)
}

// going are the subscriptions that executed orders change, by id: of a move all that the
// account has and that has not ended.
func (s *Service) going(ctx context.Context, tx store.Tx, executed []*Order) ([]accounts.Subscription, error) {
	var ids []string
	for _, o := range executed {
		if changes(o.Action) {
			ids = append(ids, o.Subscription)
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}
	slices.Sort(ids)
	subs, err := s.Accounts(tx).Subscriptions(ctx, slices.Compact(ids))
	if err != nil {
		return nil, fmt.Errorf("read %d subscriptions: %w", len(ids), err)
	}
	for _, o := range executed {
		if o.Action == feed.ActionMove {
			with, err := accounts.Served(ctx, s.Accounts(tx), o.Account)
			if err != nil {
				return nil, err
			}
			subs = append(subs, with...)
		}
	}
	slices.SortFunc(subs, func(a, b accounts.Subscription) int { return strings.Compare(a.ID, b.ID) })
	return slices.CompactFunc(subs, func(a, b accounts.Subscription) bool { return a.ID == b.ID }), nil
}

// changed tells whether an order changes a subscription.
func (o *Order) changed(sub *accounts.Subscription) bool {
	return sub.ID == o.Subscription || o.Action == feed.ActionMove && sub.Account == o.Account && !sub.Terminated
}

// giveUp leases nothing more of an account to the home that it leaves:
// what comes back waits for the next home. What the home has it returns when the last
// session has ended, not before.
func (s *Service) giveUp(ctx context.Context, tx store.Tx, o *Order) error {
	list, err := s.Buckets(tx).OfAccount(ctx, o.Account)
	if err != nil {
		return fmt.Errorf("list the buckets of account %s: %w", o.Account, err)
	}
	ids := make([]string, len(list))
	for i := range list {
		ids[i] = list[i].ID
	}
	states, err := s.Buckets(tx).Load(ctx, ids)
	if err != nil {
		return fmt.Errorf("read the buckets of account %s: %w", o.Account, err)
	}
	var leases []buckets.Lease
	for i := range states {
		if l := states[i].Lease(o.Region, max(o.Epoch, 1)); l != nil && !l.Ended {
			l.GiveUp()
			leases = append(leases, *l)
		}
	}
	if err := s.Buckets(tx).SaveLeases(ctx, leases); err != nil {
		return fmt.Errorf("give %d leases up: %w", len(leases), err)
	}
	return nil
}
