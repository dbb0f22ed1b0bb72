package changes

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/sales/changes/moves"
	"meridian/internal/pure/feed"
)

// sendAddOnsFirst lets a move follow the orders of the add-ons that still require its old plan. Otherwise the region
// would end those add-ons. The region may refuse an add-on's plan change, so the move is postponed until it has answered.
func (s *service) sendAddOnsFirst(ctx context.Context, tx store.Tx, o *record, due time.Time) (waits bool, _ error) {
	account, err := addons.Read(ctx, tx, s.Env, o.Account)
	if err != nil {
		return false, err
	}
	target, err := bundles.InForce(ctx, tx, s.Env, o.Offering)
	if err != nil {
		return false, err
	}
	if due.Before(s.Now()) {
		due = s.Now()
	}
	ending := account.Ending(target, o.Subscription)
	for i := range ending {
		id := ending[i].ID
		if id == o.Subscription || !account.Offering(id).Needs(account.Offering(o.Subscription)) {
			continue // it depends on another add-on
		}
		if err := s.sendDueOf(ctx, tx, id, due); err != nil {
			return false, err
		}
		open, err := s.DB.Orders(tx).OpenOf(ctx, []string{id})
		if err != nil {
			return false, err
		}
		first := slices.IndexFunc(open, func(x orders.Order) bool {
			return x.Action == feed.ActionChange || x.Action == feed.ActionTerminate
		})
		if first < 0 {
			return false, conflict(moves.AddOnsEnd, "preview the change again")
		}
		switch at := open[first].NotBefore; {
		case open[first].Action == feed.ActionChange:
			s.awaitAnswer(o, time.Unix(at, 0))
			waits = true
		case at != 0:
			o.notBefore = max(o.notBefore, at+1)
		}
	}
	return waits, nil
}

// awaitAnswer schedules a move for the time when its region should have answered an order.
func (s *service) awaitAnswer(o *record, at time.Time) {
	if at.Before(s.Now()) {
		at = s.Now()
	}
	if s.Sandbox == nil { // a sandbox's clock stands still until the region has answered
		at = at.Add(time.Minute)
	}
	o.ScheduledAt, o.move.Waits = new(at.UTC().Truncate(time.Second)), true
}

// sendDueOf sends the orders of a service that are scheduled up to an instant.
func (s *service) sendDueOf(ctx context.Context, tx store.Tx, subscription string, due time.Time) error {
	ids, err := db.Values[string](ctx, tx, "find the due orders of a service", `SELECT o.id
		FROM sales_holds AS h JOIN sales_orders AS o ON o.id = h.sales_order
		WHERE h.kind IN ('subscription', 'imposed') AND h.value = $1 AND o.scheduled_at <= $2`, subscription, due)
	if err != nil {
		return err
	}
	for _, id := range ids {
		o, err := s.load(ctx, tx, access.Principal{}, id)
		if err != nil {
			return err
		}
		if err := s.sendDue(ctx, tx, o); err != nil {
			return err
		}
		if err := s.save(ctx, tx, o); err != nil {
			return err
		}
	}
	return nil
}
