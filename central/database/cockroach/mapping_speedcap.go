package cockroach

import (
	"context"

	"meridian/central/core/accounts"
)

// SaveSpeedCap implements accounts.SpeedCapStore.
func (t accountStore) SaveSpeedCap(ctx context.Context, s accounts.Subscription) error {
	_, err := t.exec(ctx, "save a speed cap", `UPDATE subscriptions SET speed_cap = $2, version = $3 WHERE id = $1`, s.ID, s.SpeedCap, int64(s.Version))
	return err
}
