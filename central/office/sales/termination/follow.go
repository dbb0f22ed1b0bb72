package termination

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/internal/pure/feed"
)

const (
	pollEvery = time.Second
	pollBatch = 20
	// The longest times between two attempts. The second applies where a person must act, which wakes the termination.
	longestWait = 5 * time.Minute
	longestIdle = 24 * time.Hour
)

// follow advances the terminations that are due. They are no jobs, because they may wait for weeks without failing.
func (s *Service) follow(ctx context.Context) error {
	for now := s.env.Now(); ; {
		due, err := store.Read(ctx, s.env.DB, "termination.due", func(ctx context.Context, tx store.Tx) ([]Termination, error) {
			return read(ctx, tx, `next_at IS NOT NULL AND next_at <= $1 ORDER BY next_at LIMIT $2`, now, pollBatch)
		})
		advanced := false
		for i := range due {
			// Each failure is logged here, because the termination's page sends staff to the log for the cause.
			err := s.attempt(ctx, &due[i])
			if err != nil && ctx.Err() == nil && !errors.Is(err, store.ErrUnavailable) { // the database has its own alarms
				s.env.Log.Warn("a termination cannot advance, and will be tried again", slog.Any("error", err))
			}
			advanced = advanced || err == nil
		}
		if len(due) < pollBatch || !advanced {
			return err
		}
	}
}

// attempt first sets the time of the next attempt. So other servers skip this one, and a crash only delays it.
func (s *Service) attempt(ctx context.Context, t *Termination) error {
	now := s.env.Now()
	wait := min(max(now.Sub(t.RequestedAt)/10, pollEvery), longestIdle)
	if !t.Invoiced() || t.Waiting != "" || t.Problem != "" {
		wait = min(wait, longestWait)
	}
	claimed, err := store.Run(ctx, s.env.DB, "termination.claim", func(ctx context.Context, tx store.Tx) (int64, error) {
		return db.Exec(ctx, tx, "claim a termination", `UPDATE terminations SET next_at = $3 WHERE id = $1 AND next_at <= $2`, t.ID, now, now.Add(wait))
	})
	if err != nil || claimed == 0 {
		return err
	}
	if err = s.advance(ctx, t); err == nil {
		return nil
	}
	problem := "the centre's log has the cause"
	if faults := fault.List(err); len(faults) > 0 {
		problem = faults[0].Message + ": " + faults[0].Remedy
	}
	return errors.Join(fmt.Errorf("termination %s: %w", t.ID, err), s.env.DB.Do(ctx, "termination.problem", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "note a termination's problem", `UPDATE terminations SET problem = $3, next_at = least(next_at, $4::TIMESTAMPTZ)
			WHERE id = $1 AND state = $2`, t.ID, t.State, problem, now.Add(longestWait))
		return err
	}))
}

// wake makes the accounts' open terminations due now.
func (s *Service) wake(ctx context.Context, tx store.Tx, accounts []string) error {
	_, err := db.Exec(ctx, tx, "wake terminations", `UPDATE terminations SET next_at = $2
		WHERE account = ANY($1::TEXT[]) AND next_at IS NOT NULL`, accounts, s.env.Now())
	return err
}

// observe wakes the terminations of accounts that have lost a service or were paid out. It only marks fees for
// leaving early, because it runs while a region's ledger is booked.
func (s *Service) observe(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var changed []string
	for i := range changes {
		c := &changes[i]
		ended := c.Kind == observe.OrderExecuted && c.Action == string(feed.ActionTerminate)
		if ended {
			if err := s.watchPlainEnd(ctx, tx, c); err != nil {
				return err
			}
			if err := s.markFees(ctx, tx, c); err != nil {
				return err
			}
		}
		if ended || c.Kind == observe.AdjustmentPosted && c.Action == string(payments.Payout) {
			changed = append(changed, c.Account)
		}
	}
	if len(changed) == 0 {
		return nil
	}
	return s.wake(ctx, tx, changed)
}
