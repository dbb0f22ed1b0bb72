package changes

import (
	"context"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/customers/timeline"
)

// instant returns when an order with a date is carried out, or the zero time for at once. A plan change does not carry
// over a fee that is credited in full: without a date it waits for that fee's end, and otherwise it is refused.
func (s *service) instant(ctx context.Context, tx store.Tx, o *record, date string) (time.Time, error) {
	at, err := s.requestedInstant(ctx, tx, o, date)
	if err != nil {
		return at, err
	}
	if o.Process != PlanChange || o.Offering == "" {
		return at, nil
	}
	if at, err = s.atFullValue(ctx, tx, o, date, at); err != nil {
		return at, err
	}
	reuse, err := timeline.ReusedByOrder(ctx, tx, s.Env, o.Subscription, o.Offering, at)
	switch {
	case reuse.Until.IsZero():
		return at, err
	case date == "" && s.DataKey.Err() == nil:
		return s.ifAhead(justBefore(reuse.Until)), nil
	}
	return at, fault.New(fault.Conflict, "date", date, "the running fee is credited in full, so it cannot pay for another plan",
		"change the plan at the end of the period")
}

// atFullValue does the same for a change that would carry unused days over at a wrong value.
func (s *service) atFullValue(ctx context.Context, tx store.Tx, o *record, date string, at time.Time) (time.Time, error) {
	refusal := s.checkCarriedValue(ctx, tx, o, at)
	if !fault.Is(refusal, fault.Conflict) || date != "" || s.DataKey.Err() != nil {
		return at, refusal
	}
	end, err := s.requestedInstant(ctx, tx, o, PeriodEnd)
	if fault.Is(err, fault.Invalid) { // no period is running
		return at, refusal
	}
	if err != nil {
		return at, err
	}
	return end, s.checkCarriedValue(ctx, tx, o, end)
}

func (s *service) checkCarriedValue(ctx context.Context, tx store.Tx, o *record, at time.Time) error {
	if s.Billing == nil {
		return nil
	}
	return s.Billing.CheckCarriedValue(ctx, tx, o.Subscription, o.Offering, at)
}
