package mass

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/web"
)

// charge skips an account whose services have all ended or lapsed, unless the terms accept warnings. It also runs on
// the charge's day, so it skips a customer who has left since the preview.
func (w *worker) charge(ctx context.Context, tx store.Tx, r *row) error {
	served, err := db.Value[bool](ctx, tx, "find a running service", `SELECT EXISTS (
		SELECT 1 FROM published.subscriptions AS s WHERE s.account = $1 AND NOT s.terminated
			AND NOT EXISTS (SELECT 1 FROM published.unpaid_spells AS u
				WHERE u.account = $1 AND u.subscription = s.id AND u.left_at IS NOT NULL AND u.ended IS NULL))`, r.Account)
	if err != nil {
		return err
	}
	if !served && !w.Terms.Force {
		return refuse(web.Mark("the customer has left, or has never had a service"))
	}
	return w.adjust(ctx, tx, r)
}
