// Package loop runs a feature's periodic work, and logs its failures in one way.
//
// Any server may run any loop, so a step must be safe beside the same step on another server.
// Work that must survive a restart is a job: see the package jobs.
package loop

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
)

// remindEvery is how often a loop that keeps failing logs its error again.
const remindEvery = 10 * time.Minute

// Step does one round of work. After an error it is called again at the next tick.
type Step func(ctx context.Context) error

// Loop is periodic work.
type Loop struct {
	Name   string // says in the log what is delayed, such as "check the clocks of tickets"
	Every  time.Duration
	AtOnce bool   // take the first step at the start, instead of after Every
	Wake   Signal // optional: takes a step before its time
	Step   Step
	// FirstOnly leaves the work to the first server of the roster, because two would only repeat each other.
	FirstOnly bool
	// When says in SQL whether there is work. The loop then takes a step only if there is, or if the last one failed.
	// Every loop that would read the database to find out needs it. Its Every is the loop's.
	When feature.Probe

	// While a sandbox's clock advances, a loop is paused, and its Step is called at each stop of the clock instead.
	Next     agenda.Next // optional: makes the clock stop
	Awaited  bool        // jobs wait for this loop, so it is not paused
	RealTime bool        // the work has nothing to do with business time, so an advance leaves the loop alone
}

// Start runs l for as long as the server runs. Call it while the feature registers. After a restore it waits, unless
// package hold lists it as an exception.
func Start(env *feature.Env, l Loop) {
	if env.Holds != nil && !hold.Continues(l.Name) {
		l.Step = unlessHeld(env, l.Step)
	}
	if step := l.Step; l.FirstOnly {
		l.Step = func(ctx context.Context) error {
			if !env.Roster.First() {
				return nil
			}
			return step(ctx)
		}
	}
	if env.Agenda != nil && !l.RealTime {
		l.Step = l.onAgenda(env.Agenda)
	}
	l = l.Watched(env)
	env.Run(func(ctx context.Context) { l.Run(ctx, env.Log) })
}

// unlessHeld makes a step wait after a restore. The error has it tried again at each tick.
func unlessHeld(env *feature.Env, step Step) Step {
	if env.Sandbox != nil {
		return step
	}
	return func(ctx context.Context) error {
		state, err := store.Read(ctx, env.DB, "loop.held", env.Holds.Load)
		switch {
		case err != nil:
			return err
		case state.Holds(hold.Background):
			return hold.ErrHeld
		}
		return step(ctx)
	}
}

// Watched returns the loop, woken by its When. Start does that; call it only for a loop that is Run otherwise.
func (l Loop) Watched(env *feature.Env) Loop {
	if !l.probed() {
		return l
	}
	if l.When.Every = l.Every; l.Wake == nil {
		l.Wake = NewSignal()
	}
	env.When(l.When, l.Wake.Poke)
	return l
}

func (l Loop) probed() bool { return len(l.When.Due) > 0 || l.When.State != "" }

// onAgenda adds the loop to the agenda, and returns the step for the loop's own ticks. The two never overlap.
func (l Loop) onAgenda(a *agenda.Agenda) Step {
	var mu sync.Mutex
	step := func(ctx context.Context) error {
		mu.Lock()
		defer mu.Unlock()
		return l.Step(ctx)
	}
	a.Add(agenda.Task{Name: l.Name, Step: step, Next: l.Next})
	if l.Awaited {
		return step
	}
	return func(ctx context.Context) error {
		if !a.Begin() {
			return nil
		}
		defer a.End()
		return step(ctx)
	}
}

// Run takes steps until ctx ends. It logs the first failure, a reminder while the steps keep failing, and the recovery.
func (l Loop) Run(ctx context.Context, log *slog.Logger) {
	tick := time.NewTicker(l.Every)
	defer tick.Stop()
	var logged time.Time // zero while the steps succeed
	for wait := !l.AtOnce; ; wait = true {
		if wait {
			poll := tick.C
			if l.probed() && logged.IsZero() {
				poll = nil
			}
			select {
			case <-ctx.Done():
				return
			case <-poll:
			case <-l.Wake:
			}
		}
		switch err := l.Step(ctx); {
		case ctx.Err() != nil:
			return
		case err == nil && !logged.IsZero():
			logged = time.Time{}
			log.Info("background work has resumed", "work", l.Name)
		case err != nil && (logged.IsZero() || time.Since(logged) >= remindEvery):
			logged = time.Now()
			log.Warn("background work failed and will be tried again", "work", l.Name, "error", err)
		}
	}
}

// Drain returns a step that takes batches for as long as more are waiting.
func Drain(batch func(ctx context.Context) (more bool, err error)) Step {
	return func(ctx context.Context) error {
		for ctx.Err() == nil {
			if more, err := batch(ctx); err != nil || !more {
				return err
			}
		}
		return ctx.Err()
	}
}

// Signal wakes a loop.
type Signal chan struct{}

// NewSignal returns a signal for one loop.
func NewSignal() Signal { return make(Signal, 1) }

// Poke asks for one more step. It never blocks, so it suits store.Tx.AfterCommit.
func (s Signal) Poke() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// Sleep waits for d, and reports false if ctx ended first.
func Sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-timer.C:
		return true
	}
}
