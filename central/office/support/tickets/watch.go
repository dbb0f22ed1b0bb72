package tickets

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/support/tickets/sla"
)

const (
	checkEvery = 15 * time.Second
	checkBatch = 500 // tickets in one check; the rest wait for the next
)

// Check records the warnings, breaches and ends of waiting that are due. Every server runs it by itself. Each ticket
// has its own serializable transaction, so nothing is recorded twice, and one failure holds up no other ticket.
func (s *Service) Check(ctx context.Context) error {
	ids, err := store.Read(ctx, s.env.DB, "tickets.due", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "find tickets to check",
			`SELECT id FROM tickets WHERE state IN ('open', 'waiting') AND check_at <= $1 ORDER BY check_at LIMIT $2`, s.now(), checkBatch)
	})
	for _, id := range ids {
		failure := s.env.DB.Do(ctx, "tickets.check", func(ctx context.Context, tx store.Tx) error {
			_, err := s.edit(ctx, tx, System(), id, (*record).endWaiting)
			return err
		})
		if failure != nil {
			err = fmt.Errorf("check ticket %s: %w", id, failure)
		}
	}
	return err
}

// endWaiting closes a ticket whose customer is silent. A dispute returns to its queue, to be decided.
func (t *record) endWaiting() error {
	if t.State != Waiting || t.now.Sub(t.UpdatedAt) < WaitPeriod {
		return nil
	}
	if t.add(entry{by: System(), kind: stepSilent}); t.Disputed {
		return t.move(System(), Open)
	}
	return t.move(System(), Closed)
}

// catchUp saves what has happened to a ticket since its last change: alerts, and the credit of its disputed line.
func (s *Service) catchUp(ctx context.Context, tx store.Tx, t *record) error {
	for _, a := range t.Timer.Advance(t.now) {
		e := entry{by: System(), kind: a.Clock + "_" + a.Level, internal: true, event: EventWarning, data: map[string]string{"clock": a.Clock}}
		if a.Level == sla.Warning {
			t.add(e)
			continue
		}
		e.event = EventBreached
		t.add(e)
		if err := s.escalate(ctx, tx, t); err != nil {
			return err
		}
		if err := proposePenalty(ctx, tx, t, a.Clock); err != nil {
			return err
		}
	}
	if err := s.endIfCredited(ctx, tx, t); err != nil || len(t.pending) == 0 {
		return err
	}
	return s.save(ctx, tx, t)
}

// escalate assigns a ticket to the user whom its policy names today, if that user can work on it.
func (s *Service) escalate(ctx context.Context, tx store.Tx, t *record) error {
	policy, err := s.policy(ctx, tx, t.Timer.Policy.ID)
	if err != nil || policy.EscalateTo == "" || policy.EscalateTo == t.Assignee {
		return err
	}
	if err = s.checkAssignee(ctx, tx, "", policy.EscalateTo, t); fault.Is(err, fault.Invalid) {
		return nil
	}
	t.Assignee = policy.EscalateTo
	t.add(entry{by: System(), kind: stepEscalated, value: t.Assignee, internal: true})
	return err
}
