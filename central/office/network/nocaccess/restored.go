package nocaccess

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/revocation"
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

// revokedCredential has the subject REGION/USER.
const revokedCredential revocation.Kind = "regional-credential"

// recordEnded records the regional credentials that the rows revoke or replace.
func (s *service) recordEnded(ctx context.Context, tx store.Tx, before map[[3]string]sent, rows []sent) error {
	for _, row := range rows {
		old := before[[3]string{row.UserID, row.Region, string(row.Kind)}].SecretHash
		if old == nil || bytes.Equal(old, row.SecretHash) {
			continue
		}
		subject := row.Region + "/" + row.UserID
		if err := s.env.Revocations.Record(ctx, tx, revokedCredential, subject, revocation.Ended{}); err != nil {
			return err
		}
	}
	return nil
}

func (s *service) endAgain(ctx context.Context, tx store.Tx, subject string, _ revocation.Ended) error {
	region, id, _ := strings.Cut(subject, "/")
	if _, err := s.env.Core.Registry.GetTx(ctx, tx, "region", region); err != nil {
		return err
	}
	user, err := s.env.Core.Access.PrincipalByIDTx(ctx, tx, id)
	if errors.Is(err, store.ErrNotFound) {
		return access.NoSuchUser(id)
	}
	if err != nil {
		return err
	}
	return s.sync(ctx, tx, []access.Principal{user}, []string{region}, func(row *sent) { row.SecretHash = nil })
}
