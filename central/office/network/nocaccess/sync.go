package nocaccess

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/feed"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/setting/grant"
)

// reconcileBatch is how many users one transaction checks.
const reconcileBatch = 50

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

// Reconcile returns the upgrade step that checks all grants against their users. It covers the changes that call no
// Watcher, such as the permissions that a new release adds to a built-in role.
func Reconcile(env *feature.Env) jobs.Step {
	s := &service{env}
	return func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		all, err := env.DB.Access(tx).Operators(ctx)
		if err != nil {
			return err
		}
		slices.SortFunc(all, func(a, b access.Operator) int { return cmp.Compare(a.ID, b.ID) })
		roles, err := env.Core.Access.RolesTx(ctx, tx)
		if err != nil {
			return err
		}
		left := slices.DeleteFunc(all, func(o access.Operator) bool { return o.ID <= p.Checkpoint })
		p.Finished = len(left) <= reconcileBatch
		if !p.Finished {
			left = left[:reconcileBatch]
			p.Checkpoint = left[reconcileBatch-1].ID
		}
		return s.usersChanged(ctx, tx, db.Column(left, roles.Principal), "")
	}
}
