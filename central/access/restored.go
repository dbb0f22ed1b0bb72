package access

import (
	"context"
	"fmt"

	"meridian/central/store"
	feedrow "meridian/internal/feed"
)

// EndTokenTx ends a user's API token because a region holds a change of that user which the centre lost in a restore.
// With disable it disables the user as well. The user's version moves past the region's. Unlike ChangeUserTx it does
// not spare the last admin, since the token may be in the wrong hands. It returns store.ErrNotFound for an unknown id.
func (s *Service) EndTokenTx(ctx context.Context, tx store.Tx, id string, disable bool, pastVersion uint64) (Operator, error) {
	before, err := s.find(ctx, tx, id, "")
	if err != nil {
		return before, err
	}
	after := before
	after.Version = max(before.Version, pastVersion) + 1
	if after.Revoked = before.Revoked || disable; !after.Revoked {
		after.TokenHash = [32]byte{}
	}
	if err := s.stores(tx).SaveOperator(ctx, after); err != nil {
		return after, fmt.Errorf("store staff user %s: %w", after.Login, err)
	}
	row := before.row()
	row.Revoked = true
	if err := s.feed.Broadcast(ctx, tx, feedrow.KindOperator, id, after.Version, row); err != nil {
		return after, err
	}
	if err := s.notify(ctx, tx, []Operator{after}, ""); err != nil {
		return after, err
	}
	return after, s.Record(ctx, tx, Audit{Operator: "recovery", From: "local", Action: "end-token", Object: "operator/" + id,
		Before: fmt.Appendf(nil, `{"revoked":%t}`, before.Revoked), After: fmt.Appendf(nil, `{"revoked":%t}`, after.Revoked)})
}
