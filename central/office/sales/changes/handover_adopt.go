package changes

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/network/loginrules"
)

// AdoptHandovers is the upgrade step that tells the regions of the handovers of 0.5.0, which did not. It knows them by the
// login that endHolding gives the old holder's subscription: the new holder's, a tilde, and the end of the order's id.
func (f *Flows) AdoptHandovers(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	const batch = 200
	type order struct {
		ID, Subscription string
		CreatedAt        time.Time
		HandedOver       bool
	}
	page, err := db.Rows[order](ctx, tx, "look for handovers", `SELECT o.id, o.subscription, o.created_at,
			o.process = $3 AND earlier.id IS NOT NULL AS handed_over
		FROM (SELECT id, process, subscription, created_at FROM sales_orders WHERE id > $1 ORDER BY id LIMIT $2) AS o
		LEFT JOIN published.subscriptions AS s ON s.id = o.subscription AND NOT s.terminated
		LEFT JOIN published.subscriptions AS earlier
			ON earlier.login = s.login || '~' || substr(o.id, greatest(length(o.id) - 5, 1))
		ORDER BY o.id`, p.Checkpoint, batch, string(NewConnection))
	if err != nil {
		return err
	}
	p.Finished = len(page) < batch
	for _, o := range page {
		p.Checkpoint = o.ID
		if !o.HandedOver {
			continue
		}
		at := o.CreatedAt
		if now := f.s.Wall(); at.After(now) { // in a sandbox
			at = now
		}
		if err := loginrules.HandedOver(ctx, f.s.Env, tx, o.Subscription, at); err != nil {
			return err
		}
	}
	return nil
}
