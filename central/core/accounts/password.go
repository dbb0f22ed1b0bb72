package accounts

import (
	"context"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/feed"
	feedrow "meridian/internal/pure/feed"
)

// NewPassword asks for another password of a subscription. It is in clear text here
// and nowhere else.
type NewPassword struct {
	Subscription, Password string
	PasswordType           string // as in NewSubscription
}

// SetPassword is SetPasswordTx in a transaction of its own; it returns what is in
// force now.
func (s *Service) SetPassword(ctx context.Context, in NewPassword) (Subscription, error) {
	return store.Run(ctx, s.Runner, "accounts.set_password", func(ctx context.Context, tx store.Tx) (Subscription, error) {
		_, after, err := s.SetPasswordTx(ctx, tx, in)
		return after, err
	})
}

// SetPasswordTx seals a new password and its NT hash for the subscription's home and
// feeds it there. It is in force when the region has applied the row; sessions go on.
func (s *Service) SetPasswordTx(ctx context.Context, tx store.Tx, in NewPassword) (before, after Subscription, err error) {
	var c fault.Collector
	s.rules.checkID(&c, "subscription", in.Subscription)
	checkCredential(&c, "password", in.PasswordType, in.Password)
	if err := c.Err(); err != nil {
		return before, after, err
	}
	if before, err = s.changeable(ctx, tx, in.Subscription); err != nil {
		return before, after, err
	}
	after = before
	after.Version++
	if after.Password, after.NTHash, err = s.sealCredential(after.Home, after.ID, in.PasswordType, in.Password); err != nil {
		return before, after, err
	}
	if err := s.Stores(tx).SavePassword(ctx, after); err != nil {
		return before, after, fmt.Errorf("store the password of subscription %s: %w", after.ID, err)
	}
	return before, after, s.announceChange(ctx, tx, observe.PasswordReset, after)
}

// FeedRow is what a subscription's home is told of it.
func FeedRow(s Subscription) feedrow.Subscription {
	var entered int64
	if s.FirstDay != 0 {
		entered = s.CreatedAt / 1_000_000
	}
	return feedrow.Subscription{
		ID: s.ID, Account: s.Account, Login: s.Login, Password: s.Password, NTHash: s.NTHash, Offering: s.Offering, Terminated: s.Terminated, Moving: s.MovingTo, Gone: s.ClosedAt != 0,
		OverdueSince: s.OverdueSince, Address: s.Address, Since: s.Since, Birthday: s.Birthday, SpeedCap: s.SpeedCap,
		CutOver: s.CutOver, PaidUntil: s.PaidUntil, Barred: s.Barred && s.CutOver != 0, Promotion: s.Promotion,
		FirstDay: s.FirstDay, Entered: entered}
}

// Row is the subscription's row in its home's feed.
func Row(s Subscription) (feed.Change, error) {
	row := FeedRow(s)
	return feed.NewChange(s.Home, feedrow.KindSubscription, s.ID, s.Version, &row)
}

// announce puts the subscription's row into its home's feed.
func (s *Service) announce(ctx context.Context, tx store.Tx, sub Subscription) error {
	row, err := Row(sub)
	if err != nil {
		return err
	}
	return s.Feed.Append(ctx, tx, row)
}

// changeable is a subscription whose row may change: it has not ended and does not move.
func (s *Service) changeable(ctx context.Context, tx store.Tx, id string) (Subscription, error) {
	sub, err := s.Subscription(ctx, tx, "subscription", id)
	switch {
	case err != nil:
		return sub, err
	case sub.Terminated:
		return sub, fault.New(fault.Conflict, "subscription", sub.ID, "the subscription has ended", "create a new subscription")
	case sub.MovingTo != "":
		return sub, fault.New(fault.Conflict, "subscription", sub.ID, "the subscription is moving to region "+sub.MovingTo, "try again when the move has finished")
	}
	return sub, nil
}
