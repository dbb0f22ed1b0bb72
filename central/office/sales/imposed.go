package sales

import (
	"context"
	"slices"
	"time"

	"meridian/central/access"
	"meridian/central/office/care"
	"meridian/central/office/db"
	"meridian/central/orders"
	"meridian/central/store"
	"meridian/internal/feed"
)

// heldImposed takes the place of heldSubscription, so that an imposed change keeps no other order out.
const heldImposed = "imposed"

// Impose schedules a plan change that the provider has decided, for just before an instant. The customer cannot cancel
// it, but it gives way to any other plan change or termination.
func (f *Flows) Impose(ctx context.Context, tx store.Tx, subscription, offering string, at time.Time) (Change, error) {
	s := f.s
	in := ChangeRequest{Process: PlanChange, Subscription: subscription, Offering: offering, Date: Now, Channel: care.Channel}
	d, err := s.draft(ctx, tx, access.Principal{}, &in)
	if err != nil {
		return Change{}, err
	}
	o := d.record
	sub, err := s.liveService(ctx, tx, o)
	if err != nil {
		return Change{}, err
	}
	o.Replaces, o.Date, d.at = sub.Offering, "", justBefore(at).UTC()
	if err := s.sell(ctx, tx, o, OfferRequest{Offering: offering}); err != nil {
		return Change{}, err
	}
	if err := s.open(ctx, tx, o); err != nil {
		return Change{}, err
	}
	if err := s.scheduleDraft(ctx, tx, d); err != nil {
		return Change{}, err
	}
	return Change{Order: o.ID, ScheduledAt: d.at, Subscription: sub.ID, Account: o.Account}, s.save(ctx, tx, o)
}

// Imposed reports whether a service waits for an imposed change.
func (*Flows) Imposed(ctx context.Context, tx store.Tx, subscription string) (bool, error) {
	return db.Value[bool](ctx, tx, "find an imposed change",
		`SELECT EXISTS (SELECT 1 FROM sales_holds WHERE kind = $1 AND value = $2)`, heldImposed, subscription)
}

// givesWay reports whether an order is imposed, and another change of its service is done, sent or scheduled.
func (s *service) givesWay(ctx context.Context, tx store.Tx, o *record) (bool, error) {
	if o.Replaces == "" {
		return false, nil
	}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", o.Subscription)
	if err != nil || sub.Offering != o.Replaces {
		return true, err
	}
	open, err := s.DB.Orders(tx).OpenOf(ctx, []string{sub.ID})
	if err != nil || slices.ContainsFunc(open, func(c orders.Order) bool { return c.Action == feed.ActionChange }) {
		return true, err
	}
	return db.Value[bool](ctx, tx, "find a scheduled order", `SELECT EXISTS (SELECT 1 FROM sales_holds AS h
		JOIN sales_orders AS o ON o.id = h.sales_order WHERE h.kind = $1 AND h.value = $2 AND o.scheduled_at IS NOT NULL)`,
		heldSubscription, sub.ID)
}
