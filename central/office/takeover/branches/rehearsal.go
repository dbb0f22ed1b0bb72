package branches

import (
	"cmp"
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/runs"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/settings"
	"meridian/central/office/kit/tz"
	"meridian/central/office/platform/sandbox"
)

// A rehearsal is an ordinary wave of all accounts and an ordinary advance of a sandbox's clock. A job starts the advance
// when the wave has ended. Another is due at the advance's end, and notes what has happened to each account.
const (
	advanceJob = "branches.rehearsal_advance"
	outcomeJob = "branches.rehearsal_outcome"
)

// States of a rehearsal, beside Done and Failed.
const (
	NotStarted = "not_started"
	Moving     = "moving"
	Advancing  = "advancing"
)

// Rehearsal is a cut-over of a whole branch in a sandbox, and the time after it.
type Rehearsal struct {
	Sandbox  bool      `doc:"Only a sandbox can rehearse." json:"sandbox"`
	State    string    `enum:"not_started,moving,advancing,done,failed" json:"state"`
	Error    string    `doc:"Why its wave failed." json:"error,omitempty"`
	Wave     int64     `json:"wave,omitempty"`
	From     time.Time `doc:"The cut-over." json:"from,omitzero"`
	To       time.Time `json:"to,omitzero"`
	HeldBack int64     `doc:"Accounts that could not move. The wave's problems say why." json:"held_back"`
	Accounts int64     `json:"accounts"`
	Charged  int64     `doc:"How many of the accounts were charged." json:"charged"`
	Dunned   int64     `json:"dunned"`
	CutOff   int64     `json:"cut_off"`

	BillingOff     bool `doc:"Scheduled billing is off, so no new invoice falls due." json:"billing_off,omitempty"`
	CollectionsOff bool `doc:"No collections policy is active, so nobody is dunned." json:"collections_off,omitempty"`
}

// RehearsalRequest is the request of POST /v1/branches/{id}/rehearsal.
type RehearsalRequest struct {
	Ref
	Months int `doc:"How far the clock advances. The default is 1." json:"months,omitempty" maximum:"12" minimum:"0"`
}

// rehearsalRecord is the stored rehearsal, and the arguments of its jobs.
type rehearsalRecord struct {
	Rehearsal
	Branch    string `json:"Branch"`
	Months    int    `json:"Months"`
	FirstWave int64  `json:"FirstWave"` // of the branch's first rehearsal
}

func (r *rehearsalRecord) save(ctx context.Context, tx store.Tx) error {
	return settings.Save(ctx, tx, sandbox.StateRow("rehearsal/"+r.Branch), r)
}

type rehearser struct {
	*service
	advance sandbox.Advancer
	zone    *time.Location
}

// RegisterRehearsal adds the routes and jobs of rehearsals. advance starts an advance of the sandbox's clock.
func RegisterRehearsal(env *feature.Env, advance func(context.Context, store.Tx, time.Time) error) {
	s := &rehearser{&service{Env: env}, advance, tz.Of(env.Installation)}
	env.Jobs.Register(jobs.Kind{Name: advanceJob, Run: jobs.Steps(s.advanceAfterWave)})
	env.Jobs.Register(jobs.Kind{Name: outcomeJob, Run: jobs.Steps(s.noteOutcomes)})
	api.Post(env.API, writeOp("/{id}/rehearsal", "rehearse-branch",
		"In a sandbox, move all accounts and advance the clock past the cut-over", access.JobsManage),
		onBranch(s.service, s.begin))
	readtx.Get(env, readOp("/{id}/rehearsal", "get-branch-rehearsal", "Get the state and the counts of a rehearsal"), onBranch(s.service, s.show))
	readtx.Get(env, readOp("/{id}/rehearsal/accounts", "list-branch-rehearsal-accounts", "List who was charged, dunned or cut off in a rehearsal"),
		onBranch(s.service, s.listOutcomes))
}

func loadRehearsal(ctx context.Context, tx store.Tx, branch string) (rehearsalRecord, error) {
	return settings.Load(ctx, tx, sandbox.StateRow("rehearsal/"+branch), rehearsalRecord{Branch: branch, Rehearsal: Rehearsal{State: NotStarted}})
}

func (s *rehearser) show(ctx context.Context, c *call, _ Ref) (Rehearsal, error) {
	r, err := loadRehearsal(ctx, c.tx, c.branch.ID)
	if r.Sandbox = s.Sandbox != nil; err != nil || r.State == Done {
		return r.Rehearsal, err
	}
	return r.Rehearsal, r.readSettings(ctx, c.tx)
}

func (r *Rehearsal) readSettings(ctx context.Context, tx store.Tx) error {
	scheduled, err := runs.Scheduled(ctx, tx)
	if err != nil {
		return err
	}
	active, err := collections.Active(ctx, tx)
	r.BillingOff, r.CollectionsOff = !scheduled, !active
	return err
}

// begin starts the wave. After a finished rehearsal it only advances further: the clock never goes back, and the package
// has expired by then.
func (s *rehearser) begin(ctx context.Context, c *call, in RehearsalRequest) (Rehearsal, error) {
	if s.Sandbox == nil {
		return Rehearsal{}, conflict("a rehearsal needs a sandbox, and this is a production installation",
			"make a copy with meridian backup and meridian restore --sandbox, and rehearse there")
	}
	r, err := loadRehearsal(ctx, c.tx, in.Branch)
	switch {
	case err != nil:
		return Rehearsal{}, err
	case r.State == Moving || r.State == Advancing && s.Now().Before(r.To):
		return Rehearsal{}, conflict("a rehearsal of this branch is running",
			"wait until it has finished; if the clock was stopped, resume it with meridian ctl clock advance")
	case r.State == NotStarted || r.State == Failed:
		wave, err := s.moveAll(ctx, c)
		if err != nil {
			return Rehearsal{}, err
		}
		r.Wave, r.FirstWave, r.From = wave.Number, cmp.Or(r.FirstWave, wave.Number), cmp.Or(r.From, wave.CreatedAt)
	}
	r.Rehearsal, r.Months = Rehearsal{Sandbox: true, State: Moving, Wave: r.Wave, From: r.From}, max(in.Months, 1)
	if err := r.readSettings(ctx, c.tx); err != nil {
		return Rehearsal{}, err
	}
	return r.Rehearsal, s.next(ctx, c.tx, &r, advanceJob, s.Now())
}

func (s *rehearser) moveAll(ctx context.Context, c *call) (Run, error) {
	_, unchecked := c.branch.current(KindCheck)
	if err := cmp.Or(c.branch.ready(KindWave), unchecked, c.branch.noRollBackOpen()); err != nil {
		return Run{}, err
	}
	return s.start(ctx, c, KindWave, Request{Wave: &WaveRequest{Name: "Rehearsal", Rest: true, HoldBack: true, Override: "rehearsal"}})
}

// next stores the rehearsal, and enqueues its next job.
func (s *rehearser) next(ctx context.Context, tx store.Tx, r *rehearsalRecord, job string, at time.Time) error {
	if _, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: job, Args: r, RunAt: at}); err != nil {
		return err
	}
	return r.save(ctx, tx)
}

func (s *rehearser) advanceAfterWave(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var r rehearsalRecord
	if err := job.Decode(&r); err != nil {
		return err
	}
	b, err := s.branch(ctx, tx, r.Branch)
	if err != nil {
		return err
	}
	wave, err := b.run(KindWave, r.Wave)
	if err != nil {
		return err
	}
	p.Finished, r.HeldBack = true, wave.Result.Counts[Blocked]
	again := s.Now().Add(time.Second)
	switch {
	case wave.State == Running:
		return s.next(ctx, tx, &r, advanceJob, again)
	case wave.State != Done || b.Moved == 0:
		r.State, r.Error = Failed, cmp.Or(wave.Error, "no account could move: resolve the wave's problems")
		return r.save(ctx, tx)
	}
	// The extra day includes the fee that falls due a month after the cut-over, and the steps of that day.
	to := s.Now().In(s.zone).AddDate(0, r.Months, 1).Truncate(time.Second).UTC()
	if err := s.advance(ctx, tx, to); fault.Is(err, fault.Conflict) { // somebody else is advancing the clock
		return s.next(ctx, tx, &r, advanceJob, again)
	} else if err != nil {
		return err
	}
	r.State, r.To = Advancing, to
	return s.next(ctx, tx, &r, outcomeJob, to)
}
