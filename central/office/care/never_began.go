package care

import (
	"context"

	"meridian/central/accounts"
	"meridian/central/fault"
	"meridian/central/observe"
	"meridian/central/office/internal/regionlevel"
	"meridian/central/store"
	"meridian/internal/feed"
)

// guardChanges applies checkBegun to the plan changes of every route.
func (s *service) guardChanges(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	for i := range changes {
		c := &changes[i]
		if c.Kind != observe.OrderPlaced || c.Action != string(feed.ActionChange) {
			continue
		}
		sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", c.Subscription)
		if err != nil {
			return err
		}
		if err := s.checkBegun(ctx, tx, &sub); err != nil {
			return err
		}
	}
	return nil
}

// checkBegun refuses to change the plan of a service that has been barred since its import, in a region below feature
// level 9. That region would begin the contract, and charge all the barred days when the bar is lifted.
func (s *service) checkBegun(ctx context.Context, tx store.Tx, sub *accounts.Subscription) error {
	if !sub.Barred || sub.CutOver == 0 {
		return nil
	}
	bars, err := s.DB.Orders(tx).BarsOf(ctx, []string{sub.ID})
	if err != nil {
		return err
	}
	if len(bars) > 0 { // an order has barred it, so it had begun
		return nil
	}
	upgraded, err := regionlevel.Reached(ctx, tx, s.Env, sub.Home, regionlevel.Stopped)
	if err != nil {
		return err
	}
	if upgraded {
		return nil
	}
	return fault.New(fault.Conflict, "subscription", sub.ID, "the region's version would charge the barred days after this change",
		"lift the bar first, or upgrade the region")
}
