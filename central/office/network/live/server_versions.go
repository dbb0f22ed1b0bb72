package live

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// ServerVersions lists the versions that the centre's servers have last reported. A server stays listed for a day
// after it stops, or until another starts at its address.
func ServerVersions(ctx context.Context, tx store.Tx) ([]string, error) {
	return db.Values[string](ctx, tx, "read the servers' versions", `SELECT coalesce(report -> 'nodes' -> 0 ->> 'version', '')
		FROM fleet_reports WHERE name > '' AND kind = $1`, kindServer)
}
