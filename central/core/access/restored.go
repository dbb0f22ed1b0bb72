package access

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/feed"
	feedrow "meridian/internal/pure/feed"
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

// RefuseWaiting returns a fault for a user who waits after a restore.
func (o Operator) RefuseWaiting() error {
	if !o.Waiting {
		return nil
	}
	return fault.New(fault.Forbidden, "", "", "staff users are on hold after a restore from a backup",
		"ask the administrator who made the restore to release them")
}

// HoldUsersTx makes all users wait, except the holder of one token. They also wait in a region whose node was restored
// with the centre. Other regions know what has happened since the backup, and are left alone.
func (s *Service) HoldUsersTx(ctx context.Context, tx store.Tx, exceptTokenHash []byte, region string) error {
	waits := func(o Operator) bool { return !o.Revoked && !bytes.Equal(o.TokenHash[:], exceptTokenHash) }
	return s.setWaiting(ctx, tx, waits, region)
}

// ReleaseUsersTx undoes HoldUsersTx.
func (s *Service) ReleaseUsersTx(ctx context.Context, tx store.Tx) error {
	return s.setWaiting(ctx, tx, func(Operator) bool { return false }, "")
}

func (s *Service) setWaiting(ctx context.Context, tx store.Tx, waits func(Operator) bool, region string) error {
	all, err := s.stores(tx).Operators(ctx)
	if err != nil {
		return fmt.Errorf("list staff users: %w", err)
	}
	for _, before := range all {
		after := before
		after.Waiting, after.WaitingIn = waits(before), ""
		if after.Waiting {
			after.WaitingIn = cmp.Or(region, before.WaitingIn)
		}
		if after == before {
			continue
		}
		after.Version++
		if err := s.publish(ctx, tx, before, after); err != nil {
			return err
		}
		if err := s.sendWaiting(ctx, tx, after, cmp.Or(after.WaitingIn, before.WaitingIn)); err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) sendWaiting(ctx context.Context, tx store.Tx, o Operator, region string) error {
	if region == "" || !o.InFeed() {
		return nil
	}
	row := o.row()
	row.Revoked = o.Revoked || o.Waiting
	change, err := feed.NewChange(region, feedrow.KindOperator, o.ID, o.Version, row)
	if err != nil {
		return err
	}
	return s.feed.Append(ctx, tx, change)
}

// RestoreUserTx stores a user as they were before a restore lost the change. That change had passed all checks.
func (s *Service) RestoreUserTx(ctx context.Context, tx store.Tx, user Operator) error {
	before, err := s.find(ctx, tx, "", user.Login)
	switch {
	case errors.Is(err, store.ErrNotFound):
		before = Operator{}
	case err != nil:
		return err
	case before.ID != user.ID: // the login was created again after an earlier restore
		return NoSuchUser(user.Login)
	}
	user.Version = max(user.Version, before.Version+1)
	user.Waiting, user.WaitingIn = before.Waiting, before.WaitingIn
	return s.publish(ctx, tx, before, user)
}

// RestoreRoleTx does the same for a role. A nil edit deletes the role, or resets a built-in one.
func (s *Service) RestoreRoleTx(ctx context.Context, tx store.Tx, name Role, e *RoleEdit) error {
	base, _ := DefaultRoles().Find(name)
	if e == nil {
		return s.storeRole(ctx, tx, base, base, nil)
	}
	e.Name = name
	return s.storeRole(ctx, tx, base, e.Apply(base), e)
}

// OnRoleChange sets the function that is called, in the transaction, with what RestoreRoleTx needs to repeat a change
// of a role. Call it before requests are served.
func (s *Service) OnRoleChange(fn func(ctx context.Context, tx store.Tx, name Role, e *RoleEdit) error) {
	s.onRoleChange = fn
}
