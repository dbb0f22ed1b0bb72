package restored

import (
	"context"
	"errors"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/revocation"
)

// compareEvery is how often the whole file of revocations is read although nothing points to a restore.
const compareEvery = time.Hour

// RevocationsCover reports whether a server's file has the revocations since the backup of a restored database.
func RevocationsCover(ctx context.Context, tx store.Tx, file string) (bool, error) {
	return revocation.Covers(ctx, tx, file)
}

// RevocationsForBackup returns the content of such a file as a backup must hold it.
func RevocationsForBackup(data []byte) []byte { return revocation.WithoutMarks(data) }

// watcher notices restores, repeats the revocations that they have lost, and decides whether staff must wait.
type watcher struct {
	service
	keeper     revocation.Keeper
	mark       string // the value of hold.Mark at the last comparison
	comparedAt time.Time
}

// Watch stores a restore that nobody has recorded, and repeats the revocations that it has lost. Call it after all
// features have registered and before any request is served. It goes on in the background.
func Watch(ctx context.Context, env *feature.Env) {
	w := &watcher{service: service{env}}
	w.keeper = revocation.Keeper{Log: env.Revocations, DB: env.DB, File: env.Backups.ErasureFile, Repeated: w.audit}
	if err := w.step(ctx); err != nil {
		env.Log.Warn("the database cannot be checked for a restore yet", "error", err)
	}
	l := loop.Loop{Name: "look for a restore", Every: time.Second, AtOnce: true, Step: w.step,
		When: feature.Probe{State: hold.Mark + ` || ' ' || ` + revocation.Recent,
			Args: revocation.RecentArgs}}.Watched(env)
	env.Run(func(ctx context.Context) {
		l.Run(ctx, env.Log)
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		if err := w.keeper.Copy(last); err != nil && last.Err() == nil {
			env.Log.Error("cannot copy the last revocations to erasure_file", "error", err)
		}
	})
}

func (w *watcher) step(ctx context.Context) error {
	if err := w.notice(ctx); err != nil {
		return err
	}
	var state hold.State
	var mark string
	err := w.DB.View(ctx, "restored.mark", func(ctx context.Context, tx store.Tx) (err error) {
		if state, err = w.Holds.Load(ctx, tx); err != nil {
			return err
		}
		mark, err = db.Value[string](ctx, tx, "read the marks of a restore", hold.Mark)
		return err
	})
	if err != nil {
		return err
	}
	if mark == w.mark && w.Wall().Sub(w.comparedAt) < compareEvery {
		return w.keeper.Copy(ctx)
	}
	covers, err := w.keeper.Compare(ctx)
	switch {
	case state.StaffUndecided():
		err = errors.Join(err, w.decideOnStaff(ctx, state.RestoredAt, covers))
	case err == nil && !covers && !state.Holds(hold.Staff):
		err = w.keeper.Mark(ctx)
	}
	if err == nil {
		w.mark, w.comparedAt = mark, w.Wall()
	}
	return err
}

func (w *watcher) audit(ctx context.Context, tx store.Tx, kind revocation.Kind, subject string) error {
	return w.Core.Access.Record(ctx, tx, access.Audit{Operator: "system", From: "local",
		Action: "revoke again after a restore", Object: string(kind) + "/" + subject,
		Before: []byte("null"), After: []byte("null")})
}

// decideOnStaff makes staff wait, unless the file covers the restore. Whoever has this server's bootstrap token is the
// restoring admin, and never waits.
func (w *watcher) decideOnStaff(ctx context.Context, restoredAt time.Time, covers bool) error {
	return w.DB.Do(revocation.Unrecorded(ctx), "restored.staff", func(ctx context.Context, tx store.Tx) error {
		state, err := w.Holds.Load(ctx, tx)
		if err != nil || state.Unsaved || !state.StaffUndecided() || !state.RestoredAt.Equal(restoredAt) {
			return err
		}
		earlier, err := w.waitingStaff(ctx, tx, restoredAt) // the backup was made while they waited
		if err != nil {
			return err
		}
		if covers && state.Staff == hold.StaffUnchecked && earlier == 0 {
			state.Staff = ""
			return hold.Save(ctx, tx, state)
		}
		if err := w.Core.Access.HoldUsersTx(ctx, tx, w.Backups.AdminTokenHash, state.Region); err != nil {
			return err
		}
		state.Staff = hold.StaffWaiting
		return hold.Save(ctx, tx, state)
	})
}

func (s service) waitingStaff(ctx context.Context, tx store.Tx, _ time.Time) (n int64, _ error) {
	users, err := s.DB.Access(tx).Operators(ctx)
	for i := range users {
		if users[i].Waiting && !users[i].Revoked {
			n++
		}
	}
	return n, err
}
