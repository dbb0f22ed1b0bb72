package payments

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Catalog is what bonuses need of central/core/catalog.
type Catalog interface {
	// HasTx tells whether a version of an offering has a promotion of a kind.
	HasTx(ctx context.Context, tx store.Tx, offering string, kind tariff.PromotionKind) (bool, error)
}

// Orders is what bonuses need of central/core/orders.
type Orders interface {
	PlaceTx(ctx context.Context, tx store.Tx, o feedrow.Order) (orders.Order, error)
	// FindTx reads an order; ok is false when there is none.
	FindTx(ctx context.Context, tx store.Tx, id string) (o orders.Order, ok bool, err error)
}

// bonuses asks the home to give what promotions give for payments, where an offering of
// the account has such promotions. What it is, and whether there is any, the home says by
// the order's answer: it owns what a subscription has used of a promotion, and the version
// that it holds.
func (s *Service) bonuses(ctx context.Context, tx store.Tx, list []Payment) error {
	if len(list) == 0 {
		return nil
	}
	ids := make([]string, len(list))
	for i := range list {
		ids[i] = list[i].Account
	}
	subs, err := s.subscriptions(ctx, tx, ids)
	if err != nil {
		return err
	}
	brings, err := s.promoted(ctx, tx, subs, tariff.TopUpBonus)
	if err != nil {
		return err
	}
	for i := range list {
		p := &list[i]
		if brings[p.Account] == "" {
			continue
		}
		if _, err := s.Orders.PlaceTx(ctx, tx, feedrow.Order{ID: feedrow.BonusOrder(p.ID), Subscription: brings[p.Account], Action: feedrow.ActionTopUp,
			NotBefore: p.At / 1_000_000, Payment: p.ID, Amount: p.Amount, Reason: "payment " + p.ID}); err != nil {
			return fmt.Errorf("order the bonus of payment %s: %w", p.ID, err)
		}
	}
	if err := s.cashbacks(ctx, tx, list, subs); err != nil {
		return err
	}
	return s.newcomers(ctx, tx, list, subs)
}

// subscriptions lists those of accounts, whose ids it sorts.
func (s *Service) subscriptions(ctx context.Context, tx store.Tx, ids []string) ([]accounts.Subscription, error) {
	slices.Sort(ids)
	subs, err := s.Accounts(tx).SubscriptionsOfAll(ctx, slices.Compact(ids))
	if err != nil {
		return nil, fmt.Errorf("list the subscriptions of %d accounts: %w", len(ids), err)
	}
	return subs, nil
}

// promoted finds the first subscription, by id, of each account that has an offering with
// promotions of a kind.
func (s *Service) promoted(ctx context.Context, tx store.Tx, subs []accounts.Subscription, kind tariff.PromotionKind) (map[string]string, error) {
	first := map[string]string{}
	has := map[string]bool{}
	for i := range subs {
		sub := &subs[i]
		if sub.Terminated || first[sub.Account] != "" {
			continue
		}
		brings, known := has[sub.Offering]
		if !known {
			var err error
			if brings, err = s.Catalog.HasTx(ctx, tx, sub.Offering, kind); err != nil {
				return nil, err
			}
			has[sub.Offering] = brings
		}
		if brings {
			first[sub.Account] = sub.ID
		}
	}
	return first, nil
}

// newcomers orders what the first payment of who was brought by another customer brings: to
// that one, and to himself, each once.
func (s *Service) newcomers(ctx context.Context, tx store.Tx, list []Payment, subs []accounts.Subscription) error {
	by := map[string]string{}
	for i := range subs {
		if sub := &subs[i]; sub.ReferredBy != "" && !sub.Terminated {
			by[sub.Account] = sub.ReferredBy
		}
	}
	if len(by) == 0 {
		return nil
	}
	theirs, err := s.subscriptions(ctx, tx, slices.Collect(maps.Values(by)))
	if err != nil {
		return err
	}
	referral, err := s.promoted(ctx, tx, theirs, tariff.Referral)
	if err != nil {
		return err
	}
	welcome, err := s.promoted(ctx, tx, subs, tariff.Welcome)
	if err != nil {
		return err
	}
	for i := range list {
		p := &list[i]
		if by[p.Account] == "" {
			continue
		}
		if err := s.first(ctx, tx, p, feedrow.ActionReferral, referral[by[p.Account]]); err != nil {
			return err
		}
		if err := s.first(ctx, tx, p, feedrow.ActionWelcome, welcome[p.Account]); err != nil {
			return err
		}
	}
	return nil
}

// first orders one bonus for a newcomer, unless a payment before has.
func (s *Service) first(ctx context.Context, tx store.Tx, p *Payment, a feedrow.Action, subscription string) error {
	if subscription == "" {
		return nil
	}
	of := feedrow.Newcomer(a, p.Account)
	if _, ordered, err := s.Orders.FindTx(ctx, tx, of); err != nil || ordered {
		return err
	}
	if _, err := s.Orders.PlaceTx(ctx, tx, feedrow.Order{ID: of, Subscription: subscription, Action: a, NotBefore: p.At / 1_000_000,
		Payment: of, First: p.ID, Amount: p.Amount, Reason: "first payment of account " + p.Account}); err != nil {
		return fmt.Errorf("order the bonus %s: %w", of, err)
	}
	return nil
}

// bonusBack asks the home to take back of what a payment brought what was taken back of the
// payment in all: not before it gives it, which the clock of a home may have come to later
// than the centre's.
func (s *Service) bonusBack(ctx context.Context, tx store.Tx, p *Payment, back money.Amount) error {
	for _, of := range [...]string{p.ID, feedrow.Newcomer(feedrow.ActionReferral, p.Account), feedrow.Newcomer(feedrow.ActionWelcome, p.Account)} {
		given, ok, err := s.Orders.FindTx(ctx, tx, feedrow.BonusOrder(of))
		if err != nil {
			return fmt.Errorf("read the bonus of payment %s: %w", p.ID, err)
		}
		if !ok || given.Status == orders.Refused || of != p.ID && given.First != p.ID {
			continue
		}
		if _, err := s.Orders.PlaceTx(ctx, tx, feedrow.Order{ID: given.ID + "/" + back.String(), Subscription: given.Subscription, Action: feedrow.ActionTakeBack,
			NotBefore: given.NotBefore, Payment: of, Amount: back, Reason: "payment " + p.ID + " was taken back"}); err != nil {
			return fmt.Errorf("order the bonus of payment %s back: %w", p.ID, err)
		}
	}
	return nil
}
