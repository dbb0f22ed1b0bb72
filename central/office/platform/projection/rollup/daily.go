package rollup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/platform/projection"
)

// RunningFees names a second daily roll-up of the fees. The first has the same settings, and passes its changes on.
const RunningFees = "running fees"

// Daily is a roll-up by day. A day that has changed is summed again as a whole.
type Daily struct {
	Name         string // also the topic of its changes
	From, Day    string // the source, and its indexed column of dates
	Labels, Sums []string
	// Source returns a SELECT of the labels and sums of one day, by their names.
	Source func(settings string, day time.Time) (sql string, args []any, _ error)
}

// Rows returns a subquery with the columns day, the labels and the sums.
func (d *Daily) Rows() string {
	selected := []string{"day"}
	for i, name := range d.Labels {
		selected = append(selected, fmt.Sprintf("cells[%d] AS %s", i+1, name))
	}
	for i, name := range d.Sums {
		selected = append(selected, fmt.Sprintf("cells[%d]::DECIMAL AS %s", len(d.Labels)+i+1, name))
	}
	return `(SELECT ` + strings.Join(selected, ", ") + ` FROM rollup_days WHERE name = '` + d.Name + `')`
}

// Changed returns the days from first through last that must be read from the source instead of Rows. If usable is
// false, all must.
func (d *Daily) Changed(ctx context.Context, tx store.Tx, v View, settings string, first, last time.Time) (days []time.Time, usable bool, err error) {
	topic := d.Name // of the source's changes
	if topic == RunningFees {
		topic = corerows.FeesChanged
	}
	if !v.Usable(d.Name, settings) || !v.Usable(topic, settings) {
		return nil, false, nil
	}
	if topic == corerows.FeesChanged || topic == corerows.UsageChanged { // until SpreadSellers has found the days
		if moved, err := Pending(ctx, tx, corerows.SellerChanged, 1); err != nil || len(moved) > 0 {
			return nil, false, err
		}
	}
	days, err = db.Values[time.Time](ctx, tx, "list changed days", `SELECT DISTINCT key::DATE
		FROM `+corerows.Changes+` AS c WHERE topic IN ($1, $2) AND key BETWEEN $3 AND $4`,
		d.Name, topic, first.Format(time.DateOnly), last.Format(time.DateOnly))
	return append([]time.Time{}, days...), true, err
}

// SpreadSellers turns up to limit changes of an account's region or tax into changes of the days with its charges.
func SpreadSellers(ctx context.Context, database store.Runner, limit int) (more bool, _ error) {
	changes, err := store.Read(ctx, database, "rollup.sellers", func(ctx context.Context, tx store.Tx) ([]Change, error) {
		return Pending(ctx, tx, corerows.SellerChanged, limit)
	})
	if err != nil || len(changes) == 0 {
		return false, err
	}
	return len(changes) == limit, database.Do(ctx, "rollup.spread", func(ctx context.Context, tx store.Tx) error {
		if err := projection.NoteCharges(ctx, tx, Keys(changes)); err != nil {
			return err
		}
		if err := NoteAllMonths(ctx, tx, Keys(changes)); err != nil {
			return err
		}
		return Forget(ctx, tx, changes)
	})
}

// Days lists the days after one that the source or the roll-up has rows of.
func (d *Daily) Days(ctx context.Context, tx store.Tx, after time.Time) (days []time.Time, _ error) {
	for {
		next, err := db.Value[*time.Time](ctx, tx, "find the next day of "+d.Name,
			`SELECT least((SELECT min(`+d.Day+`) FROM `+d.From+` WHERE `+d.Day+` > $1::DATE),
			(SELECT min(day) FROM rollup_days WHERE name = $2 AND day > $1::DATE))`, after, d.Name)
		if err != nil || next == nil {
			return days, err
		}
		days, after = append(days, *next), *next
	}
}

// Renew restarts the roll-up. It is usable at once, because every day counts as changed.
func (d *Daily) Renew(ctx context.Context, tx store.Tx, v View, settings string) error {
	state := v.Renewed(d.Name, settings)
	state.Ready = true
	if err := state.Save(ctx, tx); err != nil {
		return err
	}
	days, err := d.Days(ctx, tx, time.Time{})
	if err != nil {
		return err
	}
	return corerows.NoteDays(ctx, tx, days, d.Name)
}

// Backlog is how many changes of a day wait.
type Backlog struct {
	Day     time.Time
	Changes int64
}

// Backlog lists the changed days, newest first.
func (d *Daily) Backlog(ctx context.Context, tx store.Tx) ([]Backlog, error) {
	return db.Rows[Backlog](ctx, tx, "count the changes of "+d.Name, `SELECT key::DATE AS day, count(*) AS changes FROM `+corerows.Changes+` AS c
		WHERE topic = $1 GROUP BY key ORDER BY key DESC`, d.Name)
}

// sum returns a day's rows from the source, each as a JSON array of its cells, in order.
func (d *Daily) sum(ctx context.Context, tx store.Tx, state State, day time.Time) ([]string, error) {
	sql, args, err := d.Source(state.Settings(), day)
	if err != nil {
		return nil, err
	}
	cells := strings.Join(slices.Concat(d.Labels, d.Sums), "::TEXT, ") + "::TEXT"
	rows, err := db.Values[string](ctx, tx, "sum a day of "+d.Name, `SELECT to_jsonb(ARRAY[`+cells+`])::TEXT FROM (`+sql+`) AS r`, args...)
	slices.Sort(rows)
	return rows, err
}

// Roll sums a day again. It reads in a snapshot of scanner, which hinders no writer. A change that commits after that
// snapshot keeps its note.
func (d *Daily) Roll(ctx context.Context, scanner, database store.Runner, day time.Time) error {
	var state State
	var changes []Change
	var rows []string
	err := scanner.View(ctx, "rollup.sum", func(ctx context.Context, tx store.Tx) error {
		v, err := Read(ctx, tx)
		if err != nil {
			return err
		}
		state = v.States[d.Name]
		changes, err = db.Rows[Change](ctx, tx, "read a day's changes", `SELECT topic, key, id FROM `+corerows.Changes+` AS c WHERE topic = $1 AND key = $2`,
			d.Name, day.Format(time.DateOnly))
		if err == nil && len(changes) > 0 {
			rows, err = d.sum(ctx, tx, state, day)
		}
		return err
	})
	if err != nil || len(changes) == 0 {
		return err
	}
	return database.Do(ctx, "rollup.store", func(ctx context.Context, tx store.Tx) error {
		if err := state.Save(ctx, tx); err != nil {
			return err
		}
		if _, err := db.Exec(ctx, tx, "clear a day of "+d.Name, `DELETE FROM rollup_days WHERE name = $1 AND day = $2`, d.Name, day); err != nil {
			return err
		}
		if _, err := db.Exec(ctx, tx, "store a day of "+d.Name, `INSERT INTO rollup_days (name, day, n, cells)
			SELECT $1::TEXT, $2::DATE, t.n, ARRAY(SELECT jsonb_array_elements_text(t.cells::JSONB)) FROM unnest($3::TEXT[]) WITH ORDINALITY AS t (cells, n)`,
			d.Name, day, rows); err != nil {
			return err
		}
		if err := NoteWritten(ctx, tx, d.Name, []time.Time{day}); err != nil {
			return err
		}
		if d.Name == corerows.UsageChanged || d.Name == corerows.TrafficChanged { // their notes name no account
			if err := corerows.NoteDays(ctx, tx, []time.Time{day}, corerows.MonthsStale); err != nil {
				return err
			}
		}
		if d.Name == corerows.FeesChanged {
			if err := corerows.NoteDays(ctx, tx, []time.Time{day}, RunningFees); err != nil {
				return err
			}
		}
		return Forget(ctx, tx, changes)
	})
}

// Differing returns the days after one that reports take from the roll-up, and that differ from the source. checked
// counts all that they take.
func (d *Daily) Differing(ctx context.Context, scanner store.Runner, after time.Time) (wrong []time.Time, checked int64, _ error) {
	days, err := store.Read(ctx, scanner, "rollup.days", func(ctx context.Context, tx store.Tx) ([]time.Time, error) { return d.Days(ctx, tx, after) })
	for i := 0; i < len(days) && err == nil; i++ {
		var used, same bool
		err = scanner.View(ctx, "rollup.check", func(ctx context.Context, tx store.Tx) (err error) {
			used, same, err = d.compare(ctx, tx, days[i])
			return err
		})
		if used && err == nil {
			if checked++; !same {
				wrong = append(wrong, days[i])
			}
		}
	}
	return wrong, checked, err
}

func (d *Daily) compare(ctx context.Context, tx store.Tx, day time.Time) (used, same bool, _ error) {
	v, err := Read(ctx, tx)
	if err != nil {
		return false, false, err
	}
	state := v.States[d.Name]
	if changed, usable, err := d.Changed(ctx, tx, v, state.Settings(), day, day); err != nil || !usable || len(changed) > 0 {
		return false, false, err
	}
	want, err := d.sum(ctx, tx, state, day)
	if err != nil {
		return false, false, err
	}
	got, err := db.Values[string](ctx, tx, "read a day of "+d.Name, `SELECT to_jsonb(cells)::TEXT FROM rollup_days WHERE name = $1 AND day = $2`, d.Name, day)
	slices.Sort(got)
	return true, slices.Equal(got, want), err
}
