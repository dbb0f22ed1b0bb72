package changes

import (
	"context"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/customers/timeline"
)

// instant returns when a saved order with a date is carried out, or the zero time for at once. It refuses an order
// that would break a rule then.
func (s *service) instant(ctx context.Context, tx store.Tx, o *record, date string) (at time.Time, err error) {
	if at, err = s.chooseInstant(ctx, tx, o, date); err != nil || o.Process == Relocation { // it has only recheck
		return at, err
	}
	if at.IsZero() {
		o.ScheduledAt = nil // recheck reads it
	}
	c := o.candidate(asked)
	c.at, c.date = at, date
	return at, s.check(ctx, tx, c)
}

// chooseInstant returns the instant of an order's date. A plan change without a date waits while the rules would
// refuse to carry its unused days over, or the balance does not cover it. Without the data key no order can wait.
func (s *service) chooseInstant(ctx context.Context, tx store.Tx, o *record, date string) (time.Time, error) {
	at, err := s.requestedInstant(ctx, tx, o, date)
	mayWait := date == "" && o.Process == PlanChange && o.Offering != "" && s.DataKey.Err() == nil
	if err != nil || !mayWait {
		return at, err
	}
	if at, err = s.atFullValue(ctx, tx, o, at); err != nil {
		return at, err
	}
	until, err := s.creditedUntil(ctx, tx, o.Subscription, o.Offering, at)
	switch {
	case err != nil:
		return at, err
	case !until.IsZero():
		return s.ifAhead(justBefore(until)), nil
	case !at.IsZero() || !o.Cause.Rules().SetUp:
		return at, nil
	}
	short, err := s.shortfall(ctx, tx, o.candidate(asked))
	if err != nil && len(fault.List(err)) == 0 { // the rules report a refusal
		return at, err
	}
	if short.ToPay == 0 {
		return at, nil
	}
	o.shortfall = short.ToPay
	return s.requestedInstant(ctx, tx, o, PeriodEnd)
}

// creditedUntil returns the end of a running period that credit notes keep from paying for a plan, or the zero time.
func (s *service) creditedUntil(
	ctx context.Context, tx store.Tx, subscription, offering string, at time.Time,
) (time.Time, error) {
	reuse, err := timeline.ReusedByOrder(ctx, tx, s.Env, subscription, offering, at)
	if err != nil || !reuse.Credited || !reuse.Until.IsZero() {
		return reuse.Until, err
	}
	return s.creditedDownUntil(ctx, tx, subscription, offering, at)
}

// atFullValue postpones a change that would carry unused days over at a wrong value to the end of the period.
func (s *service) atFullValue(ctx context.Context, tx store.Tx, o *record, at time.Time) (time.Time, error) {
	refusal := s.Billing.CheckCarriedValue(ctx, tx, o.Subscription, o.Offering, at)
	if !fault.Is(refusal, fault.Conflict) {
		return at, refusal
	}
	end, err := s.requestedInstant(ctx, tx, o, PeriodEnd)
	if fault.Is(err, fault.Invalid) { // no period is running
		return at, refusal
	}
	return end, err
}
