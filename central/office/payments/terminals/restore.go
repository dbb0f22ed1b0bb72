package terminals

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/revocation"
)

const revokedAgent revocation.Kind = "payment-agent"

// agentAccess says who may report payments in an agent's name. It outlives a restore.
type agentAccess struct {
	Settings string `json:"Settings"`
	Secret   []byte `json:"Secret"`
}

func restoreAgent(ctx context.Context, tx store.Tx, id string, a agentAccess) error {
	if _, err := loadAgent(ctx, tx, id); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "change an agent again",
		`UPDATE payment_agents SET settings = $2::TEXT::JSONB, secret = $3
		WHERE id = $1`, id, a.Settings, a.Secret)
	return err
}
