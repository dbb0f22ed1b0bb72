package sales

import (
	"cmp"
	"context"
	"time"

	"meridian/central/fault"
	"meridian/central/office/care"
	"meridian/central/office/db"
	"meridian/central/office/internal/timeline"
	"meridian/central/store"
)

// instant returns when an order with a date is carried out, or the zero time for at once. A plan change does not carry
// over a fee that is credited in full: without a date it waits for that fee's end, and otherwise it is refused.
func (s *service) instant(ctx context.Context, tx store.Tx, o *record, date string) (time.Time, error) {
	at, err := s.requestedInstant(ctx, tx, o, date)
	if err != nil {
		return at, err
	}
	reuse, err := s.reuseOf(ctx, tx, o, at)
	switch {
	case reuse.Until.IsZero():
		return at, err
	case date == "" && s.DataKey.Err() == nil:
		return s.ifAhead(justBefore(reuse.Until)), nil
	}
	return at, fault.New(fault.Conflict, "date", date, "the running fee is credited in full, so it cannot pay for another plan",
		"change the plan at the end of the period")
}

// reuseOf returns what an order would carry over of credited fees at an instant, or now if that is zero.
func (s *service) reuseOf(ctx context.Context, tx store.Tx, o *record, at time.Time) (none timeline.Reuse, _ error) {
	if o.Process != PlanChange || o.Offering == "" {
		return none, nil
	}
	at = cmp.Or(at, s.Now())
	credited, err := db.Value[bool](ctx, tx, "look for credited fees", `SELECT EXISTS (SELECT 1
		FROM published.subscriptions AS s JOIN published.fee_lines AS l ON l.account = s.account AND l.subscription = s.id
		WHERE s.id = $1 AND l.corrects_line > 0)`, o.Subscription)
	if !credited {
		return none, err
	}
	sub, err := s.liveService(ctx, tx, o)
	if err != nil {
		return none, err
	}
	x, err := care.Position(ctx, tx, s.Env, &sub)
	if err != nil {
		return none, err
	}
	to, err := timeline.OnSale(ctx, tx, o.Offering, at)
	if err != nil {
		return none, err
	}
	return timeline.ReusedByChange(ctx, tx, s.Env, sub.ID, &x, to, at)
}

// chargedAgain returns the debit that follows a plan change which carries over credited days. It is empty without one.
func (s *service) chargedAgain(ctx context.Context, d draft) (string, error) {
	return store.Read(ctx, s.DB, "sales.reused", func(ctx context.Context, tx store.Tx) (string, error) {
		reuse, err := s.reuseOf(ctx, tx, d.record, d.at)
		if reuse.Amount == 0 {
			return "", err
		}
		return reuse.Amount.String(), err
	})
}
