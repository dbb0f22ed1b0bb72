package central

import (
	"context"
	"errors"
	"sync/atomic"

	"meridian/central/base/store"
	"meridian/central/office/network/live"
	"meridian/replication/identity"
	"meridian/replication/link"
)

// revocationList reads the revoked certificates for the link.
type revocationList struct {
	db      store.Runner
	changes atomic.Uint64
}

// Changes implements link.RevocationCounter.
func (l *revocationList) Changes() uint64 { return l.changes.Load() }

// Revocations implements link.RevocationList.
func (l *revocationList) Revocations(ctx context.Context, region string) (identity.Revocations, error) {
	revoked, err := store.Read(ctx, l.db, "link.revocations", func(ctx context.Context, tx store.Tx) (identity.Revocations, error) {
		return live.Revocations(ctx, tx, region)
	})
	if errors.Is(err, store.ErrUnavailable) {
		err = &link.Unavailable{Reason: "database_" + string(store.CauseOf(err)), Err: err}
	}
	return revoked, err
}
