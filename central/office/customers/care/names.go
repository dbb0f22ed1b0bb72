package care

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings/naming"
	"meridian/internal/pure/tariff"
)

// names looks up, in a few queries, what the rows of a statement or history refer to by id.
type names struct {
	subscriptionIDs, offeringIDs, paymentIDs, orderIDs []string

	logins, plans map[string]string
	offerings     map[string]*tariff.Offering
	payments      map[string]paymentDetails
	orders        map[string]orders.Order
}

type paymentDetails struct{ ID, Method, Reference string }

func (n *names) want(subscription, offering string) {
	n.subscriptionIDs, n.offeringIDs = append(n.subscriptionIDs, subscription), append(n.offeringIDs, offering)
}

func distinct(ids []string) []string {
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(ids))), func(id string) bool { return id == "" })
}

func (s *service) readNames(ctx context.Context, tx store.Tx, n *names) error {
	n.logins, n.plans, n.payments, n.orders = map[string]string{}, map[string]string{}, map[string]paymentDetails{}, map[string]orders.Order{}
	subs, err := s.DB.Accounts(tx).Subscriptions(ctx, distinct(n.subscriptionIDs))
	if err != nil {
		return fmt.Errorf("read subscriptions: %w", err)
	}
	for i := range subs {
		n.logins[subs[i].ID] = subs[i].Login
	}
	versions, err := s.DB.Catalog(tx).Latest(ctx, distinct(n.offeringIDs))
	if err != nil {
		return fmt.Errorf("read offerings: %w", err)
	}
	n.offerings = map[string]*tariff.Offering{}
	for i := range versions {
		o := &versions[i].Offering
		n.offerings[o.ID], n.plans[o.ID] = o, naming.Of(ctx, o.Name, o.Names)
	}
	placed, err := s.DB.Orders(tx).Get(ctx, distinct(n.orderIDs))
	if err != nil {
		return fmt.Errorf("read orders: %w", err)
	}
	for i := range placed {
		n.orders[placed[i].ID] = placed[i]
	}
	paid, err := db.Rows[paymentDetails](ctx, tx, "read payments", `SELECT id, method, reference
		FROM published.payments WHERE id = ANY($1::TEXT[])`, n.paymentIDs)
	for _, p := range paid {
		n.payments[p.ID] = p
	}
	return err
}
