package nocaccess

import (
	"context"
	"slices"

	"meridian/central/store"
	"meridian/internal/setting/grant"
)

// replaceLost overrides a grant that a region holds and the restored centre does not know. A regional credential is
// revoked, because the centre's may be the one that was replaced.
func (s *service) replaceLost(ctx context.Context, tx store.Tx, region string, kind grant.Kind, userID string, version uint64) error {
	user, err := s.env.Core.Access.PrincipalByIDTx(ctx, tx, userID)
	if err != nil {
		return err
	}
	stored, err := loadSent(ctx, tx, []string{userID})
	if err != nil {
		return err
	}
	row := sent{UserID: userID, Region: region, Kind: kind}
	if i := slices.IndexFunc(stored, func(s sent) bool { return s.Region == region && s.Kind == kind }); i >= 0 {
		row.Version = stored[i].Version
	}
	row.Version = max(row.Version, int64(version))
	change, _, err := row.advance(user)
	if err != nil {
		return err
	}
	if err := saveSent(ctx, tx, []sent{row}); err != nil {
		return err
	}
	return s.env.Core.Feed.Append(ctx, tx, change)
}
