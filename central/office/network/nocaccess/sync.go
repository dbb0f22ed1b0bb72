package nocaccess

import (
	"bytes"
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/feed"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/setting/grant"
)

const (
	// reconcileEvery is how often all grants are checked against their users.
	reconcileEvery = time.Minute
	// reconcileBatch is how many users one transaction checks.
	reconcileBatch = 50
)

// usersChanged sends the regions what has changed for these users. It is an access.Watcher.
func (s *service) usersChanged(ctx context.Context, tx store.Tx, users []access.Principal, newRegion string) error {
	names := []string{newRegion}
	if newRegion == "" {
		all, err := s.env.Core.Registry.ListTx(ctx, tx)
		if err != nil {
			return err
		}
		names = db.Column(all, func(r regions.Region) string { return r.Name })
	}
	return s.sync(ctx, tx, users, names, nil)
}

// endCredentials revokes a user's regional credentials. It is an access.ResetFunc.
func (s *service) endCredentials(ctx context.Context, tx store.Tx, user access.Principal) error {
	all, err := s.env.Core.Registry.ListTx(ctx, tx)
	if err != nil {
		return err
	}
	names := db.Column(all, func(r regions.Region) string { return r.Name })
	return s.sync(ctx, tx, []access.Principal{user}, names, func(row *sent) { row.SecretHash = nil })
}

// sync brings the grants of users in some regions up to date. edit, if not nil, first changes each regional credential.
func (s *service) sync(ctx context.Context, tx store.Tx, users []access.Principal, regions []string, edit func(*sent)) error {
	stored, err := loadSent(ctx, tx, db.Column(users, func(u access.Principal) string { return u.ID }))
	if err != nil {
		return err
	}
	before := map[[3]string]sent{}
	for _, row := range stored {
		before[[3]string{row.UserID, row.Region, string(row.Kind)}] = row
	}
	var rows []sent
	var changes []feed.Change
	for _, user := range users {
		for _, region := range regions {
			for _, kind := range []grant.Kind{grant.Token, grant.Credential} {
				row := before[[3]string{user.ID, region, string(kind)}]
				row.UserID, row.Region, row.Kind = user.ID, region, kind
				if edit != nil && kind == grant.Credential {
					edit(&row)
				}
				change, changed, err := row.advance(user)
				if err != nil {
					return err
				}
				if changed {
					rows, changes = append(rows, row), append(changes, change)
				}
			}
		}
	}
	if len(rows) == 0 {
		return nil
	}
	if err := s.recordEnded(ctx, tx, before, rows); err != nil {
		return err
	}
	if err := saveSent(ctx, tx, rows); err != nil {
		return err
	}
	return s.env.Core.Feed.Append(ctx, tx, changes...)
}

// advance gives the row its next version if the region must be sent something new.
func (s *sent) advance(user access.Principal) (change feed.Change, changed bool, err error) {
	row := s.wanted(user)
	if row == nil && s.Version == 0 {
		return change, false, nil
	}
	if row == nil {
		row = grant.Withdrawal(s.Kind, s.UserID)
	}
	change, err = feed.NewChange(s.Region, feedrow.KindOperator, row.ID, uint64(s.Version+1), row)
	if err != nil || bytes.Equal(change.Body, s.Body) {
		return change, false, err
	}
	s.Body, s.Version = change.Body, s.Version+1
	return change, true, nil
}

// reconcile covers the changes that call no Watcher: those that a server of an earlier release makes during an
// upgrade, and the permissions that a new release adds to a built-in role.
func (s *service) reconcile(ctx context.Context) error {
	all, err := s.env.Core.Access.Operators(ctx)
	if err != nil {
		return err
	}
	for batch := range slices.Chunk(all, reconcileBatch) {
		err := s.env.DB.Do(ctx, "nocaccess.reconcile", func(ctx context.Context, tx store.Tx) (err error) {
			users := make([]access.Principal, len(batch))
			for i := range batch { // read again, or a user who was revoked meanwhile would be admitted
				if users[i], err = s.env.Core.Access.PrincipalByIDTx(ctx, tx, batch[i].ID); err != nil {
					return err
				}
			}
			return s.usersChanged(ctx, tx, users, "")
		})
		if err != nil {
			return err
		}
	}
	return nil
}
