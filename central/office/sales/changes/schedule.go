package changes

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// PeriodEnd is the date of a change at the end of the paid period.
const PeriodEnd = "period_end"

// Now is the date of a change that is carried out at once, also where the default would wait.
const Now = "now"

const (
	maxDaysAhead  = 365
	scheduleEvery = 2 * time.Second

	// An order that must come before a renewal is sent at least margin earlier, on a stop of the sandbox's clock.
	margin, clockStop = 5 * time.Minute, contract.ChangeLead * time.Second
)

func (s *service) zoneOf(ctx context.Context, tx store.Tx, offering string) (*time.Location, error) {
	plan, err := s.Core.Catalog.Latest(ctx, tx, "offering", offering)
	if err != nil {
		return nil, err
	}
	return zones.Load(zones.Latest, plan.Zone)
}

// requestedInstant returns the instant that an order's date stands for, or the zero time for at once.
func (s *service) requestedInstant(ctx context.Context, tx store.Tx, o *record, date string) (at time.Time, err error) {
	if o.past, err = s.pastInstant(ctx, tx, o, date); err != nil || !o.past.IsZero() {
		return at, err
	}
	switch {
	case date == "" && o.Process == PlanChange:
		return s.defaultInstant(ctx, tx, o)
	case date == "", date == Now:
		return at, nil
	case o.Process == Relocation:
		return at, fault.Bad("date", date, "a relocation takes no date", "activate it on the day of the move")
	case o.Process == NewConnection:
		return s.dayOf(ctx, tx, o.Offering, date, 0)
	}
	sub, err := s.liveService(ctx, tx, o)
	if err != nil {
		return at, err
	}
	if at, err = s.boundary(ctx, tx, o, &sub, date); err != nil || at.IsZero() {
		return at, err
	}
	early := o.Process == Termination // the next day, or period, would count as begun
	if !early {
		if early, err = s.renewsForGood(ctx, tx, &sub, at); err != nil {
			return at, err
		}
	}
	if early {
		at = justBefore(at)
	}
	return s.ifAhead(at), nil
}

func justBefore(at time.Time) time.Time { return at.Add(-margin).Truncate(clockStop) }

func (s *service) ifAhead(at time.Time) time.Time {
	if !at.After(s.Now()) {
		return time.Time{}
	}
	return at
}

// renewsForGood reports whether a fee that a plan change would not refund is renewed at an instant.
func (s *service) renewsForGood(ctx context.Context, tx store.Tx, sub *accounts.Subscription, at time.Time) (bool, error) {
	end, whole, err := care.PeriodEnd(ctx, tx, s.Env, sub, at.Add(-time.Second))
	if err == nil && end.IsZero() {
		return s.mayRenewWhole(ctx, tx, sub, at)
	}
	if err != nil || !end.Equal(at) || whole {
		return end.Equal(at), err
	}
	line, err := timeline.LoadOne(ctx, tx, s.Env, sub)
	if err != nil {
		return false, err
	}
	until, err := line.KeptUntil(at.Unix() - 1)
	return until != 0, err
}

// mayRenewWhole reports whether a stopped service would be charged a whole calendar period at an instant, if it ran
// again by then.
func (s *service) mayRenewWhole(ctx context.Context, tx store.Tx, sub *accounts.Subscription, at time.Time) (bool, error) {
	x, err := care.Position(ctx, tx, s.Env, sub)
	if err != nil {
		return false, err
	}
	day, _ := x.Plan.Rating.Local(at.Unix())
	return slices.ContainsFunc(x.Plan.Recurring, func(r tariff.Recurring) bool {
		begin, _ := rating.Billing(&r, day, day)
		return r.Anchor == tariff.Calendar && !prorated(&r) && begin == day
	}), nil
}

func prorated(r *tariff.Recurring) bool {
	return r.Proration == tariff.ActualDays || r.Proration == tariff.Fixed30
}

// awaitsMidnight postpones a plan change that was to precede a renewal, if the service has none.
func (s *service) awaitsMidnight(ctx context.Context, tx store.Tx, o *record, sub *accounts.Subscription) (bool, error) {
	if o.Process != PlanChange || o.move != nil || !o.ScheduledAt.Add(clockStop).After(s.Now()) {
		return false, nil
	}
	x, err := care.Position(ctx, tx, s.Env, sub)
	if err != nil {
		return false, err
	}
	at := x.ChangeTime(o.ScheduledAt.Unix())
	if at == o.ScheduledAt.Unix() {
		return false, nil
	}
	o.ScheduledAt = new(time.Unix(at, 0))
	return true, nil
}

// defaultInstant returns when a plan change without a date is carried out. A plan that costs no more per day waits for
// the end of a paid period that is not refunded. A change that a takeover has brought waits if it would move the fee's
// day. Without the data key no order can wait.
func (s *service) defaultInstant(ctx context.Context, tx store.Tx, o *record) (at time.Time, _ error) {
	if canWait := s.DataKey.Err() == nil; !canWait {
		return at, nil
	}
	sub, err := s.liveService(ctx, tx, o)
	if err != nil {
		return at, err
	}
	from, err := bundles.InForce(ctx, tx, s.Env, sub.Offering)
	if err != nil {
		return at, err
	}
	to, err := bundles.InForce(ctx, tx, s.Env, o.Offering)
	if err != nil {
		return at, err
	}
	if o.Cause == orders.ByTakeover && beginsOwnPeriod(to) {
		end, _, err := care.PeriodEnd(ctx, tx, s.Env, &sub, s.Now())
		if err != nil || end.IsZero() {
			return at, err
		}
		return s.requestedInstant(ctx, tx, o, PeriodEnd)
	}
	if contract.Dearer(from, to) {
		return at, nil
	}
	until, err := care.NotRefundedUntil(ctx, tx, s.Env, &sub, s.Now())
	if err != nil || until.IsZero() {
		return at, err
	}
	return s.ifAhead(justBefore(until)), nil
}

// beginsOwnPeriod reports whether a change to a plan would move the day of the fee to the day of the change.
func beginsOwnPeriod(plan *tariff.Offering) bool {
	return slices.ContainsFunc(plan.Recurring, func(r tariff.Recurring) bool {
		return r.Anchor != tariff.Calendar && !prorated(&r) && r.Every != tariff.Period{Unit: tariff.Day, Count: 1}
	})
}

// boundary returns the first instant of a new plan, or without service. A termination's date is its last day.
func (s *service) boundary(ctx context.Context, tx store.Tx, o *record, sub *accounts.Subscription, date string) (time.Time, error) {
	if date == PeriodEnd {
		end, _, err := care.PeriodEnd(ctx, tx, s.Env, sub, s.Now())
		if err == nil && end.IsZero() {
			err = fault.Bad("date", date, "no paid period is running", "choose a day, or leave the date empty")
		}
		return end, err
	}
	if o.Process == Termination {
		return s.dayOf(ctx, tx, sub.Offering, date, 1)
	}
	return s.dayOf(ctx, tx, sub.Offering, date, 0)
}

// dayOf returns the start of a day, or of a later one, in a plan's time zone. For today it returns the zero time.
func (s *service) dayOf(ctx context.Context, tx store.Tx, offering, date string, later int) (at time.Time, _ error) {
	zone, err := s.zoneOf(ctx, tx, offering)
	if err != nil {
		return at, err
	}
	now := s.Now().In(zone)
	day, err := time.Parse(time.DateOnly, date)
	switch today := now.Format(time.DateOnly); {
	case err != nil:
		return at, fault.Bad("date", date, "this is not a date", "write it as 2027-07-01")
	case date < today || date > now.AddDate(0, 0, maxDaysAhead).Format(time.DateOnly):
		return at, fault.Bad("date", date, "the day is in the past or too far ahead", "choose a day within the next 365 days")
	case date == today:
		return at, nil
	}
	day = day.AddDate(0, 0, later)
	if at = time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, zone); at.Day() != day.Day() { // the clocks skip midnight
		at = at.Add(time.Hour)
	}
	return at.UTC(), nil
}

// schedule leaves a confirmed order to the clock. Its region gets a copy when it is saved: see standby.go.
func (s *service) schedule(ctx context.Context, o *record, at time.Time) {
	o.ScheduledAt, o.DueAt, o.Assignee = &at, o.due(at), ""
	s.note(ctx, o, LogScheduled, "")
}
