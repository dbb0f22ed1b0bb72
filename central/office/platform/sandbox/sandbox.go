// Package sandbox moves the clock of a sandbox forward, and does on the way all that falls due. See
// docs/development/design/sandbox.md.
package sandbox

import (
	"context"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/settings"
	"meridian/central/office/kit/tz"
)

// The states of an advance.
const (
	Advancing = "advancing"
	Stopping  = "stopping"
	Stopped   = "stopped"
	Done      = "done"
)

// Clock is the installation's time.
type Clock struct {
	Now     time.Time     `doc:"Business time: the real time, except in a sandbox." json:"now"`
	Zone    string        `doc:"The installation's time zone." json:"zone"`
	Sandbox bool          `json:"sandbox"`
	Advance *ClockAdvance `doc:"The running advance, or else the last one." json:"advance,omitempty"`
}

// ClockAdvance is one move of a sandbox's clock.
type ClockAdvance struct {
	State   string         `enum:"advancing,stopping,stopped,done" json:"state"`
	From    time.Time      `json:"from"`
	To      time.Time      `json:"to"`
	Without []string       `doc:"Regions that are not waited for." json:"without,omitempty"`
	Waiting string         `doc:"Why the clock cannot move on at the moment." json:"waiting,omitempty"`
	Summary []ClockSummary `doc:"What happened, once the advance is done or stopped. Needs jobs:read." json:"summary,omitempty"`
}

// record is the stored advance.
type record struct {
	ClockAdvance
	Ledgers []cursor    `json:"ledgers"` // at From
	Pace    agenda.Pace `json:"pace,omitzero"`
}

func (r *record) running() bool { return r.State == Advancing || r.State == Stopping }

func recordRow() settings.Row { return StateRow("advance") }

func loadRecord(ctx context.Context, tx store.Tx) (record, error) {
	return settings.Load(ctx, tx, recordRow(), record{})
}

type service struct {
	*feature.Env
	zone *time.Location
	wake loop.Signal

	mu      sync.Mutex
	waiting string
	cancel  context.CancelFunc // of the running advance, or of the last one
}

// Advancer starts to advance the clock to an instant, in the caller's transaction. It returns a conflict while another
// advance runs.
type Advancer func(ctx context.Context, tx store.Tx, to time.Time) error

// Register adds the routes, which production has too. In a sandbox it starts the worker that advances the clock.
func Register(env *feature.Env) Advancer {
	s := &service{Env: env, zone: tz.Of(env.Installation), wake: loop.NewSignal(), cancel: func() {}}
	op := func(path, id, summary, description string) api.Op {
		return api.Op{Path: path, ID: id, Summary: summary, Description: description, Tag: "Sandbox",
			Permission: access.JobsManage, Scope: api.National}
	}
	readtx.Get(env, api.Op{Path: "/v1/clock", ID: "get-clock", Summary: "Get the installation's time", Tag: "Sandbox",
		Permission: access.SignedIn, Scope: api.Filtered}, s.get)
	api.Post(env.API, op("/v1/clock/advance", "advance-clock", "Move a sandbox's clock forward",
		"It responds at once. GET /v1/clock shows the progress, and the state done when all that was due has happened. "+
			"Without to and by, it resumes the last advance."), s.start)
	api.Post(env.API, op("/v1/clock/stop", "stop-clock-advance", "Stop advancing a sandbox's clock",
		"The clock runs on at normal speed from where it is."), s.stop)
	s.demoRoutes()
	if env.Sandbox != nil {
		env.Agenda.Pause() // until serve knows whether an advance was under way when the server stopped
		env.Run(s.serve)
	}
	return func(ctx context.Context, tx store.Tx, to time.Time) error {
		_, err := s.start(ctx, tx, &api.Call{}, advanceRequest{To: to.Format(time.RFC3339)})
		return err
	}
}

func (s *service) get(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (Clock, error) {
	if s.Sandbox == nil {
		return s.show(c, record{}), nil
	}
	r, err := loadRecord(ctx, tx)
	return s.show(c, r), err
}

func (s *service) show(c *api.Call, r record) Clock {
	out := Clock{Now: s.Now().UTC().Truncate(time.Microsecond), Zone: s.zone.String(), Sandbox: s.Sandbox != nil}
	if r.State == "" {
		return out
	}
	out.Advance = &r.ClockAdvance
	if !c.User.Can(access.JobsRead) || len(c.User.Regions) > 0 {
		r.Summary = nil
	}
	if r.running() {
		s.mu.Lock()
		defer s.mu.Unlock()
		r.Waiting = s.waiting
	}
	return out
}

// load returns the last advance, or refuses a production installation.
func (s *service) load(ctx context.Context, tx store.Tx) (record, error) {
	if s.Sandbox == nil {
		return record{}, fault.New(fault.Conflict, "", "", "this is a production installation, whose clock cannot be moved",
			"make a sandbox with meridian up --sandbox or meridian restore --sandbox")
	}
	return loadRecord(ctx, tx)
}

type advanceRequest struct {
	To      string   `doc:"An instant in RFC 3339, or a date, which means its start in the installation's zone." json:"to,omitempty" maxLength:"40"`
	By      string   `doc:"A number with minutes, hours, days, weeks, months or years, such as 3months." json:"by,omitempty" maxLength:"40"`
	Without []string `doc:"Regions not to wait for, as if they were cut off." json:"without,omitempty" maxItems:"100"`
	agenda.Pace
}

func (s *service) start(ctx context.Context, tx store.Tx, c *api.Call, in advanceRequest) (Clock, error) {
	c.Object = "clock"
	last, err := s.load(ctx, tx)
	if err != nil {
		return Clock{}, err
	}
	now := s.Now().UTC().Truncate(time.Microsecond)
	to := last.To
	if in.To != "" || in.By != "" || last.State == "" || last.State == Done {
		if to, err = target(in.To, in.By, now.In(s.zone)); err != nil {
			return Clock{}, err
		}
	}
	if last.running() {
		if last.State == Advancing && to.Equal(last.To) && len(in.Without) == 0 {
			return s.show(c, last), nil
		}
		return Clock{}, fault.New(fault.Conflict, "", "", "the clock is advancing to "+last.To.In(s.zone).Format(time.RFC3339),
			"wait until it is there, or stop it with meridian ctl clock stop")
	}
	r := record{ClockAdvance: ClockAdvance{State: Advancing, From: now, To: to.UTC(), Without: in.Without}, Pace: in.Pace}
	for _, region := range in.Without {
		if _, err := s.Core.Registry.Epoch(ctx, tx, "without", region); err != nil {
			return Clock{}, err
		}
	}
	if r.Ledgers, err = s.ledgers(ctx, tx); err != nil {
		return Clock{}, err
	}
	tx.AfterCommit(s.wake.Poke)
	return s.show(c, r), settings.Save(ctx, tx, recordRow(), r)
}

func (s *service) stop(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (Clock, error) {
	c.Object = "clock"
	r, err := s.load(ctx, tx)
	if err != nil || !r.running() {
		return s.show(c, r), err
	}
	r.State = Stopping
	tx.AfterCommit(func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.cancel()
	})
	return s.show(c, r), settings.Save(ctx, tx, recordRow(), r)
}
