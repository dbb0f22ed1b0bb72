package roles

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/revocation"
)

const (
	revokedRole revocation.Kind = "role"
	revokedUser revocation.Kind = "user"
)

// outliveRestores records every change of a role or a user, so that a restore gives nobody a former right or token.
func (s *service) outliveRestores() {
	log := s.env.Revocations
	s.access.OnRoleChange(func(ctx context.Context, tx store.Tx, name access.Role, e *access.RoleEdit) error {
		return log.Record(ctx, tx, revokedRole, string(name), e)
	})
	revocation.On(log, revokedRole, func(ctx context.Context, tx store.Tx, name string, e *access.RoleEdit) error {
		return s.access.RestoreRoleTx(ctx, tx, access.Role(name), e)
	})
	s.access.Watch(func(ctx context.Context, tx store.Tx, users []access.Principal, newRegion string) error {
		if newRegion != "" {
			return nil
		}
		for i := range users {
			if err := log.Record(ctx, tx, revokedUser, users[i].ID, users[i].Operator); err != nil {
				return err
			}
		}
		return nil
	})
	revocation.On(log, revokedUser, func(ctx context.Context, tx store.Tx, _ string, user access.Operator) error {
		return s.access.RestoreUserTx(ctx, tx, user)
	})
}

// KeepUser stops the lost changes of a user from being repeated. It is for the admin to whom a restore gives a new
// token.
func KeepUser(ctx context.Context, tx store.Tx, id string) error {
	return revocation.Supersede(ctx, tx, revokedUser, id)
}
