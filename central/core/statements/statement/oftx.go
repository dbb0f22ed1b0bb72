package statement

import (
	"context"

	"meridian/central/base/store"
)

// OfTx is Of within the caller's transaction, over [from, to) in Unix microseconds. Both bounds are required.
func (s *Service) OfTx(ctx context.Context, tx store.Tx, account string, from, to int64) (*Statement, error) {
	return s.read(ctx, tx, account, from, to)
}
