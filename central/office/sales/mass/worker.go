package mass

import (
	"cmp"
	"context"
	"errors"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/jobs"
)

// batchSize is how many rows share a transaction. A payment for one of them waits until it ends.
const batchSize = 25

// The sizes for an action that reads ahead, whose rows take less time. A preview's transaction also ends once batchSize
// of its rows have written.
const (
	runAhead     = 2 * batchSize
	previewAhead = 8 * batchSize
)

// worker is one attempt of a change's job.
type worker struct {
	*service
	change
	action   *Action
	user     access.Principal
	job      *jobs.Run
	progress jobs.Progress
	trial    bool                    // it checks a move for a forecast, and has no job or user
	batch    *readahead.Batch        // of the present transaction, if the action reads ahead
	refused  map[string]*fault.Error // the rows of the present batch that its next attempt leaves out
	inTurn   bool                    // that attempt runs its rows one after the other
	asked    string                  // why a row of the preview needs a second person
}

func (s *service) newWorker(job *jobs.Run) (*worker, error) {
	w := &worker{service: s, job: job, refused: map[string]*fault.Error{}}
	return w, job.Decode(&w.ID)
}

// commit takes a step with the change and its user as they are now. It ends the job if the change no longer needs it.
func (w *worker) commit(ctx context.Context, step func(context.Context, store.Tx, *jobs.Progress) error) error {
	var after jobs.Progress
	err := w.job.Commit(ctx, func(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
		defer func() { after = *p }()
		c, err := lockChange(ctx, tx, w.ID)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
		if p.Finished = c.Job != job.ID || c.State == Paused; p.Finished {
			return nil
		}
		if err := w.take(ctx, tx, &c); err != nil {
			return err
		}
		return step(w.named(ctx), tx, p)
	})
	if err == nil {
		w.progress = after
	}
	return err
}

// sendsBatches reports whether the change sends its regions many orders in each transaction. It is false until the first
// step has read the change.
func (w *worker) sendsBatches() bool { return w.action != nil && w.action.readsAhead }

// commitRows is commit for a step that places rows. Batches of orders take turns with the regions' results.
func (w *worker) commitRows(ctx context.Context, step func(context.Context, store.Tx, *jobs.Progress) error) error {
	if !w.sendsBatches() {
		return w.commit(ctx, step)
	}
	return w.Core.Regions.BetweenResults(ctx, func() error { return w.commit(ctx, step) })
}

func (w *worker) take(ctx context.Context, tx store.Tx, c *change) (err error) {
	w.change, w.action = *c, ActionNamed(c.Terms.Action)
	w.user, err = w.Core.Access.PrincipalByIDTx(ctx, tx, c.Actor)
	return err
}

// beginBatch returns the context for the rows of a transaction.
func (w *worker) beginBatch(ctx context.Context, tx store.Tx, rows []row) (context.Context, error) {
	if w.batch = nil; w.action.readsAhead {
		ctx, w.batch = readahead.Begin(ctx, tx, db.Column(rows, row.ids))
	}
	return ctx, store.ByKey(ctx, tx)
}

func (r row) ids() readahead.Row { return readahead.Row{r.Customer, r.Account, r.Subscription} }

// enter begins the work on a row.
func (w *worker) enter(r *row) {
	if w.batch != nil {
		w.batch.Enter(r.ids())
	}
}

// wrote reports whether the present row may have written something. Its refusal then ends the transaction.
func (w *worker) wrote() bool { return w.batch == nil || w.batch.Wrote() }

// named returns the context for the change's rows.
func (w *worker) named(ctx context.Context) context.Context {
	names := access.Authors{Author: cmp.Or(w.Author, w.user.Login), Approver: w.Approver}
	return access.WithAuthors(access.WithPrincipal(ctx, w.user), names)
}

// call makes the request of a single action.
func (w *worker) call(ctx context.Context, tx store.Tx, path, id string, in, out any) error {
	return w.API.WriteTx(ctx, tx, w.user, path, id, in, out)
}

// refuse says why a row cannot be changed.
func refuse(why string) error { return fault.New(fault.Conflict, "", "", why, "") }

// refusal returns the rule that an error says was broken, or nil if the centre itself has failed.
func refusal(err error) *fault.Error {
	if errors.Is(err, hold.ErrHeld) { // the job waits
		return nil
	}
	list := fault.List(err)
	if len(list) == 0 || list[0].Code == fault.Internal || list[0].Code == fault.Unavailable && !offline(list[0]) {
		return nil
	}
	return list[0]
}

func offline(f *fault.Error) bool { return f.Code == fault.Unavailable && f.Field == "region" }

// rest leaves a fifth of the time to others who write the same rows, such as the counter of sales orders. Orders that
// are sent at once take no number, and already wait for the regions' results.
func (w *worker) rest(ctx context.Context, began time.Time) {
	if w.Sandbox != nil || w.sendsBatches() && w.Terms.When == Now {
		return
	}
	select {
	case <-ctx.Done():
	case <-time.After(time.Since(began) / 4): //meridian:wallclock
	}
}
