package services

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings/naming"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/feed"
)

// listed is how many orders, and how many past pauses, a service shows.
const listed = 5

// States of an order.
const (
	Waiting = "waiting"
	Done    = "done"
	Refused = "refused"
)

// ServiceOrder is a plan change, a purchase or an early renewal.
type ServiceOrder struct {
	ID           string    `json:"id"`
	Subscription string    `json:"subscription"`
	Kind         string    `enum:"plan,purchase,renewal" json:"kind"`
	Name         string    `doc:"Of the new plan, or of what is bought." json:"name"`
	State        string    `doc:"It is waiting until the region has reported its result." enum:"waiting,done,refused" json:"state"`
	Refusal      string    `enum:"no_money,not_active,offer_changed,expired,other" json:"refusal,omitempty"`
	PlacedAt     time.Time `json:"placed_at"`
	StartsAt     time.Time `doc:"If staff have ordered it for later." json:"starts_at,omitzero"`
	ExpiresAt    time.Time `doc:"The region refuses it from then on." json:"expires_at,omitzero"`
}

func orderOf(o *orders.Order, plan string) ServiceOrder {
	out := ServiceOrder{ID: o.ID, Subscription: o.Subscription, Kind: "plan", Name: plan, State: Waiting, PlacedAt: time.UnixMicro(o.PlacedAt).UTC()}
	if o.Action == feed.ActionBuy {
		out.Kind = "purchase"
		out.Name, _ = o.Purchased()
	}
	if o.Action == feed.ActionRenew {
		out.Kind = "renewal"
	}
	if o.NotBefore != 0 {
		out.StartsAt = time.Unix(o.NotBefore, 0).UTC()
	}
	if o.Expires != 0 {
		out.ExpiresAt = time.Unix(o.Expires, 0).UTC()
	}
	switch o.Status {
	case orders.Executed:
		out.State = Done
	case orders.Refused:
		out.State, out.Refusal = Refused, refusalCode(o.Detail)
	}
	return out
}

// refusalCode classifies a region's words. They are part of its ledger, so they do not change.
func refusalCode(detail string) string {
	switch strings.TrimPrefix(detail, "refused: ") {
	case "balance used up", "period not paid", "credit limit exceeded":
		return "no_money"
	case "barred", "paused", "suspended for debt", "subscription is terminated":
		return "not_active"
	case feed.PlanChanged, feed.PriceHigher, "no valid offering":
		return "offer_changed"
	case "expired":
		return "expired"
	}
	return "other"
}

// readOrders returns the plan changes and purchases among some orders, newest first.
func (s *service) readOrders(ctx context.Context, tx store.Tx, ids []string) ([]ServiceOrder, error) {
	found, err := s.DB.Orders(tx).Get(ctx, ids)
	if err != nil {
		return nil, err
	}
	shown := []feed.Action{feed.ActionChange, feed.ActionBuy, feed.ActionRenew}
	found = slices.DeleteFunc(found, func(o orders.Order) bool { return !slices.Contains(shown, o.Action) })
	slices.SortFunc(found, func(a, b orders.Order) int { return cmp.Compare(b.PlacedAt, a.PlacedAt) })
	plans, err := s.latest(ctx, tx, db.Column(found, func(o orders.Order) string { return o.Offering }))
	return db.Column(found, func(o orders.Order) ServiceOrder {
		plan := plans[o.Offering]
		out := orderOf(&o, plan.Name)
		if o.Action == feed.ActionBuy {
			out.Name = naming.Part(ctx, &plan, out.Name)
		}
		return out
	}), err
}

func (s *service) newestOrders(ctx context.Context, tx store.Tx, subscription string) ([]ServiceOrder, error) {
	ids, err := db.Values[string](ctx, tx, "list a service's orders", `
		SELECT id FROM published.orders WHERE subscription = $1 AND action IN ('change_offering', 'buy', 'renew')
		ORDER BY placed_at DESC LIMIT $2`, subscription, listed)
	if err != nil {
		return nil, err
	}
	return s.readOrders(ctx, tx, ids)
}

type orderRef struct {
	Order string `json:"-" own:"order" path:"order"`
}

func (s *service) getOrder(ctx context.Context, tx store.Tx, _ *portal.Call, in orderRef) (ServiceOrder, error) {
	found, err := s.readOrders(ctx, tx, []string{in.Order})
	if err != nil {
		return ServiceOrder{}, err
	}
	if len(found) == 0 {
		return ServiceOrder{}, fault.Missing("order", in.Order, "the order", "choose one of the service's orders")
	}
	return found[0], nil
}
