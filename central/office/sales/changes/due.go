package changes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/sales/mass/placed"
	"meridian/internal/pure/feed"
)

// carryOutDue sends the scheduled orders whose time has come.
func (s *service) carryOutDue(ctx context.Context) error {
	const due = `SELECT id FROM sales_orders AS o WHERE state = 'open' AND scheduled_at <= $1
		AND NOT ` + placed.Withdrawn + ` ORDER BY scheduled_at, number`
	return s.sendUntil(ctx, due, s.Now())
}

// sendUntil sends the orders that a query finds for an instant. One that breaks a rule by then returns to the clerks.
func (s *service) sendUntil(ctx context.Context, query string, until time.Time) error {
	due, err := store.Read(ctx, s.DB, "sales.due", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "list due orders", query, until)
	})
	if err != nil || len(due) == 0 {
		return err
	}
	if err := s.DataKey.Err(); err != nil {
		return err
	}
	var failures []error
	for _, id := range due {
		err := s.whenDue(ctx, id, until, s.sendDue)
		if faults := fault.List(err); len(faults) > 0 && faults[0].Code != fault.Unavailable {
			err = s.whenDue(ctx, id, until, func(ctx context.Context, tx store.Tx, o *record) error {
				o.ScheduledAt, o.Date = nil, ""
				s.note(ctx, o, LogFailed, faults[0].Message)
				if o.move != nil {
					return s.dropMove(ctx, tx, o, faults[0].Message)
				}
				return nil
			})
		}
		if err != nil {
			failures = append(failures, fmt.Errorf("order %s: %w", id, err))
		}
	}
	return errors.Join(failures...)
}

// whenDue changes an order, unless it was cancelled, withdrawn, postponed or sent by another server meanwhile.
func (s *service) whenDue(ctx context.Context, id string, until time.Time,
	do func(context.Context, store.Tx, *record) error) error {
	return s.DB.Do(ctx, "sales.carry_out", func(ctx context.Context, tx store.Tx) error {
		if err := store.ByKey(ctx, tx); err != nil {
			return err
		}
		o, err := s.load(ctx, tx, access.Principal{}, id)
		if err != nil || o.ScheduledAt == nil || o.ScheduledAt.After(until) {
			return err
		}
		withdrawn, err := db.Value[bool](ctx, tx, "find a withdrawal",
			`SELECT `+placed.Withdrawn+` FROM sales_orders AS o WHERE id = $1`, id)
		if err != nil {
			return err
		}
		if withdrawn {
			return nil
		}
		if err := s.adopt(ctx, tx, o); err != nil {
			return err
		}
		if err := do(ctx, tx, o); err != nil {
			return err
		}
		return s.save(ctx, tx, o)
	})
}

func (s *service) sendDue(ctx context.Context, tx store.Tx, o *record) error {
	if done, err := s.catchUp(ctx, tx, o); done || err != nil {
		return err
	}
	if o.Process != NewConnection {
		sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", o.Subscription)
		if err != nil {
			return err
		}
		if o.Region = sub.Home; sub.Terminated {
			s.note(ctx, o, LogCancelled, serviceEnded)
			return s.undo(ctx, tx, o)
		}
		if waits, err := s.awaitsMidnight(ctx, tx, o, &sub); waits || err != nil {
			return err
		}
	}
	if replaced, err := s.givesWay(ctx, tx, o); err != nil {
		return err
	} else if replaced {
		o.replaced = true
		s.note(ctx, o, LogCancelled, "another change has replaced it")
		return s.undo(ctx, tx, o)
	}
	if o.move != nil {
		return s.sendMove(ctx, tx, o, *o.ScheduledAt)
	}
	if o.ScheduledAt.After(s.Now()) {
		o.notBefore = o.ScheduledAt.Unix()
	}
	if o.Process == Termination && s.Now().Sub(*o.ScheduledAt) >= margin { // the next day has begun, or soon will
		o.past = *o.ScheduledAt
	}
	return s.send(ctx, tx, o)
}

// countDue counts the scheduled orders that wait for the release after a restore.
func (s *service) countDue(ctx context.Context, tx store.Tx, _ time.Time) (int64, error) {
	return db.Value[int64](ctx, tx, "count due orders",
		`SELECT count(*) FROM sales_orders WHERE state = 'open' AND scheduled_at <= $1`, s.Now())
}

// watchEnds makes the scheduled order of a service that has ended due, which cancels it.
func (s *service) watchEnds(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var ended []string
	for i := range changes {
		if c := &changes[i]; c.Kind == observe.OrderExecuted && c.Action == string(feed.ActionTerminate) {
			ended = append(ended, c.Subscription)
		}
	}
	if len(ended) == 0 {
		return nil
	}
	_, err := db.Exec(ctx, tx, "drop the orders of ended services",
		`UPDATE sales_orders SET scheduled_at = $2 WHERE scheduled_at IS NOT NULL
		AND id IN (SELECT sales_order FROM sales_holds WHERE kind IN ('subscription', 'imposed') AND value = ANY($1::TEXT[]))`,
		ended, s.Now())
	return err
}
