package mass

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/network/live"
	"meridian/central/office/platform/giveaway"
	"meridian/central/office/support/notify"
	"meridian/internal/web"
)

// errRefused rolls back a batch, because a refused action may have written something.
var errRefused = errors.New("a row was refused")

func (s *service) run(ctx context.Context, job *jobs.Run) error {
	w, err := s.newWorker(job)
	for err == nil && !w.progress.Finished {
		began := time.Now() //meridian:wallclock
		if err = w.runNext(ctx); errors.Is(err, errRefused) {
			err = nil
		} else {
			clear(w.refused)
			w.inTurn = false
		}
		w.rest(ctx, began)
	}
	return err
}

func (w *worker) runNext(ctx context.Context) error {
	silent, err := store.Read(ctx, w.DB, "mass.regions", live.Silent)
	if err != nil {
		return err
	}
	asked, room := w.Terms.Action == MoveRouter && w.State == Running, true
	if asked {
		if room, err = w.hasRoom(ctx); err != nil {
			return err
		}
	}
	return w.commitRows(ctx, func(ctx context.Context, tx store.Tx, p *jobs.Progress) error {
		if w.State == Cancelling {
			return w.cancelNext(ctx, tx, p)
		}
		if w.Terms.Action == MoveRouter && (!asked || !room) { // the first step only reads the change
			p.Finished = asked
			return nil
		}
		if w.user.Revoked || w.action.missing(w.user) != "" {
			w.State, w.Problem, p.Finished = Paused, "the user who started it may no longer do this", true
			if w.user.Revoked {
				w.Problem = userDisabled
			}
			return saveChange(ctx, tx, &w.change)
		}
		size := batchSize
		if w.action.readsAhead {
			size = runAhead
		}
		rows, err := nextRows(ctx, tx, w.ID, Ready, size)
		if p.Finished = len(rows) == 0; p.Finished {
			return err
		}
		if p.Finished = rows[0].DueAt.After(w.Now()); p.Finished {
			return w.handOver(ctx, tx, &w.change, runJob, rows[0].DueAt)
		}
		rows = slices.DeleteFunc(rows, func(r row) bool { return r.DueAt.After(w.Now()) })
		p.Done += int64(len(rows))
		return w.place(ctx, tx, rows, silent)
	})
}

// place runs the action on rows. It holds those of silent regions, because a command cannot be taken back.
func (w *worker) place(ctx context.Context, tx store.Tx, rows []row, silent []string) error {
	commands := w.action.PerService() && (w.action.withdraw == nil || w.Terms.When == Now)
	held := func(r *row) bool { return commands && slices.Contains(silent, r.Region) }
	var open []*row
	for i := range rows {
		if r := &rows[i]; !held(r) && w.refused[r.Unit] == nil {
			open = append(open, r)
		}
	}
	ofRows, err := w.beginBatch(ctx, tx, rows)
	if err != nil {
		return err
	}
	if err := w.placeRows(ofRows, tx, open); err != nil {
		return err
	}
	var history []events.Event
	data := map[string]string{"mass_change": w.ID, "number": strconv.FormatInt(w.Number, 10)}
	for i := range rows {
		r := &rows[i]
		switch f := w.refused[r.Unit]; {
		case held(r), f != nil && offline(f):
			r.State, r.DueAt = Held, w.Now()
		case f != nil:
			r.State, r.Note = Failed, f.Message
		default:
			history = append(history, events.Event{Kind: EventApplied, Customer: r.Customer, Account: r.Account,
				Subscription: r.Subscription, Data: data})
		}
	}
	if err := w.Events.Emit(ctx, tx, history...); err != nil {
		return err
	}
	return saveRows(ctx, tx, rows)
}

// placeRows runs the rows side by side if the action allows it, so that they share their statements. If a refusal ends
// that, the next attempt runs them in turn, which finds the row that has caused it.
func (w *worker) placeRows(ctx context.Context, tx store.Tx, rows []*row) error {
	if w.batch == nil || w.inTurn {
		for _, r := range rows {
			w.enter(r)
			if err := w.placeRow(ctx, tx, r); err != nil {
				return err
			}
		}
		return nil
	}
	err := w.batch.Run(db.Column(rows, (*row).ids), func(i int) error { return w.placeRow(ctx, tx, rows[i]) })
	if err != nil {
		clear(w.refused)
	}
	w.inTurn = errors.Is(err, errRefused) || refusal(err) != nil
	if w.inTurn {
		return errRefused
	}
	return err
}

// placeRow runs the action on a row, or notes its refusal. The batch goes on if the refused row has written nothing.
func (w *worker) placeRow(ctx context.Context, tx store.Tx, r *row) error {
	placed := *r
	err := w.applyApproved(ctx, tx, &placed)
	if err == nil {
		*r = placed
		return nil
	}
	if err = w.noteRefusal(r, err); errors.Is(err, errRefused) && !w.wrote() {
		return nil
	}
	return err
}

func (w *worker) noteRefusal(r *row, err error) error {
	if w.refused[r.Unit] = refusal(err); w.refused[r.Unit] == nil {
		return err
	}
	return errRefused
}

// applyApproved refuses a row that has come to need a second person since the preview.
func (w *worker) applyApproved(ctx context.Context, tx store.Tx, r *row) error {
	ctx, asks := access.CollectAsks(giveaway.AsRow(ctx, w.giftOf(r)))
	if err := w.apply(ctx, tx, r); err != nil {
		return err
	}
	if len(*asks) > 0 {
		return refuse(web.Mark("it now needs a second person, so make a new change for it"))
	}
	return nil
}

// apply runs the single action, and sets the state that the row then has.
func (w *worker) apply(ctx context.Context, tx store.Tx, r *row) error {
	r.EffectiveAt = time.Time{}
	if err := w.action.apply(w, ctx, tx, r); err != nil {
		return err
	}
	switch now := w.Now(); {
	case r.EffectiveAt.After(now):
		r.State = Scheduled
	case r.Command != "" || r.SalesOrder != "":
		r.State, r.EffectiveAt = Sent, now
	default:
		r.State, r.EffectiveAt = Done, now
	}
	r.DueAt = r.EffectiveAt
	return nil
}

// cancelNext withdraws rows that have not taken effect: first the scheduled ones, whose time may be near.
func (w *worker) cancelNext(ctx context.Context, tx store.Tx, p *jobs.Progress) error {
	rows, err := nextRows(ctx, tx, w.ID, Scheduled, batchSize)
	if err != nil {
		return err
	}
	if len(rows) > 0 {
		return w.withdrawRows(ctx, tx, rows, "")
	}
	n, err := db.Exec(ctx, tx, "cancel rows", `UPDATE mass_rows SET state = 'cancelled', note = '' WHERE mass_change = $1
		AND unit IN (SELECT unit FROM mass_rows WHERE mass_change = $1 AND state IN ('previewing', 'ready', 'held')
			LIMIT $2)`, w.ID, WriteBatch)
	if err != nil || n > 0 {
		return err
	}
	n, err = notify.CancelSome(ctx, tx, w.messageKey(), WriteBatch)
	if err != nil {
		return err
	}
	if n > 0 {
		return nil
	}
	w.State, p.Finished = Cancelled, true
	return endSelection(ctx, tx, &w.change)
}

func (w *worker) withdrawRows(ctx context.Context, tx store.Tx, rows []row, note string) error {
	for i := range rows {
		r := &rows[i]
		begun := r.SalesOrder == "" && !r.EffectiveAt.After(w.Now()) // an order can be cancelled until it is sent
		if w.refused[r.Unit] != nil || begun {
			r.State, r.Note, r.DueAt = Sent, "it could not be withdrawn", w.Now() // follow finds what became of it
			continue
		}
		if err := w.action.withdraw(w, ctx, tx, r); err != nil {
			return w.noteRefusal(r, err)
		}
		if err := giveaway.Undo(ctx, tx, w.giftOf(r), r.Account); err != nil {
			return err
		}
		r.State, r.Note = Cancelled, note
	}
	return saveRows(ctx, tx, rows)
}

// giftOf is the source of what a row gives away when it takes effect.
func (w *worker) giftOf(r *row) string { return "mass/" + w.ID + "/" + r.Unit }
