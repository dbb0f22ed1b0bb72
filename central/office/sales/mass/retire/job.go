package retire

import (
	"context"
	"slices"

	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
)

const batchSize = 100

// forecastAll is the job that makes a row for each subscriber of the old plans. Rows in a running wave stay as they are.
func (s *service) forecastAll(ctx context.Context, job *jobs.Run) error {
	r := &run{job: job}
	if err := job.Decode(&r.ID); err != nil {
		return err
	}
	ctx = store.WithSnapshot(ctx) // it writes only its own rows, under the forecast's lock
	err := r.commit(ctx, func(ctx context.Context, tx store.Tx, p *jobs.Progress) (err error) {
		if r.engine, err = s.newEngine(ctx, tx, r.Terms); err == nil {
			p.Total, err = corerows.CountSubscribers(ctx, tx, r.Terms.Plans)
		}
		return err
	})
	if err == nil {
		err = r.fillWaves(ctx)
	}
	for err == nil && !r.progress.Finished {
		err = r.next(ctx)
	}
	return err
}

// fillWaves completes the waves that were asked for before this forecast, so that their services count as in a wave.
func (r *run) fillWaves(ctx context.Context) (err error) {
	for more := len(r.Waves) > 0; more && err == nil && !r.progress.Finished; {
		err = r.commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Progress) (err error) {
			more, err = r.engine.Waves.Fill(ctx, tx, r.Waves)
			return err
		})
	}
	return err
}

// run is one attempt of that job.
type run struct {
	PlanForecast
	engine   *engine
	job      *jobs.Run
	progress jobs.Progress
}

// commit takes a step, or ends the job if a later one has replaced it.
func (r *run) commit(ctx context.Context, step func(context.Context, store.Tx, *jobs.Progress) error) error {
	return r.job.Commit(ctx, func(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
		f, err := readForecast(ctx, tx, r.ID, locked)
		if p.Finished = f.Job != job.ID; err == nil && !p.Finished {
			r.PlanForecast = f
			err = step(ctx, tx, p)
		}
		r.progress = *p
		return err
	})
}

// batch is some subscribers of one plan, with the place of the last. It is empty at the plan's end.
type batch struct {
	subjects []*subject
	last     corerows.Subscriber
	count    int // with those that are in a wave
}

func (r *run) next(ctx context.Context) error {
	e := r.engine
	var plan int64
	var after corerows.Subscriber
	if err := db.ParseCursor(r.progress.Checkpoint, &plan, &after.Home, &after.ID); err != nil {
		return err
	}
	if plan == int64(len(e.Plans)) {
		return r.commit(ctx, r.finish)
	}
	after.Offering = e.ordered[plan]
	b, err := store.Read(ctx, e.DB, "retire.load", func(ctx context.Context, tx store.Tx) (batch, error) {
		return r.readBatch(ctx, tx, after)
	})
	if err != nil {
		return err
	}
	for _, x := range b.subjects {
		e.decide(ctx, x)
	}
	if b.count == 0 {
		plan++
	}
	return r.commit(ctx, func(ctx context.Context, tx store.Tx, p *jobs.Progress) error {
		if err := store.ByKey(ctx, tx); err != nil {
			return err
		}
		if _, err := e.save(ctx, tx, &r.PlanForecast, b.subjects...); err != nil {
			return err
		}
		p.Checkpoint, p.Done = db.Cursor(plan, b.last.Home, b.last.ID), p.Done+int64(b.count)
		return nil
	})
}

func (r *run) readBatch(ctx context.Context, tx store.Tx, after corerows.Subscriber) (b batch, _ error) {
	found, err := corerows.Subscribers(ctx, tx, after, batchSize)
	if len(found) == 0 {
		return b, err
	}
	ids := db.Column(found, func(x corerows.Subscriber) string { return x.ID })
	known, err := readRows(ctx, tx, `subscription = ANY($2::TEXT[])`, r.ID, ids)
	if err != nil {
		return b, err
	}
	chosen, busy := map[string]string{}, map[string]bool{}
	for i := range known {
		x := &known[i]
		chosen[x.Subscription], busy[x.Subscription] = x.Chosen, x.State == InWave || x.State == Told
	}
	free := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return busy[id] })
	if b.subjects, err = r.engine.load(ctx, tx, &r.PlanForecast, free, chosen); err != nil {
		return b, err
	}
	if b.count = len(ids); len(b.subjects) < len(free) {
		b.count = slices.Index(ids, free[len(b.subjects)])
	}
	b.last = found[b.count-1]
	return b, nil
}

// save completes the rows of services that are decided, and stores them.
func (e *engine) save(ctx context.Context, tx store.Tx, f *PlanForecast, subjects ...*subject) (rows []row, _ error) {
	ctx, batch := readahead.Begin(ctx, tx, db.Column(subjects, (*subject).ids))
	for _, decided := range subjects {
		x := *decided // the transaction may be repeated
		batch.Enter(x.ids())
		if err := e.choose(ctx, tx, &x); err != nil {
			return nil, err
		}
		rows = append(rows, x.row)
	}
	return rows, saveRows(ctx, tx, f, rows)
}

// finish drops the rows of services that have left the old plans outside a wave.
func (r *run) finish(ctx context.Context, tx store.Tx, p *jobs.Progress) (err error) {
	if p.Finished, err = deleteRows(ctx, tx, `run < $2 AND NOT told AND state <> 'in_wave'`, r.ID, r.Run); err != nil {
		return err
	}
	r.Ready = p.Finished
	return saveForecast(ctx, tx, &r.PlanForecast)
}
