package mass

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/web"
	"meridian/ops/alarm"
)

// The problem of a held change, and the note of a row that was withdrawn for that reason.
var (
	userDisabled = web.Mark("its user is disabled. Continue it in your own name, or withdraw it. " +
		"Otherwise each row is withdrawn a day before it takes effect")
	notAdopted = web.Mark("its user was disabled, and nobody adopted the change")
)

// askedByCustomers is the condition that c enters the customers' own pauses or notices. They give nothing away, so their
// scheduled rows do not depend on the user who entered them.
const askedByCustomers = `((c.terms::JSONB ->> 'action') IN ('pause', 'terminate')
	AND coalesce(c.terms::JSONB ->> 'caused_by', '') IN ('', 'customer'))`

// customersOrders adds the rows of a branch, which are the customers' orders in its old system.
const customersOrders = `(coalesce(c.terms::JSONB ->> 'branch', '') <> '' OR ` + askedByCustomers + `)`

// heldChanges selects as c the changes that a disabled user has left unfinished.
const heldChanges = ` FROM mass_changes AS c WHERE c.actor IN (SELECT id FROM published.disabled_staff)
	AND c.state IN ('running', 'paused') AND EXISTS (SELECT 1 FROM mass_rows AS o
		WHERE o.mass_change = c.id
			AND (o.state IN ('ready', 'held') OR o.state = 'scheduled' AND NOT ` + askedByCustomers + `))`

// firstScheduled is when the first row to withdraw of c takes effect.
const firstScheduled = `(SELECT min(effective_at) FROM mass_rows AS r WHERE r.mass_change = c.id AND r.state = 'scheduled'
	AND NOT ` + customersOrders + `)`

// dueHeld lists the held changes that still run, or have a row to withdraw by $1.
const dueHeld = `SELECT c.id` + heldChanges + ` AND (c.state = 'running' OR ` + firstScheduled + ` <= $1)`

// heldWork names all that waits for adoption at $1.
const heldWork = `SELECT 'mass change ' || c.number::TEXT AS name` + heldChanges + `
	UNION ALL SELECT 'the discount of service ' || subscription FROM ` + giveaway.Held + ` AS h`

func (s *service) watchDisabledUsers() {
	loop.Start(s.Env, loop.Loop{Name: "hold the mass changes of disabled users", Every: 5 * time.Second, FirstOnly: true,
		When: feature.Probe{Due: []string{dueHeld}, Args: func() []any { return []any{s.Now().Add(giveaway.Grace)} }},
		Step: s.holdChanges, Next: nextWithdrawal})
	s.AlarmWhen(alarm.Definition{Name: "work_of_disabled_user", Severity: alarm.Warning,
		Means: "A disabled user has left a mass change or a discount that has not taken effect. It waits for someone to adopt it."},
		feature.Probe{Due: []string{heldWork}, Args: s.AtNow}, s.findHeldWork)
}

func (s *service) findHeldWork(ctx context.Context) error {
	list := func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "list held work", heldWork+` ORDER BY name LIMIT 10`, s.Now())
	}
	names, _ := store.Read(ctx, s.DB, "mass.held_work", list) // the database has its own alarms
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("adopt or withdraw %s", strings.Join(names, ", "))
}

func nextWithdrawal(ctx context.Context, tx store.Tx) (time.Time, error) {
	first, err := db.Value[*time.Time](ctx, tx, "find the next held row", `SELECT min(`+firstScheduled+`)`+heldChanges)
	if first == nil {
		return time.Time{}, err
	}
	return first.Add(-giveaway.Grace), nil
}

func (s *service) holdChanges(ctx context.Context) error {
	w := &worker{service: s, refused: map[string]*fault.Error{}}
	for {
		more, err := store.Run(ctx, s.DB, "mass.hold", w.holdNext)
		if errors.Is(err, errRefused) {
			continue
		}
		if clear(w.refused); err != nil || !more {
			return err
		}
	}
}

// holdNext pauses one change, and withdraws some of its rows whose time is near.
func (w *worker) holdNext(ctx context.Context, tx store.Tx) (more bool, _ error) {
	until := w.Now().Add(giveaway.Grace)
	ids, err := db.Values[string](ctx, tx, "find a change to hold", dueHeld+` ORDER BY c.number LIMIT 1`, until)
	if len(ids) == 0 {
		return false, err
	}
	c, err := lockChange(ctx, tx, ids[0])
	if err != nil {
		return false, err
	}
	if err := w.take(ctx, tx, &c); err != nil {
		return false, err
	}
	w.State, w.Problem = Paused, userDisabled
	if err := saveChange(ctx, tx, &w.change); err != nil {
		return false, err
	}
	rows, err := db.Rows[row](ctx, tx, "read the rows to withdraw", `SELECT `+rowColumns+` FROM mass_rows
		WHERE mass_change = $1 AND state = 'scheduled' AND effective_at <= $2
			AND EXISTS (SELECT 1 FROM mass_changes AS c WHERE c.id = $1 AND NOT `+customersOrders+`)
		ORDER BY effective_at, unit LIMIT $3`,
		w.ID, until, batchSize)
	if len(rows) == 0 {
		return true, err
	}
	// The user's role may have been changed too, and a withdrawal only undoes their own work.
	w.user.Permissions = append([]access.Permission{w.action.Permission}, w.user.Permissions...)
	return true, w.withdrawRows(ctx, tx, rows, notAdopted)
}
