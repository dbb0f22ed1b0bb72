package mass

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/care"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/zones"
)

// selected is the checkpoint of a preview whose rows are all stored. Before that it is the list's cursor.
const selected = "all selected"

// errTried rolls back the actions of a preview.
var errTried = errors.New("the rows were only tried")

func (s *service) preview(ctx context.Context, job *jobs.Run) error {
	w, err := s.newWorker(job)
	if err != nil {
		return err
	}
	ctx = store.WithSnapshot(ctx) // it commits only to its own rows, under the change's lock
	err = w.commit(ctx, func(context.Context, store.Tx, *jobs.Progress) error { return nil })
	for err == nil && !w.progress.Finished {
		switch {
		case w.progress.Checkpoint == selected:
			err = w.tryNext(ctx)
		case w.Terms.Forecast != "":
			err = w.commit(ctx, w.fillNext)
		case w.Terms.Action == Compensate && w.progress.Checkpoint == "":
			err = w.commit(ctx, w.noteUndecided)
		default:
			err = w.selectNext(ctx)
		}
	}
	if f := refusal(err); f != nil {
		return w.commit(ctx, func(ctx context.Context, tx store.Tx, p *jobs.Progress) error {
			w.State, w.Problem, p.Finished = Failed, f.Message, true
			if f.Field != "" {
				w.Problem = f.Field + ": " + f.Message + ": " + f.Remedy
			}
			return endSelection(ctx, tx, &w.change)
		})
	}
	return err
}

// endSelection saves a change without its filter and keys, which may be personal data.
func endSelection(ctx context.Context, tx store.Tx, c *change) error {
	if err := dropKeys(ctx, tx, c.ID, allLines); err != nil {
		return err
	}
	c.List, c.Filter = "", ""
	return saveChange(ctx, tx, c)
}

// nextSelected returns the next rows, the stored keys that they come from, and the cursor after them.
func (w *worker) nextSelected(ctx context.Context) (rows []row, keys []key, next string, err error) {
	if w.Terms.Branch != "" {
		rows, next, err = w.nextTasks(ctx, w.progress.Checkpoint)
		return rows, nil, next, err
	}
	if keys, next, err = w.nextKeys(ctx, w.progress.Checkpoint); err != nil {
		return nil, nil, "", err
	}
	rows, err = w.expand(ctx, keys)
	if err == nil && w.Terms.Action == MoveRouter {
		rows, err = w.withRouters(ctx, rows)
	}
	return rows, keys, next, err
}

func (w *worker) selectNext(ctx context.Context) error {
	rows, keys, next, err := w.nextSelected(ctx)
	if err != nil {
		return err
	}
	// One key can name thousands of services. After a crash its rows are selected again, and the stored ones stay.
	for part := range slices.Chunk(rows, WriteBatch) {
		err := w.commit(ctx, func(ctx context.Context, tx store.Tx, p *jobs.Progress) error {
			return addRows(ctx, tx, p, part)
		})
		if err != nil {
			return err
		}
		if w.progress.Finished {
			return nil
		}
	}
	return w.commit(ctx, func(ctx context.Context, tx store.Tx, p *jobs.Progress) error {
		p.Checkpoint = cmp.Or(next, selected)
		switch {
		case next == "":
			return dropKeys(ctx, tx, w.ID, allLines)
		case w.List != "", w.Terms.Branch != "":
			return nil
		}
		return dropKeys(ctx, tx, w.ID, keys[len(keys)-1].Line)
	})
}

func addRows(ctx context.Context, tx store.Tx, p *jobs.Progress, rows []row) error {
	added, err := writeRows(ctx, tx, rows, `DO NOTHING`)
	if err != nil {
		return err
	}
	if p.Total += added; p.Total > MaxRows {
		return errTooMany()
	}
	return nil
}

// tryNext previews some rows, or finishes the preview.
func (w *worker) tryNext(ctx context.Context) error {
	rows, err := store.Read(ctx, w.DB, "mass.rows", func(ctx context.Context, tx store.Tx) ([]row, error) {
		return nextRows(ctx, tx, w.ID, Previewing, previewAhead)
	})
	size := previewAhead
	for rest := rows; err == nil && len(rest) > 0; {
		var n int
		n, err = w.try(w.named(ctx), rest[:min(len(rest), size)])
		rest, size = rest[n:], max(2*n, batchSize) // so little is read ahead in vain
	}
	if err != nil {
		return err
	}
	return w.commit(ctx, func(ctx context.Context, tx store.Tx, p *jobs.Progress) (err error) {
		if w.asked != "" && w.NeedsApproval == "" {
			w.NeedsApproval = w.asked
			if err := saveChange(ctx, tx, &w.change); err != nil {
				return err
			}
		}
		if p.Done += int64(len(rows)); len(rows) > 0 {
			return saveRows(ctx, tx, rows)
		}
		w.State, p.Finished = Ready, true
		w.change.Customers, err = db.Value[int64](ctx, tx, "count customers",
			`SELECT count(DISTINCT customer) FROM mass_rows WHERE mass_change = $1 AND state = 'ready' AND customer <> ''`, w.ID)
		if err != nil {
			return err
		}
		return saveChange(ctx, tx, &w.change)
	})
}

// try previews rows up to the first that is refused after it has written, and returns how many those are.
func (w *worker) try(ctx context.Context, rows []row) (int, error) {
	var tried []row
	err := w.DB.Do(ctx, "mass.try", func(ctx context.Context, tx store.Tx) error {
		ctx, err := w.beginBatch(ctx, tx, rows)
		if err != nil {
			return err
		}
		tried = nil
		writers := 0
		for _, r := range rows {
			w.enter(&r)
			r.State = Ready
			collecting, asks := access.CollectAsks(ctx)
			err := w.tryRow(collecting, tx, &r)
			f := refusal(err)
			if err != nil && f == nil {
				return err
			}
			if f != nil && !offline(f) {
				r.State, r.Note, r.Amount, r.Monthly, r.EffectiveAt = Skipped, f.Message, 0, 0, time.Time{}
			} else if len(*asks) > 0 {
				w.asked = (*asks)[0].Why
			}
			if tried = append(tried, r); !w.wrote() {
				continue
			}
			if writers++; f != nil || writers == batchSize {
				break
			}
		}
		return errTried
	})
	if !errors.Is(err, errTried) {
		return 0, err
	}
	return copy(rows, tried), nil
}

func (w *worker) tryRow(ctx context.Context, tx store.Tx, r *row) error {
	if w.Terms.Currency != "" && w.Terms.Currency != r.Currency {
		return refuse("the account has another currency")
	}
	if w.action.withdraw == nil { // the single action knows no later date, so the row waits here
		var err error
		if r.EffectiveAt, err = w.instant(ctx, tx, r); err != nil {
			return err
		}
		if r.DueAt = r.EffectiveAt; w.action.early && !r.DueAt.IsZero() {
			r.DueAt = r.DueAt.Add(-15 * time.Minute)
		}
	}
	if w.action.estimate != nil {
		if err := w.action.estimate(w, ctx, tx, r); err != nil {
			return err
		}
	}
	if w.action.tries {
		return nil
	}
	trial := *r
	return w.apply(ctx, tx, &trial)
}

func (w *worker) zoneOf(ctx context.Context, tx store.Tx, offering string) (*time.Location, error) {
	plan, err := w.Core.Catalog.Latest(ctx, tx, "offering", offering)
	if err != nil {
		return nil, err
	}
	return zones.Load(zones.Latest, plan.Zone)
}

// instant returns when a row is to take effect, in the time zone of its plan. It is zero for at once.
func (w *worker) instant(ctx context.Context, tx store.Tx, r *row) (at time.Time, _ error) {
	if w.Terms.When == Now || r.Subscription == "" {
		return w.Terms.day(tz.Of(w.Installation)), nil
	}
	zone, err := w.zoneOf(ctx, tx, r.Offering)
	if err != nil {
		return at, err
	}
	if w.Terms.When != PeriodEnd {
		return w.Terms.day(zone), nil
	}
	sub, err := w.Core.Accounts.Subscription(ctx, tx, "id", r.Subscription)
	if err != nil {
		return at, err
	}
	if at, _, err = care.PeriodEnd(ctx, tx, w.Env, &sub, w.Now()); err == nil && at.IsZero() {
		err = refuse("no paid period is running")
	}
	return at.In(zone), err
}
