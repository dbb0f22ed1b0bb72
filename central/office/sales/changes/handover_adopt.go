package changes

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/network/loginrules"
)

// adoptHandovers tells the regions of the handovers of 0.5.0, which did not. It knows them by the login that endHolding
// gives the old holder's subscription: the new holder's, a tilde, and the end of the order's id.
func (s *service) adoptHandovers(ctx context.Context) error {
	type row struct {
		Subscription string
		CreatedAt    time.Time
	}
	found, err := store.Read(ctx, s.Reports, "sales.handovers", func(ctx context.Context, tx store.Tx) ([]row, error) {
		return db.Rows[row](ctx, tx, "list handovers", `SELECT o.subscription, o.created_at FROM sales_orders AS o
			JOIN published.subscriptions AS s ON s.id = o.subscription
			JOIN published.subscriptions AS earlier
				ON earlier.login = s.login || '~' || substr(o.id, greatest(length(o.id) - 5, 1))
			WHERE o.process = $1 AND NOT s.terminated`, string(NewConnection))
	})
	if err != nil {
		return err
	}
	for _, r := range found {
		at := r.CreatedAt
		if now := s.Wall(); at.After(now) { // in a sandbox
			at = now
		}
		err := s.DB.Do(ctx, "sales.adopt_handover", func(ctx context.Context, tx store.Tx) error {
			return loginrules.HandedOver(ctx, s.Env, tx, r.Subscription, at)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
