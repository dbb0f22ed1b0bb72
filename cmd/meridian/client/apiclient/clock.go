package apiclient

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"time"
)

// clockPatience is how long AwaitClock goes on without a response, as while the centre restarts.
const clockPatience = time.Minute

// Clock is the response of GET /v1/clock.
type Clock struct {
	Now     time.Time `json:"now"`
	Zone    string    `json:"zone"`
	Sandbox bool      `json:"sandbox"`
	Advance struct {
		State   string    `json:"state"`
		From    time.Time `json:"from"`
		To      time.Time `json:"to"`
		Waiting string    `json:"waiting"`
		Summary []struct {
			Kind     string `json:"kind"`
			Count    int64  `json:"count"`
			Amount   string `json:"amount"`
			Currency string `json:"currency"`
		} `json:"summary"`
	} `json:"advance"`
}

// Advancing reports whether an advance is under way.
func (c *Clock) Advancing() bool {
	return c.Advance.State == "advancing" || c.Advance.State == "stopping"
}

// Clock returns the installation's time.
func (c *Client) Clock(ctx context.Context) (out Clock, err error) {
	err = c.get(ctx, "/v1/clock", &out)
	return out, err
}

// AdvanceClock moves a sandbox's clock to an instant, and returns when all that was due has happened.
func (c *Client) AdvanceClock(ctx context.Context, to time.Time) error {
	if err := c.post(ctx, "/v1/clock/advance", rand.Text(), map[string]time.Time{"to": to}, nil); err != nil {
		return err
	}
	clock, err := c.AwaitClock(ctx, func(Clock) {})
	if err == nil && clock.Advance.State != "done" {
		err = fmt.Errorf("the advance was stopped at %s", clock.Now.Format(time.RFC3339))
	}
	return err
}

// AwaitClock returns when no advance is under way. It calls progress with each state before that.
func (c *Client) AwaitClock(ctx context.Context, progress func(Clock)) (Clock, error) {
	for heard, pause := time.Now(), 15*time.Millisecond; ; pause = min(pause+pause/16, 200*time.Millisecond) {
		clock, err := c.Clock(ctx)
		refusal, refused := errors.AsType[*APIError](err)
		switch {
		case err == nil && !clock.Advancing():
			return clock, nil
		case err == nil:
			heard = time.Now()
			progress(clock)
		case refused && refusal.Status < http.StatusInternalServerError, time.Since(heard) > clockPatience:
			return clock, err
		}
		select {
		case <-ctx.Done():
			return clock, ctx.Err()
		case <-time.After(pause):
		}
	}
}
