package notify

import (
	"bytes"
	"context"
	"errors"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/send"
)

// States of ChannelHealth.
const (
	Unused  = "unused"
	Working = "working"
	Failing = "failing"
)

// A channel's queue pauses after a round in which nothing got through.
const (
	firstPause = 10 * time.Second // it doubles with each such round
	lastPause  = 5 * time.Minute
)

// ChannelHealth says how a channel's last attempts went. A refused recipient is not the channel's failure.
type ChannelHealth struct {
	Health      string     `doc:"Since the connection was last changed." enum:"unused,working,failing" json:"health"`
	WorkedAt    *time.Time `doc:"The last success, to within a minute." json:"worked_at,omitempty"`
	LastError   string     `doc:"It stays after the channel works again." json:"last_error,omitempty" needs:"personal:read"`
	LastErrorAt *time.Time `json:"last_error_at,omitempty"`
}

// health is a channel's stored health. It is zero until the channel is used.
type health struct {
	Failures                        int64
	PausedUntil, WorkedAt, FailedAt *time.Time
	Error                           string
}

func loadHealth(ctx context.Context, tx store.Tx, name Channel) (health, error) {
	h, err := db.Row[health](ctx, tx, "read a channel's health",
		`SELECT failures, paused_until, worked_at, failed_at, error FROM notification_health WHERE channel = $1`, string(name))
	if errors.Is(err, store.ErrNotFound) {
		return health{}, nil
	}
	return h, err
}

func (h health) paused(now time.Time) bool { return h.PausedUntil != nil && h.PausedUntil.After(now) }

func (h health) view() ChannelHealth {
	out := ChannelHealth{Health: Unused, WorkedAt: h.WorkedAt, LastError: h.Error, LastErrorAt: h.FailedAt}
	if h.Failures > 0 {
		out.Health = Failing
	} else if h.WorkedAt != nil {
		out.Health = Working
	}
	return out
}

// HealthOf returns the health of a channel, or of another connection that has used RecordHealth under its own name.
func HealthOf(ctx context.Context, tx store.Tx, name Channel) (ChannelHealth, error) {
	h, err := loadHealth(ctx, tx, name)
	return h.view(), err
}

// RecordHealth stores the result of one use of a connection. A nil failure is a success.
func RecordHealth(ctx context.Context, tx store.Tx, name Channel, now time.Time, failure error) error {
	if failure != nil {
		return round{problem: send.Quote(failure.Error())}.store(ctx, tx, name, now)
	}
	return round{worked: true}.store(ctx, tx, name, now)
}

// ResetHealth forgets the health of a connection whose settings have changed.
func ResetHealth(ctx context.Context, tx store.Tx, name Channel) error {
	_, err := db.Exec(ctx, tx, "reset a channel's health", `DELETE FROM notification_health WHERE channel = $1`, string(name))
	return err
}

// resume ends a channel's pause, because a person has asked for an attempt.
func resume(ctx context.Context, tx store.Tx, name Channel) error {
	_, err := db.Exec(ctx, tx, "end a channel's pause",
		`UPDATE notification_health SET paused_until = NULL WHERE channel = $1 AND paused_until IS NOT NULL`, string(name))
	return err
}

// round is what some simultaneous attempts say about their channel. It is zero if they say nothing.
type round struct {
	worked  bool
	problem string
	wait    time.Duration // that the other side has asked for
}

// roundOf judges one attempt. An HTTP gateway's refusal does not say whose fault it is, so it counts against the
// channel: an empty prepaid account there must not fail the whole queue unseen.
func (c *channel) roundOf(l *letter, err error) round {
	ofMessage := errors.Is(err, send.ErrRejected) || errors.Is(err, send.ErrDeferred)
	switch {
	case err == nil:
		return round{worked: true}
	case ofMessage && (c.name != SMS || c.usesSMPP()):
		return round{}
	}
	return round{problem: l.problem(err), wait: send.RetryAfter(err)}
}

func (r round) and(other round) round {
	return round{r.worked || other.worked, max(r.problem, other.problem), max(r.wait, other.wait)}
}

func (r round) store(ctx context.Context, tx store.Tx, name Channel, now time.Time) error {
	h, err := loadHealth(ctx, tx, name)
	if err != nil || r.problem == "" && h.Failures == 0 && h.WorkedAt != nil && now.Sub(*h.WorkedAt) < time.Minute {
		return err
	}
	if r.worked {
		h.Failures, h.PausedUntil, h.WorkedAt = 0, nil, &now
	}
	if r.problem != "" {
		h.FailedAt, h.Error = &now, r.problem
	}
	if !r.worked || r.wait > 0 {
		if !h.paused(now) { // several servers may report one failure
			h.Failures++
		}
		pause := max(min(firstPause<<min(max(h.Failures-1, 0), 10), lastPause), r.wait)
		if until := now.Add(pause); !h.paused(until) {
			h.PausedUntil = &until
		}
	}
	_, err = db.Exec(ctx, tx, "store a channel's health", `INSERT INTO notification_health (channel, failures, paused_until, worked_at, failed_at, error)
		VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT (channel) DO UPDATE SET failures = excluded.failures, paused_until = excluded.paused_until,
			worked_at = excluded.worked_at, failed_at = excluded.failed_at, error = excluded.error`,
		string(name), h.Failures, h.PausedUntil, h.WorkedAt, h.FailedAt, h.Error)
	return err
}

// recordRound stores a round, unless it failed with settings that have been replaced since.
func (s *Service) recordRound(ctx context.Context, tx store.Tx, c *channel, r round) error {
	if r == (round{}) {
		return nil
	}
	if r.problem != "" {
		stored, err := s.storedChannels(ctx, tx)
		current := stored[c.name]
		if err != nil || current == nil || current.connection() != c.connection() || !bytes.Equal(current.sealed, c.sealed) {
			return err
		}
	}
	return r.store(ctx, tx, c.name, s.env.Now())
}

// observe stores what an attempt outside the queue says about its channel.
func (s *Service) observe(ctx context.Context, c *channel, l *letter, failure error) {
	if s.env.Sandbox != nil || errors.Is(ctx.Err(), context.Canceled) {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	s.report(ctx, s.env.DB.Do(ctx, "notify.health", func(ctx context.Context, tx store.Tx) error {
		return s.recordRound(ctx, tx, c, c.roundOf(l, failure))
	}))
}
