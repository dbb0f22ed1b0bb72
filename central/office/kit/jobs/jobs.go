// Package jobs runs durable background work and schedules on any server of the centre.
//
// A job is a row, enqueued in the business transaction. A server claims it for a lease and commits
// its work in steps. Each step checks the attempt number and stores the checkpoint in the step's own
// transaction, so a crash loses no step and repeats none.
package jobs

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/kit/agenda"
	"meridian/internal/pure/invariant"
)

// State is where a job stands.
type State string

// States. A job that waits for its next attempt is Queued.
const (
	Queued    State = "queued"
	Running   State = "running"
	Done      State = "done"
	Failed    State = "failed"
	Cancelled State = "cancelled"
)

// States lists every state.
func States() []State { return []State{Running, Queued, Failed, Done, Cancelled} }

// Job is one piece of background work.
type Job struct {
	ID         string     `json:"id"`
	Kind       string     `json:"kind"`
	State      State      `enum:"queued,running,done,failed,cancelled" json:"state"`
	Done       int64      `doc:"How much of the work is done, in the job's own unit." json:"done"`
	Total      int64      `doc:"How much work there is; 0 when that is not known." json:"total"`
	Attempt    int64      `doc:"How often a server has started the job." json:"attempt"`
	Failures   int64      `doc:"Attempts that failed since the last progress." json:"failures"`
	Crashes    int64      `doc:"How often a server crashed while it ran the job, since the last retry." json:"crashes,omitempty"`
	Parked     bool       `db:"-" doc:"The job is failed because it was running at two crashes. A person must retry or cancel it." json:"parked,omitempty"`
	Error      string     `doc:"Why the last attempt failed." json:"error,omitempty"`
	CreatedBy  string     `doc:"The login of the staff user. Absent for the centre's own jobs." json:"created_by,omitempty"`
	CreatedAt  time.Time  `json:"created_at"`
	RunAt      time.Time  `doc:"When a queued job may start, or when the lease of a running job ends." json:"run_at"`
	StartedAt  *time.Time `json:"started_at,omitempty"`
	FinishedAt *time.Time `json:"finished_at,omitempty"`
	CanCancel  bool       `db:"-" json:"can_cancel"`
	CanRetry   bool       `db:"-" json:"can_retry"`
	Args       string     `json:"-"` // JSON
}

const columns = `id, kind, state, done, total, attempt, failures, crashes, error, created_by, created_at, run_at, started_at, finished_at, args`

// Decode reads the job's arguments into v.
func (j *Job) Decode(v any) error {
	if err := json.Unmarshal([]byte(j.Args), v); err != nil {
		return fmt.Errorf("read the arguments of job %s: %w", j.ID, err)
	}
	return nil
}

// Kind is a kind of job.
type Kind struct {
	Name string // such as projection.rebuild
	// Run does the work, through Run.Commit. It is called again after an error or a crash, so an
	// effect outside the database may repeat. The job is done when Run returns nil.
	Run func(ctx context.Context, r *Run) error
	// Irrevocable says that the work continues whatever happens to the job, so it cannot be cancelled.
	Irrevocable bool
	// AnyOrder says that the order of these jobs changes no amount and no number, so a sandbox may run several at once.
	AnyOrder bool
	// Here is optional. While it returns false, this server leaves these jobs to the others.
	Here func() bool
}

// Config holds the limits of a queue.
type Config struct {
	Workers     int           // jobs of each lane that one server runs at once
	Poll        time.Duration // how often an idle server looks for due jobs
	Lease       time.Duration // the longest time between two commits of a job; then another server takes over
	Backoff     time.Duration // the wait after the first failure; it doubles with each further one
	MaxFailures int64         // failures without progress after which a job is Failed
	Retention   time.Duration // how long done and cancelled jobs are kept
}

// DefaultConfig gives up on a job after about 20 minutes of failures.
func DefaultConfig() Config {
	return Config{Workers: 4, Poll: time.Second, Lease: 30 * time.Second, Backoff: 10 * time.Second, MaxFailures: 8, Retention: 30 * 24 * time.Hour}
}

// Deps are what a queue works with.
type Deps struct {
	DB    store.Runner
	Now   func() time.Time
	NewID func() string
	Log   *slog.Logger
	// Agenda pauses Serve while a sandbox's clock advances. It is nil in production.
	Agenda *agenda.Agenda
	// Held is optional. It is given the kinds that are due, and returns the kinds that must not start.
	Held func(ctx context.Context, tx store.Tx, due []string) ([]string, error)
}

// Queue enqueues and runs jobs. Register and Schedule must be called before Serve.
type Queue struct {
	Deps
	cfg       Config
	kinds     map[string]Kind
	schedules []*schedule
	wake      chan struct{}
	watched   bool // see Watched
	// unsettled has the attempts of this server whose end is not stored, by job id. If such a lease ends, the job was slow
	// or the database was away, and nothing crashed.
	unsettled sync.Map
	// active has this server's newest *attempt of each job that it is running, by job id.
	active sync.Map

	completed, errors atomic.Uint64
}

// New builds a queue that purges its own old jobs daily.
func New(cfg Config, d Deps) *Queue {
	q := &Queue{Deps: d, cfg: cfg, kinds: map[string]Kind{}, wake: make(chan struct{}, 1)}
	q.ScheduleChore(Kind{Name: "jobs.purge", Run: Steps(q.purge)}, Every(24*time.Hour))
	return q
}

// Register adds a kind of job. A server claims only the kinds that it knows.
func (q *Queue) Register(k Kind) {
	_, taken := q.kinds[k.Name]
	invariant.Check(!taken && k.Name != "" && k.Run != nil, "the job kind %q is incomplete or registered twice", k.Name)
	q.kinds[k.Name] = k
}

// Kinds lists the registered kinds by name.
func (q *Queue) Kinds() []string { return slices.Sorted(maps.Keys(q.kinds)) }

// Request asks for a job.
type Request struct {
	Kind  string
	Args  any       // stored as JSON; must hold no personal data
	ID    string    // optional; nothing is enqueued if a job with this id exists
	RunAt time.Time // optional; the default is now

	periodEnd *time.Time
}

// Enqueue adds jobs in the caller's transaction and returns their ids.
func (q *Queue) Enqueue(ctx context.Context, tx store.Tx, requests ...Request) ([]string, error) {
	n, now := len(requests), q.Now()
	if n == 0 {
		return nil, nil
	}
	ids, args, runAt := make([]string, n), make([]string, n), make([]time.Time, n)
	for i, r := range requests {
		if _, known := q.kinds[r.Kind]; !known {
			return nil, fmt.Errorf("enqueue a job: the kind %q is not registered", r.Kind)
		}
		text, err := json.Marshal(r.Args)
		if err != nil {
			return nil, fmt.Errorf("encode the arguments of a job %s: %w", r.Kind, err)
		}
		ids[i], args[i], runAt[i] = r.ID, string(text), r.RunAt
		if r.ID == "" {
			ids[i] = q.NewID()
		}
		if r.RunAt.IsZero() {
			runAt[i] = now
		}
	}
	_, err := db.Exec(ctx, tx, "enqueue jobs", `INSERT INTO jobs (id, kind, args, run_at, period_end, state, created_by, created_at)
		SELECT id, kind, args, run_at, period_end, 'queued', $6::TEXT, $7::TIMESTAMPTZ
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TIMESTAMPTZ[], $5::TIMESTAMPTZ[]) AS t (id, kind, args, run_at, period_end)
		ON CONFLICT (id) DO NOTHING`,
		ids, db.Column(requests, func(r Request) string { return r.Kind }), args, runAt,
		db.Column(requests, func(r Request) *time.Time { return r.periodEnd }), access.AuthorsOf(ctx).Author, now)
	tx.AfterCommit(q.poke)
	return ids, err
}

// Watched replaces Serve's own polls for due jobs. The caller must call wake whenever the probe says so.
func (q *Queue) Watched() (_ cockroach.Probe, wake func()) {
	q.watched = true
	return cockroach.Probe{Every: q.cfg.Poll, Args: func() []any { return []any{q.Kinds(), q.Now()} },
		Due: []string{`SELECT 1 FROM jobs WHERE kind = ANY($1::TEXT[]) AND finished_at IS NULL AND run_at <= $2`}}, q.poke
}

// AnyFailed is the probe of failed jobs.
func AnyFailed() cockroach.Probe {
	return cockroach.Probe{Due: []string{`SELECT 1 FROM jobs WHERE state = 'failed'`}}
}

// poke makes Serve look for due jobs now.
func (q *Queue) poke() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// Totals returns how many jobs this server has completed, and how many of its attempts failed.
func (q *Queue) Totals() (completed, failedAttempts uint64) {
	return q.completed.Load(), q.errors.Load()
}
