package corerows

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// DeleteUnusedOfferings deletes those of the offerings that no subscription has, and that no order and no other
// offering names. It returns an id for each deleted version. Regions keep their copies, so the ids must not be used again.
func DeleteUnusedOfferings(ctx context.Context, tx store.Tx, ids []string) ([]string, error) {
	return db.Values[string](ctx, tx, "delete unused offerings", `DELETE FROM offerings AS o WHERE o.id = ANY($1::TEXT[])
		AND NOT EXISTS (SELECT 1 FROM subscriptions WHERE offering = o.id AND NOT terminated)
		AND NOT EXISTS (SELECT 1 FROM subscriptions WHERE offering = o.id AND terminated)
		AND NOT EXISTS (SELECT 1 FROM offerings AS n WHERE n.id <> o.id AND strpos(n.body, '"' || o.id || '"') > 0)
		AND o.id NOT IN (SELECT DISTINCT coalesce(body::JSONB ->> 'offering', '') FROM orders WHERE action = 'change_offering')
		RETURNING o.id`, ids)
}
