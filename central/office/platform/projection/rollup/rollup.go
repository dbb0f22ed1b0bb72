// Package rollup keeps sums of large tables for reports, and says which parts of them are current.
//
// Whoever changes a source notes the day or the account in the same transaction (corerows.NoteChanges). A reader takes
// the noted parts from the source and the rest from the roll-up, in one snapshot, so a figure is never stale. See
// docs/development/design/projections.md.
package rollup

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/projection"
)

// ErrOvertaken means that another server has written the roll-up since its state was read.
var ErrOvertaken = errors.New("another server has written the roll-up")

// State is a row of rollups.
type State struct {
	Name, Basis      string // Basis is the projections' generation, a space, and the settings
	Version, Edition int64
	Ready            bool
	Walk             *string
}

// Settings returns what the roll-up depends on besides its source.
func (s State) Settings() string {
	_, settings, _ := strings.Cut(s.Basis, " ")
	return settings
}

// Save stores a state that was read earlier. Call it first in every transaction that writes the roll-up.
func (s State) Save(ctx context.Context, tx store.Tx) error {
	n, err := db.Exec(ctx, tx, "save a roll-up's state", `INSERT INTO rollups AS r (name, basis, version, edition, ready, walk) VALUES ($1, $2, $3, $4, $5, $6)
		ON CONFLICT (name) DO UPDATE SET basis = excluded.basis, version = excluded.version,
		edition = excluded.edition, ready = excluded.ready, walk = excluded.walk
		WHERE r.version = $7`, s.Name, s.Basis, s.Version+1, s.Edition, s.Ready, s.Walk, s.Version)
	if err == nil && n == 0 {
		return ErrOvertaken
	}
	return err
}

// View is the states of all roll-ups in one snapshot.
type View struct {
	States     map[string]State // empty in an installation that is too small for roll-ups
	generation int64
}

// Read returns the view of a transaction.
func Read(ctx context.Context, tx store.Tx) (View, error) {
	states, err := db.Rows[State](ctx, tx, "read the roll-ups' states", `SELECT name, basis, version, edition, ready, walk FROM rollups WHERE name > ''`)
	if err != nil {
		return View{}, err
	}
	v := View{States: map[string]State{}}
	for _, s := range states {
		v.States[s.Name] = s
	}
	v.generation, err = projection.Generation(ctx, tx)
	return v, err
}

func (v View) basis(settings string) string { return fmt.Sprintf("%d %s", v.generation, settings) }

// Rebuilding reports whether the projections are being rebuilt.
func (v View) Rebuilding() bool { return v.generation == 0 }

// Usable reports whether a roll-up is complete, and was made under these settings and the present projections.
func (v View) Usable(name, settings string) bool {
	return v.States[name].Ready && v.States[name].Basis == v.basis(settings)
}

// Outdated reports whether a roll-up has to restart. None does while the projections are being rebuilt.
func (v View) Outdated(name, settings string) bool {
	return !v.Rebuilding() && v.States[name].Basis != v.basis(settings)
}

// Renewed returns the state with which a roll-up restarts.
func (v View) Renewed(name, settings string) State {
	version := v.States[name].Version
	return State{Name: name, Basis: v.basis(settings), Version: version, Edition: version + 1}
}

// Change is a row of rollup_changes.
type Change struct{ Topic, Key, ID string }

// Pending returns at most limit changes of a topic.
func Pending(ctx context.Context, tx store.Tx, topic string, limit int) ([]Change, error) {
	return db.Rows[Change](ctx, tx, "read changes", `SELECT topic, key, id FROM `+corerows.Changes+` AS c WHERE topic = $1 ORDER BY key LIMIT $2`, topic, limit)
}

// Keys returns the changes' days or accounts.
func Keys(changes []Change) []string {
	return db.Column(changes, func(c Change) string { return c.Key })
}

// Forget removes changes that a roll-up has taken in.
func Forget(ctx context.Context, tx store.Tx, changes []Change) error {
	return corerows.ForgetChanges(ctx, tx, db.Column(changes, func(c Change) string { return c.Topic }), Keys(changes),
		db.Column(changes, func(c Change) string { return c.ID }))
}

// NoteAllMonths records that all monthly rows of some accounts have changed.
func NoteAllMonths(ctx context.Context, tx store.Tx, accounts []string) error {
	since := map[string]time.Time{}
	for _, account := range accounts {
		since[account] = time.Time{}
	}
	return corerows.NoteMonths(ctx, tx, since)
}

// Unprojected is a subquery with the account of each ledger entry that the projections have yet to take in and note.
const Unprojected = `(SELECT l.account FROM ledger_entries AS l
	LEFT JOIN projection_cursors AS c ON c.region = l.region AND c.epoch = l.epoch
	WHERE l.account <> '' AND l.seq > coalesce(c.seq, 0))`

// Requested is the topic of Request.
const Requested = "requested"

// Request asks the running centre to start the roll-ups and to bring them up to date. It waits up to half a minute,
// which is enough for a small installation.
func Request(ctx context.Context, database store.Runner) error {
	err := database.Do(ctx, "rollup.request", func(ctx context.Context, tx store.Tx) error {
		return corerows.NoteChanges(ctx, tx, []string{""}, Requested)
	})
	if err != nil {
		return err
	}
	for range 300 {
		waiting, err := Requests(ctx, database)
		if err != nil {
			return err
		}
		if len(waiting) == 0 || !loop.Sleep(ctx, 100*time.Millisecond) {
			break
		}
	}
	return ctx.Err()
}

// Requests returns those that wait.
func Requests(ctx context.Context, database store.Runner) ([]Change, error) {
	return store.Read(ctx, database, "rollup.requests", func(ctx context.Context, tx store.Tx) ([]Change, error) {
		return Pending(ctx, tx, Requested, 100)
	})
}

// Discard removes up to limit changes if there is no roll-up to take them in, and reports whether more may wait.
func Discard(ctx context.Context, database store.Runner, limit int) (more bool, _ error) {
	changes, err := store.Read(ctx, database, "rollup.unwanted", func(ctx context.Context, tx store.Tx) ([]Change, error) {
		return db.Rows[Change](ctx, tx, "read changes", `SELECT topic, key, id FROM `+corerows.Changes+` AS c
			WHERE topic > '' AND topic <> $2 AND NOT EXISTS (SELECT 1 FROM rollups WHERE name > '')
			LIMIT $1`, limit, Requested)
	})
	if err != nil || len(changes) == 0 {
		return false, err
	}
	// A roll-up that begins after that snapshot reads the effects of these changes from its source.
	return len(changes) == limit, database.Do(ctx, "rollup.discard", func(ctx context.Context, tx store.Tx) error { return Forget(ctx, tx, changes) })
}

// Due is a probe that finds a row if changes that meet a condition wait for a roll-up.
func Due(condition string) string {
	return `SELECT 1 FROM rollups WHERE name > '' AND EXISTS (SELECT 1 FROM ` + corerows.Changes + ` AS c WHERE ` + condition + `)`
}

// Walking is a probe that finds a row while a roll-up of accounts is being compared with its source.
const Walking = `SELECT 1 FROM rollups WHERE name > '' AND walk IS NOT NULL`

// Exist reports whether the database has the tables and the views that they are computed from, which an older
// version lacks. The views came last.
func Exist(ctx context.Context, tx store.Tx) (bool, error) {
	return db.Value[bool](ctx, tx, "find the roll-ups' tables", `SELECT EXISTS (SELECT 1 FROM information_schema.tables
		WHERE table_schema = 'published' AND table_name = 'churn_risks')`)
}
