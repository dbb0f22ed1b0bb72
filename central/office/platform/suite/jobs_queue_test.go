package suite_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/database/testdb"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/testkit"
)

// jobWorld is a database whose every first commit fails, and a clock that moves only when told. It has no centre.
type jobWorld struct {
	t     *testing.T
	db    *cockroach.DB
	clock atomic.Int64
}

func newJobWorld(t *testing.T) *jobWorld {
	t.Helper()
	cfg := cockroach.DefaultConfig()
	cfg.BeforeCommit = cockroach.FailFirstCommit
	w := &jobWorld{t: t}
	w.clock.Store(time.Date(2026, time.March, 10, 12, 0, 0, 0, time.UTC).UnixNano())
	var err error
	w.db, err = cockroach.Open(t.Context(), testdb.Used(t), cfg)
	testkit.Must(w.t, err)
	t.Cleanup(w.db.Close)
	testkit.Must(w.t, w.db.Migrate(t.Context()))
	return w
}

func (w *jobWorld) pass(d time.Duration) { w.clock.Add(int64(d)) }

func (w *jobWorld) queue(kinds ...jobs.Kind) *jobs.Queue {
	cfg := jobs.DefaultConfig()
	cfg.Poll, cfg.MaxFailures = 20*time.Millisecond, 3
	q := jobs.New(cfg, jobs.Deps{DB: w.db, Now: func() time.Time { return time.Unix(0, w.clock.Load()) }, NewID: rand.Text, Log: slog.New(slog.DiscardHandler)})
	for _, k := range kinds {
		q.Register(k)
	}
	return q
}

func (w *jobWorld) serve(q *jobs.Queue) (stop func()) {
	ctx, cancel := context.WithCancel(w.t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { q.Serve(ctx) })
	stop = func() {
		cancel()
		wg.Wait()
	}
	w.t.Cleanup(stop)
	return stop
}

func (w *jobWorld) enqueue(q *jobs.Queue, id string) {
	testkit.Must(w.t, w.db.Do(w.t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := q.Enqueue(ctx, tx, jobs.Request{Kind: "count", ID: id})
		return err
	}))
}

func (w *jobWorld) change(how func(context.Context, store.Tx, string) (jobs.Job, error), id string) {
	testkit.Must(w.t, w.db.Do(w.t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := how(ctx, tx, id)
		return err
	}))
}

func (w *jobWorld) await(q *jobs.Queue, id string, state jobs.State, failures int64) (job jobs.Job) {
	w.t.Helper()
	testkit.Eventually(w.t, fmt.Sprintf("job %s is %s after %d failures", id, state, failures), func() bool {
		job, _ = store.Read(w.t.Context(), w.db, "test", func(ctx context.Context, tx store.Tx) (jobs.Job, error) { return q.Get(ctx, tx, id) })
		return job.State == state && job.Failures == failures
	})
	return job
}

func (w *jobWorld) number(sql string) int64 { return testkit.Value[int64](w.t, w.db, sql) }

const effects = `SELECT coalesce(sum(seq), 0)::INT8 FROM projection_cursors`

// count is a step that adds 1, 10 and 100 to a row, so a lost or repeated step shows in the sum.
func count(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	n := 1
	if p.Checkpoint != "" {
		n, _ = strconv.Atoi(p.Checkpoint)
	}
	p.Checkpoint, p.Done, p.Total, p.Finished = strconv.Itoa(n*10), p.Done+1, 3, n == 100
	_, err := db.Exec(ctx, tx, "count", `INSERT INTO projection_cursors AS c (region, epoch, seq, watermark) VALUES ($1, 1, $2, 0)
		ON CONFLICT (region, epoch) DO UPDATE SET seq = c.seq + excluded.seq`, job.ID, n)
	return err
}

func TestEachJobRunsOnceOnSeveralServers(t *testing.T) {
	w := newJobWorld(t)
	kind := jobs.Kind{Name: "count", Run: jobs.Steps(count)}
	q := w.queue(kind)
	rolledBack := errors.New("the business transaction fails")
	if err := w.db.Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		_, err := q.Enqueue(ctx, tx, jobs.Request{Kind: "count"})
		return errors.Join(err, rolledBack)
	}); !errors.Is(err, rolledBack) {
		t.Fatal(err)
	}
	for i := range 12 {
		w.enqueue(q, strconv.Itoa(i%10)) // two ids come twice
	}
	w.serve(q)
	w.serve(w.queue(kind))
	w.serve(w.queue()) // a version that does not know the kind
	for i := range 10 {
		if job := w.await(q, strconv.Itoa(i), jobs.Done, 0); job.Done != 3 || job.Attempt != 1 {
			t.Errorf("%+v", job)
		}
	}
	if got := w.number(effects); got != 1110 {
		t.Errorf("the effects sum to %d, want 1110", got)
	}
}

// pausing commits one step, waits for resume, and reports how the remaining steps ended.
func pausing() (kind jobs.Kind, paused, resume chan struct{}, ended chan error) {
	paused, resume, ended = make(chan struct{}), make(chan struct{}), make(chan error, 1)
	return jobs.Kind{Name: "count", Run: func(ctx context.Context, r *jobs.Run) error {
		if r.Attempt > 1 {
			return jobs.Steps(count)(ctx, r)
		}
		err := r.Commit(ctx, count)
		close(paused)
		select {
		case <-resume:
		case <-ctx.Done():
		}
		err = errors.Join(err, jobs.Steps(count)(ctx, r))
		ended <- err
		return err
	}}, paused, resume, ended
}

func TestAStalledAttemptIsFencedAfterItsLease(t *testing.T) {
	w := newJobWorld(t)
	kind, paused, resume, ended := pausing()
	stalled := &jobWorld{t: t, db: w.db} // its clock stands still, so it does not take the job over itself
	stalled.clock.Store(w.clock.Load())
	first := stalled.queue(kind)
	w.enqueue(first, "j")
	w.serve(first)
	<-paused
	w.pass(time.Minute)
	w.serve(w.queue(kind))
	w.await(first, "j", jobs.Done, 0)
	close(resume)
	if err := <-ended; !errors.Is(err, jobs.ErrLost) || w.number(effects) != 111 {
		t.Errorf("the old attempt ended with %v, and the effects sum to %d", err, w.number(effects))
	}
}

func TestAServerStopsItsSlowAttemptBeforeTheNext(t *testing.T) {
	w := newJobWorld(t)
	began, stopped, finish := make(chan struct{}), make(chan struct{}), make(chan struct{})
	var running atomic.Bool
	q := w.queue(jobs.Kind{Name: "count", Run: func(ctx context.Context, r *jobs.Run) error {
		switch {
		case r.ID != "slow":
			return nil
		case running.Swap(true):
			t.Error("two attempts run at once")
		case r.Attempt == 1:
			close(began)
			<-ctx.Done()
			close(stopped)
			<-finish // it is slow to notice
		}
		defer running.Store(false)
		return jobs.Steps(count)(ctx, r)
	}})
	w.enqueue(q, "slow")
	w.serve(q)
	<-began
	w.pass(time.Minute)
	<-stopped
	w.enqueue(q, "other")
	w.await(q, "other", jobs.Done, 0)
	close(finish)
	if job := w.await(q, "slow", jobs.Done, 0); job.Attempt != 2 || w.number(effects) != 111 {
		t.Errorf("the job is %+v, and the effects sum to %d", job, w.number(effects))
	}
}

// The first server takes no more jobs once it has begun, so only the second one could start the job again.
func TestTwoServersNeverRunAJobAtOnce(t *testing.T) {
	w := newJobWorld(t)
	began, stopped, finish := make(chan struct{}), make(chan struct{}), make(chan struct{})
	var running, busy atomic.Bool
	kind := jobs.Kind{Name: "count", Run: func(ctx context.Context, r *jobs.Run) error {
		switch {
		case r.ID != "slow":
			return nil
		case running.Swap(true):
			t.Error("two attempts run at once")
		case r.Attempt == 1:
			busy.Store(true)
			close(began)
			<-ctx.Done()
			close(stopped)
			select { // it is slow to notice
			case <-finish:
			case <-t.Context().Done():
			}
		}
		defer running.Store(false)
		return jobs.Steps(count)(ctx, r)
	}}
	second := w.queue(kind)
	kind.Here = func() bool { return !busy.Load() }
	first := w.queue(kind)
	w.enqueue(first, "slow")
	w.serve(first)
	<-began
	w.serve(second)
	for i := range 3 { // longer than two leases
		leaseEnd := w.await(first, "slow", jobs.Running, 0).RunAt
		w.pass(jobs.DefaultConfig().Lease - time.Second)
		testkit.Eventually(t, "the lease is extended", func() bool {
			return w.await(first, "slow", jobs.Running, 0).RunAt.After(leaseEnd)
		})
		<-stopped
		w.enqueue(second, strconv.Itoa(i))
		w.await(second, strconv.Itoa(i), jobs.Done, 0)
	}
	close(finish)
	if job := w.await(second, "slow", jobs.Done, 0); job.Attempt != 2 || job.Crashes != 0 || w.number(effects) != 111 {
		t.Errorf("the job is %+v, and the effects sum to %d", job, w.number(effects))
	}
}

func TestCancelStopsAndRetryResumes(t *testing.T) {
	w := newJobWorld(t)
	kind, paused, resume, ended := pausing()
	q := w.queue(kind)
	w.enqueue(q, "j")
	w.serve(q)
	<-paused
	w.change(q.Cancel, "j")
	close(resume)
	if err := <-ended; !errors.Is(err, jobs.ErrLost) || w.number(effects) != 1 {
		t.Fatalf("the cancelled attempt ended with %v, and the effects sum to %d", err, w.number(effects))
	}
	w.change(q.Retry, "j")
	if w.await(q, "j", jobs.Done, 0); w.number(effects) != 111 {
		t.Errorf("the effects sum to %d", w.number(effects))
	}
}

func TestAStoppingServerHandsItsJobBack(t *testing.T) {
	w := newJobWorld(t)
	kind, paused, _, _ := pausing()
	q := w.queue(kind)
	w.enqueue(q, "j")
	stop := w.serve(q)
	<-paused
	stop()
	w.serve(w.queue(kind)) // the clock stands still, so the lease does not end
	if w.await(q, "j", jobs.Done, 0); w.number(effects) != 111 {
		t.Errorf("the effects sum to %d", w.number(effects))
	}
}

// A crashed server is a queue whose attempt has made progress and then says nothing more.
func TestAJobThatWasRunningAtTwoCrashesIsParked(t *testing.T) {
	w := newJobWorld(t)
	running, repaired := make(chan struct{}), atomic.Bool{}
	kind := jobs.Kind{Name: "count", Run: func(ctx context.Context, r *jobs.Run) error {
		if repaired.Load() {
			return jobs.Steps(count)(ctx, r)
		}
		err := r.Commit(ctx, func(context.Context, store.Tx, *jobs.Job, *jobs.Progress) error { return nil })
		running <- struct{}{}
		<-ctx.Done()
		return errors.Join(err, ctx.Err())
	}}
	q := w.queue(kind)
	w.enqueue(q, "j")
	for range 3 { // orderly restarts
		stop := w.serve(w.queue(kind))
		<-running
		stop()
	}
	stop := w.serve(q)
	for range 3 { // leases that end while their server lives
		<-running
		w.pass(time.Minute)
	}
	<-running
	stop()
	var crashed sync.WaitGroup
	t.Cleanup(crashed.Wait)
	for crashes := range int64(jobs.MaxCrashes) {
		ended := make(chan error, 1)
		crashed.Go(func() {
			var err error
			for ran := true; ran && err == nil; { // a stop may have interrupted the daily purge, which then runs first
				ran, err = w.queue(kind).RunKind(t.Context())
			}
			ended <- err
		})
		select {
		case <-running:
		case err := <-ended:
			t.Fatalf("the job did not run after %d crashes: %v", crashes, err)
		}
		if job := w.await(q, "j", jobs.Running, 0); job.Crashes != crashes {
			t.Fatalf("want %d crashes: %+v", crashes, job)
		}
		w.pass(time.Minute)
	}
	w.serve(w.queue(kind))
	if job := w.await(q, "j", jobs.Failed, 1); !job.Parked || !job.CanRetry || !job.CanCancel || !strings.Contains(job.Error, "two crashes") {
		t.Errorf("%+v", job)
	}
	repaired.Store(true)
	w.change(q.Retry, "j")
	if job := w.await(q, "j", jobs.Done, 0); job.Parked || job.Crashes != 0 || w.number(effects) != 111 {
		t.Errorf("%+v; the effects sum to %d", job, w.number(effects))
	}
}

func TestBackOffUntilTheJobFails(t *testing.T) {
	w := newJobWorld(t)
	var repaired atomic.Bool
	q := w.queue(jobs.Kind{Name: "count", Run: jobs.Steps(func(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
		if err := count(ctx, tx, job, p); err != nil || p.Done == 1 || repaired.Load() {
			return err
		}
		if job.Attempt == 2 {
			panic("a defect")
		}
		return errors.New("no\x00 luck\xff")
	})})
	w.enqueue(q, "j")
	w.serve(q)
	for i, want := range []time.Duration{10 * time.Second, 20 * time.Second} {
		if got := w.await(q, "j", jobs.Queued, int64(i+1)).RunAt.Sub(q.Now()); got != want {
			t.Fatalf("back-off %s, want %s", got, want)
		}
		w.pass(want)
	}
	if job := w.await(q, "j", jobs.Failed, 3); job.Error != "no luck" || !job.CanRetry || w.number(effects) != 1 {
		t.Errorf("%+v; the effects sum to %d", job, w.number(effects))
	}
	repaired.Store(true)
	w.change(q.Retry, "j")
	if job := w.await(q, "j", jobs.Done, 0); job.Error != "" || w.number(effects) != 111 {
		t.Errorf("%+v; the effects sum to %d", job, w.number(effects))
	}
}

func TestSchedulesFireOncePerPeriodAndOutliveThePurge(t *testing.T) {
	w := newJobWorld(t)
	start := func() *jobs.Queue {
		q := w.queue()
		q.Schedule(jobs.Kind{Name: "daily", Run: jobs.Steps(count)}, jobs.Every(24*time.Hour))
		q.Schedule(jobs.Kind{Name: "once", Run: jobs.Steps(count)}, jobs.Once)
		w.serve(q)
		return q
	}
	q := start()
	start()
	settled := func(day string) {
		for _, id := range []string{"daily@" + day + "T000000Z", "jobs.purge@" + day + "T000000Z", "once@19700101T000000Z"} {
			w.await(q, id, jobs.Done, 0)
		}
	}
	settled("20260310")
	w.pass(40 * 24 * time.Hour)
	settled("20260419")
	start()
	w.pass(24 * time.Hour)
	settled("20260420")
	if got, left := w.number(effects), w.number(`SELECT count(*) FROM jobs`); got != 444 || left != 5 {
		t.Errorf("the effects sum to %d, want 444; %d jobs are left, want 5", got, left)
	}
}
