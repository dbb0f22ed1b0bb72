package sandbox

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/loop"
	"meridian/central/office/kit/settings"
)

const (
	// grid is the least distance between two stops. Midnight is on it in every zone. The stops do not depend on where
	// an advance begins or ends, so one long advance and several short ones give the same result.
	grid = 15 * time.Minute
	// retryEvery is the pause after a failure.
	retryEvery = 250 * time.Millisecond
)

// serve carries out advances until ctx ends. It begins and ends with the office's background work paused.
func (s *service) serve(ctx context.Context) {
	s.insist(ctx, func() error { return s.DB.Do(ctx, "sandbox.reclaim", s.Jobs.Reclaim) })
	for ctx.Err() == nil {
		s.advanceIfAsked(ctx)
		if ctx.Err() != nil {
			return
		}
		s.Agenda.Resume()
		select {
		case <-ctx.Done():
		case <-s.wake:
		}
		s.Agenda.Pause()
	}
}

// advanceIfAsked takes the stored advance to its end. If the server stops first, the clock stays held, and the next
// start continues there.
func (s *service) advanceIfAsked(ctx context.Context) {
	moving, cancel := context.WithCancel(ctx)
	defer cancel()
	s.mu.Lock()
	s.cancel = cancel
	s.mu.Unlock()

	var r record
	s.insist(ctx, func() (err error) {
		r, err = store.Read(ctx, s.DB, "sandbox.advance", loadRecord)
		return err
	})
	agenda.SetPace(s.Agenda, r.Pace)
	if r.State == Advancing {
		p := &pass{service: s, without: r.Without}
		s.insist(moving, func() error { return p.run(moving, r.To) })
	}
	arrived := r.State == Advancing && moving.Err() == nil
	if s.insist(ctx, s.Sandbox.Clock.Release); !r.running() || ctx.Err() != nil {
		return
	}
	if r.State, r.Summary = Stopped, s.summarise(ctx, &r); arrived {
		r.State = Done
	}
	s.insist(ctx, func() error {
		return s.DB.Do(ctx, "sandbox.advanced", func(ctx context.Context, tx store.Tx) error {
			return settings.Save(ctx, tx, recordRow(), r)
		})
	})
}

// insist repeats try until it succeeds or ctx ends. Work is never skipped: the clock waits, and the API says why.
func (s *service) insist(ctx context.Context, try func() error) {
	defer s.waitFor("")
	for ctx.Err() == nil {
		err := try()
		if err == nil || ctx.Err() != nil {
			return
		}
		if s.waitFor(err.Error()) {
			s.Log.Warn("the sandbox's clock waits", "error", err)
		}
		loop.Sleep(ctx, retryEvery)
	}
}

func (s *service) waitFor(reason string) (changed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed, s.waiting = reason != s.waiting, reason
	return changed
}

// pass is one advance on its way.
type pass struct {
	*service
	without []string
	fed     map[string]uint64 // by region, the end of its feed when it was last settled
	renewal []time.Time       // the regions' next due times
}

// run goes from stop to stop. It first finishes the stop that the clock is at, so it can be called again after a failure.
func (p *pass) run(ctx context.Context, to time.Time) error {
	for stop := p.Now(); ; {
		if err := p.Sandbox.Clock.Hold(stop); err != nil {
			return err
		}
		last := !stop.Before(to)
		if err := p.settle(ctx, last); err != nil {
			return err
		}
		if last {
			return p.arrive(ctx)
		}
		p.waitFor("")
		due, err := store.Read(ctx, p.DB, "sandbox.next", p.dueTimes)
		if err != nil {
			return err
		}
		if stop = nextStop(p.Now().In(p.zone), agenda.PaceOf(p.Agenda).Days(), due); stop.After(to) {
			stop = to
		}
	}
}

func (p *pass) arrive(ctx context.Context) error {
	if agenda.PaceOf(p.Agenda).PostponeChores {
		return nil
	}
	for _, task := range p.Agenda.Tasks() {
		if task.Arrive == nil {
			continue
		}
		if err := task.Arrive(ctx); err != nil {
			return fmt.Errorf("%s: %w", task.Name, err)
		}
	}
	return nil
}

// settle does all that is due now: first in the regions, then the loops' steps, then the jobs by kind. Whatever the
// centre tells a region is carried out and booked before the next kind of job runs.
func (p *pass) settle(ctx context.Context, chores bool) error {
	p.fed = nil // time has passed, so every region is asked
	for again := true; again; {
		if err := p.settleRegions(ctx); err != nil {
			return err
		}
		for _, task := range p.Agenda.Tasks() {
			if task.Step == nil {
				continue
			}
			if err := task.Step(ctx); err != nil {
				return fmt.Errorf("%s: %w", task.Name, err)
			}
		}
		err := p.Jobs.Fire(ctx, chores)
		if err == nil {
			again, err = p.runJobs(ctx)
		}
		if err != nil {
			return fmt.Errorf("run jobs: %w", err)
		}
	}
	return ctx.Err()
}

// runJobs runs due jobs until none is left or a region has something new to apply. It reports whether either happened.
func (p *pass) runJobs(ctx context.Context) (busy bool, _ error) {
	for {
		if _, moved, err := p.feeds(ctx); err != nil || moved {
			return true, err
		}
		if ran, err := p.Jobs.RunKind(ctx); err != nil || !ran {
			return busy, err
		}
		busy = true
	}
}

func (p *pass) dueTimes(ctx context.Context, tx store.Tx) ([]time.Time, error) {
	next, err := p.Jobs.Next(ctx, tx)
	if err != nil {
		return nil, err
	}
	due := []time.Time{next}
	if agenda.PaceOf(p.Agenda).Days() == 1 { // otherwise the regions renew on time as if cut off, and report at the next stop
		due = append(due, p.renewal...)
	}
	for _, task := range p.Agenda.Tasks() {
		if task.Next == nil {
			continue
		}
		if next, err = task.Next(ctx, tx); err != nil {
			return nil, fmt.Errorf("%s: %w", task.Name, err)
		}
		due = append(due, next)
	}
	return due, nil
}

// nextStop returns the first point of the grid after now by which something is due, or a day has begun in now's zone
// whose number since 1970 is a multiple of stride.
func nextStop(now time.Time, stride int, due []time.Time) time.Time {
	const secondsPerDay = 86400
	today := int(time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, time.UTC).Unix() / secondsPerDay)
	next := startOfDay(now.Year(), now.Month(), now.Day()+stride-today%stride, now.Location())
	for _, at := range due {
		if !at.IsZero() && at.Before(next) {
			next = at
		}
	}
	if !next.After(now) {
		return now.Truncate(grid).Add(grid)
	}
	return next.Add(grid - 1).Truncate(grid)
}
