package branches

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/loop"
	"meridian/internal/takeover/acquisition"
	"meridian/internal/takeover/pack"
)

const (
	runJob    = "branches.run"
	heartbeat = 2 * time.Second // renews a job's lease while it only reads
)

// RunRef names a run in a path.
type RunRef struct {
	Ref
	Kind   string `enum:"map,check,dry-run,parallel,wave,roll-back,statement" json:"-" path:"kind"`
	Number int64  `json:"-" path:"number"`
}

// jobArgs names a run.
type jobArgs struct {
	Branch string `json:"Branch"`
	Kind   string `json:"Kind"`
	Number int64  `json:"Number"`
}

func (s *service) readRuns(ctx context.Context, tx store.Tx, b *Branch) ([]Run, error) {
	rows, err := db.Rows[struct {
		Run
		Asked, Found        string
		Position, LineCount int64
	}](ctx, tx, "read runs", `SELECT branch, kind, number, package, revision, state, error, request AS asked, result AS found, job AS job_id,
		next_account AS position, next_line AS line_count, created_at, created_by, finished_at FROM branch_runs WHERE branch = $1 ORDER BY kind, number`, b.ID)
	if err != nil {
		return nil, err
	}
	out := make([]Run, len(rows))
	for i, row := range rows {
		r := &out[i]
		*r = row.Run
		r.nextAccount, r.nextLine = row.Position, row.LineCount
		if err := errors.Join(json.Unmarshal([]byte(row.Asked), &r.Request),
			json.Unmarshal([]byte(row.Found), &r.Result), s.followJob(ctx, tx, r)); err != nil {
			return nil, err
		}
		switch r.Kind {
		case KindMap, KindCheck:
			r.Stale = r.Package != b.Package.Number
		case KindDryRun, KindParallel:
			r.Stale = r.Package != b.Package.Number || r.Revision != b.Revision
		case KindWave:
			if r.FinishedAt != nil && r.State != RolledBack && r.Result.loaded() > 0 {
				if until := r.FinishedAt.Add(time.Duration(b.Settings.RollBackHours) * time.Hour); until.After(s.Now()) {
					r.RollBackUntil = &until
				}
			}
		}
	}
	return out, nil
}

// followJob gives a running run its job, or shows it as failed if the job has ended without it.
func (s *service) followJob(ctx context.Context, tx store.Tx, r *Run) error {
	if r.State != Running {
		return nil
	}
	job, err := s.Jobs.Get(ctx, tx, r.JobID)
	switch {
	case fault.Is(err, fault.NotFound):
		r.State, r.Error, r.FinishedAt = Failed, "its job was cancelled", &r.CreatedAt
	case err != nil:
		return err
	case job.FinishedAt != nil:
		r.State, r.Error, r.FinishedAt = Failed, strings.TrimSuffix("its job ended as "+string(job.State)+": "+job.Error, ": "), job.FinishedAt
	default:
		r.Job = &job
	}
	return nil
}

func (b *Branch) run(kind string, number int64) (Run, error) {
	for _, r := range b.all {
		if r.Kind == kind && r.Number == number {
			return r, nil
		}
	}
	return Run{}, fault.Missing("number", fmt.Sprint(number), "the "+kind, "find its number on the branch's page")
}

func (s *service) getRun(_ context.Context, c *call, in RunRef) (Run, error) {
	return c.branch.run(in.Kind, in.Number)
}

func saveRun(ctx context.Context, tx store.Tx, r *Run) error {
	_, err := db.Exec(ctx, tx, "save a run", `INSERT INTO branch_runs (branch, kind, number, package, revision, state, error, request, result, job,
			next_account, next_line, created_at, created_by, finished_at) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15)
		ON CONFLICT (branch, kind, number) DO UPDATE SET state = excluded.state, error = excluded.error, result = excluded.result, job = excluded.job,
			next_account = excluded.next_account, next_line = excluded.next_line, finished_at = excluded.finished_at`,
		r.Branch, r.Kind, r.Number, r.Package, r.Revision, r.State, r.Error, jsonText(r.Request), jsonText(r.Result), r.JobID,
		r.nextAccount, r.nextLine, r.CreatedAt, r.CreatedBy, r.FinishedAt)
	return err
}

// ready refuses a step whose package or map is missing.
func (b *Branch) ready(kind string) error {
	if kind == acquisition.Kind && b.Moved > 0 {
		return b.idle()
	}
	if b.Package == nil || b.Package.State != Ready {
		return conflict("the branch has no package", "upload one first")
	}
	err := b.idle()
	if err == nil && kind != KindMap && kind != KindCheck && kind != acquisition.Kind {
		_, err = b.current(KindMap)
	}
	return err
}

// start begins the next run of a kind over the newest package.
func (s *service) start(ctx context.Context, c *call, kind string, request Request) (Run, error) {
	b := &c.branch
	if err := b.ready(kind); err != nil {
		return Run{}, err
	}
	r := Run{Branch: b.ID, Kind: kind, Number: 1, Package: b.Package.Number, Revision: b.Revision, Request: request,
		Result: Result{Currency: b.Package.Currency}, CreatedAt: s.Now().UTC(), CreatedBy: c.User.Login}
	if last := b.latest(kind); last != nil {
		r.Number = last.Number + 1
	}
	return s.enqueue(ctx, c, r)
}

// enqueue gives a run a new job. Runs whose jobs have ended are marked, so that a retry of those jobs does nothing.
func (s *service) enqueue(ctx context.Context, c *call, r Run) (Run, error) {
	for i := range c.branch.all {
		if other := &c.branch.all[i]; other.State == Failed {
			if err := saveRun(ctx, c.tx, other); err != nil {
				return r, err
			}
		}
	}
	r.State, r.Error, r.FinishedAt, r.RollBackUntil, r.JobID = Running, "", nil, nil, s.NewID()
	if _, err := s.Jobs.Enqueue(ctx, c.tx, jobs.Request{Kind: runJob, ID: r.JobID, Args: jobArgs{r.Branch, r.Kind, r.Number}}); err != nil {
		return r, err
	}
	if err := s.followJob(ctx, c.tx, &r); err != nil {
		return r, err
	}
	return r, saveRun(ctx, c.tx, &r)
}

// worker is one attempt at a run.
type worker struct {
	*service
	branch    Branch
	run       Run
	pack      *pack.Package
	spellings map[string]bool // see readSpellings; nil if the region tells letter case apart

	pending []line // stored by the next commit

	mu          sync.Mutex // of job
	job         *jobs.Run
	done, total atomic.Int64
}

// work runs a run's job. A fault fails the run, and after any other error the job is tried again.
func (s *service) work(ctx context.Context, job *jobs.Run) error {
	var args jobArgs
	if err := job.Decode(&args); err != nil {
		return err
	}
	w := &worker{service: s, job: job}
	err := w.read(ctx, func(ctx context.Context, tx store.Tx) (err error) {
		if w.branch, err = s.branch(ctx, tx, args.Branch); err == nil {
			w.run, err = w.branch.run(args.Kind, args.Number)
		}
		return err
	})
	if fault.Is(err, fault.NotFound) { // the branch was deleted
		return nil
	}
	if err != nil || w.run.State != Running || w.run.JobID != job.ID {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel(nil)
	wg.Go(func() { cancel(w.keepLease(ctx)) })
	err = w.step(ctx)
	faults := fault.List(err)
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case err != nil && (len(faults) == 0 || fault.Is(err, fault.Unavailable)):
		return err
	}
	return w.commit(ctx, func(ctx context.Context, tx store.Tx, r *Run) error {
		if r.State, r.FinishedAt = Done, new(s.Now().UTC()); len(faults) > 0 {
			r.State, r.Error, r.Result.Passed = Failed, faults[0].Message+": "+faults[0].Remedy, false
		}
		return nil
	})
}

func (w *worker) step(ctx context.Context) (err error) {
	if w.run.Kind == KindRollBack {
		return w.rollBack(ctx)
	}
	if w.run.Kind == acquisition.Kind {
		return w.statement(ctx)
	}
	if p := w.branch.Package; p.Number != w.run.Package || p.State != Ready {
		return conflict("the run's package has been replaced or deleted", "start a new run")
	}
	if w.pack, err = w.open(ctx, nil, w.branch.ID, w.branch.Package); err != nil {
		return err
	}
	if w.run.nextAccount == 0 {
		if err := w.restart(ctx); err != nil {
			return err
		}
	}
	switch w.run.Kind {
	case KindMap:
		return w.mapPackage(ctx)
	case KindCheck:
		return w.check(ctx)
	case KindParallel:
		return w.parallel(ctx)
	}
	return w.load(ctx)
}

// restart removes what an earlier attempt or pass has listed.
func (w *worker) restart(ctx context.Context) (err error) {
	w.pending = nil
	for more := w.run.nextLine > 0; more && err == nil; {
		err = w.commit(ctx, func(ctx context.Context, tx store.Tx, r *Run) (err error) {
			more, err = deleteLines(ctx, tx, r.lists())
			return err
		})
	}
	w.run.Result = Result{Currency: w.run.Result.Currency}
	return err
}

// keepLease returns when ctx ends or the job is lost.
func (w *worker) keepLease(ctx context.Context) error {
	for loop.Sleep(ctx, heartbeat) {
		if err := w.fenced(ctx, func(context.Context, store.Tx) error { return nil }); errors.Is(err, jobs.ErrLost) {
			return err
		}
	}
	return nil
}

func (w *worker) fenced(ctx context.Context, fn func(context.Context, store.Tx) error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		p.Done, p.Total = w.done.Load(), w.total.Load()
		return fn(ctx, tx)
	})
}

// errCommitted ends an attempt whose step is repeated although it was committed. The next attempt reads the run again.
var errCommitted = errors.New("the outcome of a step was unknown")

// commit stores the pending lines, and whatever fn does to the database and to a copy of the run, in one transaction.
func (w *worker) commit(ctx context.Context, fn func(context.Context, store.Tx, *Run) error) error {
	var r Run
	err := w.fenced(ctx, func(ctx context.Context, tx store.Tx) error {
		r = w.run
		r.Result = r.Result.clone()
		same, err := db.Value[bool](ctx, tx, "read a run's position", `SELECT next_account = $4 AND next_line = $5 FROM branch_runs
			WHERE branch = $1 AND kind = $2 AND number = $3`, r.Branch, r.Kind, r.Number, r.nextAccount, r.nextLine)
		if err != nil {
			return err
		} else if !same {
			return errCommitted
		}
		if err := w.insertLines(ctx, tx, &r, w.pending); err != nil {
			return err
		}
		if err := fn(ctx, tx, &r); err != nil {
			return err
		}
		return saveRun(ctx, tx, &r)
	})
	if err == nil {
		w.run, w.pending = r, nil
	}
	return err
}

func (w *worker) read(ctx context.Context, fn func(context.Context, store.Tx) error) error {
	_, err := store.Read(ctx, w.DB, "branches.work", func(ctx context.Context, tx store.Tx) (bool, error) { return true, fn(ctx, tx) })
	return err
}

// emit adds lines to the run.
func (w *worker) emit(ctx context.Context, lines ...line) error {
	if w.pending = append(w.pending, lines...); len(w.pending) < linesAtOnce {
		return nil
	}
	return w.commit(ctx, func(context.Context, store.Tx, *Run) error { return nil })
}

func (r *Result) clone() Result {
	out := *r
	out.Counts, out.Totals, out.Notes = maps.Clone(r.Counts), slices.Clone(r.Totals), slices.Clone(r.Notes)
	out.Bills = maps.Clone(r.Bills)
	return out
}

func (r *Result) count(name string, n int) {
	if r.Counts == nil {
		r.Counts = map[string]int64{}
	}
	r.Counts[name] += int64(n)
}

// loaded is how many accounts a wave has moved.
func (r *Result) loaded() int64 { return r.Counts[Equal] + r.Counts[Differs] }
