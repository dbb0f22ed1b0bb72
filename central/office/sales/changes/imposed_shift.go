package changes

import (
	"cmp"
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
)

// watchRenewals gives a move its new date as soon as its service restarts, which can shift the renewals.
func (s *service) watchRenewals(ctx context.Context, tx store.Tx, e events.Event) error {
	ids, err := db.Values[string](ctx, tx, "find the moves of a service", `SELECT o.id
		FROM sales_holds AS h JOIN sales_orders AS o ON o.id = h.sales_order
		WHERE h.kind IN ('subscription', 'imposed') AND h.value = $1 AND o.move IS NOT NULL`, e.Subscription)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if err := s.replan(ctx, tx, id); err != nil {
			return err
		}
	}
	return nil
}

// replan checks a move before it is due.
func (s *service) replan(ctx context.Context, tx store.Tx, id string) error {
	o, err := s.load(ctx, tx, access.Principal{}, id)
	if err != nil {
		return err
	}
	if o.ScheduledAt == nil || !o.ScheduledAt.After(s.Now()) {
		return nil
	}
	if err := s.adopt(ctx, tx, o); err != nil {
		return err
	}
	replaced, err := s.givesWay(ctx, tx, o)
	if err != nil {
		return err
	}
	if o.move != nil && !replaced {
		if err := s.shiftMove(ctx, tx, o); err != nil {
			return err
		}
	}
	return s.save(ctx, tx, o)
}

// shiftMove schedules a move by its timing rule. A refusal waits for the move's day, because its cause may go away.
func (s *service) shiftMove(ctx context.Context, tx store.Tx, o *record) error {
	m, before := o.move, o.move.At
	m.First = cmp.Or(m.First, m.At)
	m.At = m.First
	planned, err := s.reviewMove(ctx, tx, o, s.Now())
	if refused := len(fault.List(err)) > 0; refused {
		m.At = before
		return nil
	}
	if err != nil {
		return err
	}
	m.At = planned.At
	if at := sendTime(&planned); !at.Equal(*o.ScheduledAt) {
		s.schedule(ctx, o, at)
	}
	return nil
}
