package signin

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
)

// replaceCredentials stores an account's credentials, and ends its sessions, link and known devices.
func (s *Service) replaceCredentials(ctx context.Context, tx store.Tx, a account) error {
	if err := s.changeCredentials(ctx, tx, a.ID, a.credentials); err != nil {
		return err
	}
	return deleteAllTickets(ctx, tx, a.ID)
}

// replacePassword gives an account another password hash, and ends what the old password could have produced.
func (s *Service) replacePassword(ctx context.Context, tx store.Tx, a account, hash string) error {
	if a.Password != "" {
		if err := s.env.Core.Access.ResetTx(ctx, tx, a.Principal); err != nil {
			return err
		}
	}
	a.Password = hash
	return s.replaceCredentials(ctx, tx, a)
}

// voidIssuedLinks voids the set-password links that a user has issued to others. It is an access.ResetFunc.
func (s *Service) voidIssuedLinks(ctx context.Context, tx store.Tx, user access.Principal) error {
	since := s.env.Wall().Add(-linkLife)
	logins, err := corerows.ActedOn(ctx, tx, user.Login, "POST /v1/users/%/sign-in/link", "user", since)
	if err != nil {
		return err
	}
	for _, login := range logins {
		holder, err := s.user(ctx, tx, login)
		if err != nil {
			return err
		}
		if err := corerows.DeleteTickets(ctx, tx, holder.ID, kindLink); err != nil {
			return err
		}
	}
	return nil
}

// endOwnToken removes an API token that was made in its user's own name, as a thief of the password could have done.
// Users who reset themselves keep it, because it may be their only way back in.
func (s *Service) endOwnToken(ctx context.Context, tx store.Tx, c *api.Call, a account) error {
	if a.Password == "" || !a.HasToken() || a.ID == c.User.ID {
		return nil
	}
	issuer, err := corerows.TokenIssuer(ctx, tx, a.ID)
	if err != nil || issuer != a.Login {
		return err
	}
	_, _, err = s.env.Core.Access.ChangeUserTx(ctx, tx, a.Login, access.UserChange{TokenHash: &[32]byte{}})
	return err
}
