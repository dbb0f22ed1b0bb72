package plant

import (
	"context"
	"errors"
	"time"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/internal/process/clockfile"
)

const (
	clockFile = "sandbox.clock"
	// clockTolerance is how far from the machine's clock a sandbox still has the real time. A node corrects the dates
	// of a NAS by whole seconds, so it then leaves them alone.
	clockTolerance = 200 * time.Millisecond
)

// History is the past of a sandbox that began before the present.
type History struct {
	End   time.Time `json:"end"`   // the present when the directory was made; zero if there is no history
	Steps int       `json:"steps"` // how many are done
	Done  bool      `json:"done"`  // the clock has reached the present
}

// Pending reports whether the clock has yet to reach the present.
func (h History) Pending() bool { return !h.End.IsZero() && !h.Done }

func (p *Plant) makeSandbox() error {
	if p.cfg.SandboxStart.IsZero() {
		return nil
	}
	p.Sandbox, p.History.End = true, p.cfg.HistoryEnd
	return clockfile.Create(p.path(clockFile), p.cfg.SandboxStart)
}

// sandboxClock is the value of the configuration key sandbox_clock.
func (s State) sandboxClock() string {
	if s.Sandbox {
		return clockFile
	}
	return ""
}

// HasRealTime reports whether the system's clock is the machine's. It is not in a sandbox that has been advanced.
func (s State) HasRealTime() (bool, error) {
	if !s.Sandbox {
		return true, nil
	}
	clock, err := clockfile.Open(s.path(clockFile))
	if err != nil {
		return false, err
	}
	now := time.Now()
	return !clock.Held() && clock.At(now).Sub(now).Abs() <= clockTolerance, clock.Close()
}

// AdvanceTo moves a sandbox's clock to an instant, unless it is there or nearly. It first lets an advance end that an
// interrupted run has left.
func (p *Plant) AdvanceTo(ctx context.Context, to time.Time) error {
	clock, err := p.Centre.AwaitClock(ctx, func(apiclient.Clock) {})
	if err != nil || to.Sub(clock.Now) < time.Minute {
		return err
	}
	return p.Centre.AdvanceClock(ctx, to)
}

// ReachPresent advances a sandbox that is in the past until it has the machine's time. An advance alone ends behind,
// by the time that it took. So the last stretch is taken on the clock itself, while the centre is not moving it.
func (p *Plant) ReachPresent(ctx context.Context) (err error) {
	if err := p.AdvanceTo(ctx, time.Now()); err != nil {
		return err
	}
	clock, err := clockfile.Open(p.path(clockFile))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, clock.Close()) }()
	for now := time.Now(); now.Sub(clock.At(now)) > clockTolerance/2 && ctx.Err() == nil; now = time.Now() {
		if err := errors.Join(clock.Hold(now), clock.Release()); err != nil {
			return err
		}
	}
	return ctx.Err()
}
