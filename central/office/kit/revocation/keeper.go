package revocation

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

const (
	// lateCommit is how much older than its commit a row can look, through a long transaction or a slow clock.
	// Compare finds any row that was later still.
	lateCommit = time.Minute
	pageRows   = 1000
)

// Recent is an SQL expression whose value changes with each revocation. RecentArgs gives its $1.
const Recent = `(SELECT coalesce(sum(at_us), 0) FROM revocations WHERE at_us > $1)::TEXT`

// RecentArgs returns the arguments of Recent.
func RecentArgs() []any { return []any{now() - lateCommit.Microseconds()} }

// Keeper keeps one server's file and the database in step. It is not safe for concurrent use.
type Keeper struct {
	Log  *Log
	DB   store.Runner
	File string // empty if the server has none
	// Repeated is called in the transaction that has repeated a change.
	Repeated func(ctx context.Context, tx store.Tx, kind Kind, subject string) error

	since  int64         // Copy reads the rows after this time
	copied map[key]int64 // the times of those that the file has
}

func (k *Keeper) on() bool { return k.File != "" && k.Log.usable() }

// Compare copies all rows that the file lacks, and repeats the changes that the database lacks. It reports whether the
// file covers the time since the database's backup.
func (k *Keeper) Compare(ctx context.Context) (covers bool, _ error) {
	if !k.on() {
		return false, nil
	}
	began := now()
	lost, marks, err := read(k.File)
	if err != nil {
		return false, err
	}
	k.since, k.copied = began-lateCommit.Microseconds(), map[key]int64{}
	for after := (change{}); ; {
		rows, err := k.rows(ctx, `WHERE (subject, kind) > ($1, $2) AND kind <> $3 ORDER BY subject, kind LIMIT $4`,
			after.Subject, string(after.Kind), string(mark), pageRows)
		if err != nil {
			return false, err
		}
		if len(rows) == 0 {
			break
		}
		if err := k.comparePage(rows, lost); err != nil {
			return false, err
		}
		after = rows[len(rows)-1]
	}
	if err := k.repeatAll(ctx, slices.Collect(maps.Values(lost))); err != nil {
		return false, err
	}
	return store.Read(ctx, k.DB, "revocations.mark", func(ctx context.Context, tx store.Tx) (bool, error) {
		return hasMark(ctx, tx, marks)
	})
}

// comparePage appends the rows that are newer than the file's lines, and leaves in lines what is newer than its row.
func (k *Keeper) comparePage(rows []change, lines map[key]change) error {
	var missing []change
	for _, row := range rows {
		listed := lines[row.key()].AtUs
		if row.AtUs > listed {
			missing = append(missing, row)
		}
		if row.AtUs >= listed {
			delete(lines, row.key())
		}
		if row.AtUs > k.since {
			k.copied[row.key()] = row.AtUs
		}
	}
	return Append(k.File, missing)
}

// repeatAll goes on after a failure. It leaves out the kinds of a later release.
func (k *Keeper) repeatAll(ctx context.Context, lost []change) (failures error) {
	order := func(c change) int { return slices.Index(k.Log.kinds, c.Kind) }
	lost = slices.DeleteFunc(lost, func(c change) bool { return order(c) < 0 })
	slices.SortFunc(lost, func(a, b change) int { return cmp.Or(order(a)-order(b), cmp.Compare(a.AtUs, b.AtUs)) })
	for _, c := range lost {
		err := k.DB.Do(ctx, "revocations.repeat", func(ctx context.Context, tx store.Tx) error {
			repeated, err := k.Log.repeat(ctx, tx, c)
			if err != nil || !repeated {
				return err
			}
			return k.Repeated(ctx, tx, c.Kind, c.Subject)
		})
		if err != nil && failures == nil {
			failures = fmt.Errorf("repeat the revocation of %s %s: %w", c.Kind, c.Subject, err)
		}
	}
	return errors.Join(failures, ctx.Err())
}

// Copy appends the rows that were written since the last Compare or Copy.
func (k *Keeper) Copy(ctx context.Context) error {
	if k.copied == nil {
		return nil
	}
	began := now()
	rows, err := k.rows(ctx, `WHERE at_us > $1 AND kind <> $2`, k.since, string(mark))
	if err != nil {
		return err
	}
	copied := make(map[key]int64, len(rows))
	for _, row := range rows {
		copied[row.key()] = row.AtUs
	}
	rows = slices.DeleteFunc(rows, func(row change) bool { return k.copied[row.key()] == row.AtUs })
	if err := Append(k.File, rows); err != nil {
		return err
	}
	k.since, k.copied = began-lateCommit.Microseconds(), copied
	return nil
}

// Mark makes the file cover the backups from now on. Call it after Compare has succeeded.
func (k *Keeper) Mark(ctx context.Context) error {
	if !k.on() {
		return nil
	}
	c := change{Kind: mark, Subject: rand.Text(), AtUs: now()}
	if err := Append(k.File, []change{c}); err != nil {
		return err
	}
	return k.DB.Do(ctx, "revocations.mark", func(ctx context.Context, tx store.Tx) error { return save(ctx, tx, c) })
}

func (k *Keeper) rows(ctx context.Context, rest string, args ...any) ([]change, error) {
	return store.Read(ctx, k.DB, "revocations.read", func(ctx context.Context, tx store.Tx) ([]change, error) {
		return db.Rows[change](ctx, tx, "read revocations", selectChanges+rest, args...)
	})
}
