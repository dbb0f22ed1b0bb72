package changes

import (
	"context"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/timeline"
)

// maxDaysBack bounds the date of a connection or a termination in the past.
const maxDaysBack = 90

// pastInstant returns when a service is taken to have started or ended, or the zero time unless that is before today.
// A start has the present time of day, so that the days up to now are whole also for a fee by anniversary.
func (s *service) pastInstant(ctx context.Context, tx store.Tx, o *record, date string) (at time.Time, _ error) {
	day, _ := time.Parse(time.DateOnly, date) // dayOf reports a bad one
	if day.IsZero() || o.Channel != "" || o.Process != NewConnection && o.Process != Termination {
		return at, nil
	}
	zone, err := s.zoneOf(ctx, tx, o.Offering)
	if err != nil {
		return at, err
	}
	now := s.Now().In(zone)
	switch today := invoices.Day(now); {
	case !day.Before(today):
		return at, nil
	case day.Before(today.AddDate(0, 0, -maxDaysBack)):
		return at, fault.Bad("date", date, "the day is more than 90 days ago",
			"choose a later day, and adjust the rest by hand")
	}
	at = time.Date(day.Year(), day.Month(), day.Day(), now.Hour(), now.Minute(), now.Second(), 0, zone)
	if o.Process == Termination {
		sub, err := s.liveService(ctx, tx, o)
		if err != nil {
			return at, err
		}
		at, day = time.Date(day.Year(), day.Month(), day.Day(), 23, 59, 59, 0, zone), day.AddDate(0, 0, 1)
		if at.UnixMicro() < sub.CreatedAt {
			return at, fault.Bad("date", date, "the service was entered after this day",
				"choose a later day, and adjust the rest by hand")
		}
	}
	open, err := entities.OpenDate(ctx, tx, day)
	if err == nil && !open.Equal(day) {
		err = fault.New(fault.Conflict, "date", date, "the day is in a closed month",
			"choose a later day, and adjust the rest by hand")
	}
	return at.UTC(), err
}

// setFirstDay has the region charge a backdated start, if it can.
func (s *service) setFirstDay(ctx context.Context, tx store.Tx, o *record, sub *accounts.NewSubscription) error {
	if o.past.IsZero() {
		return nil
	}
	inRegion, err := care.StartsInRegion(ctx, tx, s.Env, sub, o.Promotion, o.past)
	if inRegion {
		sub.FirstDay = o.past.Unix()
	}
	return err
}

// chargePastDays books the fees for the days before today, unless the region charges them.
func (s *service) chargePastDays(ctx context.Context, tx store.Tx, o *record, sub *accounts.NewSubscription) error {
	if o.past.IsZero() || sub.FirstDay != 0 {
		return nil
	}
	fees, err := timeline.PastFees(ctx, tx, s.Env, o.Offering, o.Promotion, o.past)
	if err != nil {
		return err
	}
	for _, fee := range fees {
		if err := s.Billing.BookPastFee(ctx, tx, o.Account, o.Subscription, fee); err != nil {
			return err
		}
	}
	return nil
}
