package changes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/pauses"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// correctPause replaces a pause with the right one. Days that were paused stay free, and past days that should have been
// paused are credited.
func (s *service) correctPause(ctx context.Context, tx store.Tx, c *correction) error {
	c.services, c.outcome.Result = []*corrected{{old: c.sub}}, resultUnpaused
	if c.Correction.Undo && !c.pause.Live() {
		return cannotCorrect(web.Mark("the pause is over, and its days are not charged"),
			web.Mark("if the customer is owed more, give a credit"))
	}
	if c.Correction.Undo {
		return nil
	}
	from, until := c.day(), c.startOf(cmp.Or(c.Correction.Until, c.date(time.Unix(c.pause.Until, 0))))
	if !until.After(from) {
		return fault.Bad("until", c.date(until), "the pause would end before it starts", "give a day after the first day")
	}
	c.outcome = outcome{Result: resultPaused, From: c.date(from), Until: c.date(until)}
	today := c.midnight(c.now, 0)
	if until.After(today) {
		others := slices.DeleteFunc(slices.Clone(c.pauses), func(p orders.Pause) bool { return p.ID == c.pause.ID })
		request := pauses.Request{Subscription: c.sub.ID, From: max(c.date(from), c.date(today)), Until: c.date(until),
			Reason: c.pause.Reason}
		right, err := pauses.Plan(request, others, c.now.In(c.zone))
		if err != nil {
			return err
		}
		c.away, until = append(c.away, right), today
	}
	return s.creditUnpaused(ctx, tx, c, c.served(from, until))
}

// served returns the parts of some past days in which the service had no pause.
func (c *correction) served(from, until time.Time) (days []timeline.Delay) {
	started := slices.DeleteFunc(slices.Clone(c.pauses), func(p orders.Pause) bool { return p.StartedAt == 0 })
	slices.SortFunc(started, func(a, b orders.Pause) int { return cmp.Compare(a.StartedAt, b.StartedAt) })
	add := func(to time.Time) {
		if to.After(until) {
			to = until
		}
		if to.After(from) {
			days = append(days, timeline.Delay{Date: from, Arrived: to})
		}
	}
	for _, p := range started {
		add(c.midnight(time.UnixMicro(p.StartedAt), 0))
		if resumed := c.midnight(time.UnixMicro(cmp.Or(p.EndedAt, c.now.UnixMicro())), 0); resumed.After(from) {
			from = resumed
		}
	}
	add(until)
	return days
}

// creditUnpaused credits some days to the service, and to the add-ons that pause with it.
func (s *service) creditUnpaused(ctx context.Context, tx store.Tx, c *correction, days []timeline.Delay) error {
	if len(days) == 0 {
		return nil
	}
	c.freeFrom = days[0].Date
	if c.freeFrom.Before(c.dated) {
		c.dated = c.freeFrom
	}
	plan, err := timeline.OnSale(ctx, tx, c.sub.Offering, c.now)
	if err != nil {
		return err
	}
	last := days[len(days)-1].Arrived
	charged := slices.ContainsFunc(c.periods, func(p *timeline.Period) bool {
		return p.Fee.Due == tariff.Arrears && !p.Until.Before(last)
	})
	if !charged && slices.ContainsFunc(plan.Recurring, inArrears) {
		return fault.New(fault.Conflict, "date", c.Correction.Date, web.Mark("the fee in arrears for these days is not charged yet"),
			web.Mark("pause from today, and then correct that pause"))
	}
	account, err := addons.Read(ctx, tx, s.Env, c.sub.Account)
	for _, sub := range account.Ending(nil, c.sub.ID) {
		c.services = append(c.services, &corrected{old: sub})
	}
	for _, x := range c.services {
		x.settlement.Paused = days
	}
	return err
}

// replacePause orders the right pause before it ends the wrong one, so that a service which stays paused is not started.
// It reports whether the region's answer to command must be awaited.
func (s *service) replacePause(ctx context.Context, tx store.Tx, c *correction, command string) (awaited bool, _ error) {
	for _, p := range c.away {
		if p.From == 0 {
			p.ID, awaited = command, true
		}
		if _, err := s.place(ctx, tx, new(change.Pause(p))); err != nil {
			return false, err
		}
	}
	if !c.pause.Live() {
		return awaited, nil
	}
	_, err := s.place(ctx, tx, new(change.Resume(c.sub.ID, c.pause.ID)))
	return awaited, err
}

// keepPauses lists the holiday pauses that a service had ahead, for the subscription that takes its place.
func (c *correction) keepPauses() (kept []orders.Pause) {
	for _, p := range c.pauses {
		// The region refuses the pauses of a service that has ended.
		lost := p.State == orders.PauseRefused && p.From > c.at.Unix()
		if p.Cause != feed.PauseHoliday || p.Until <= c.now.Unix() || !lost && (p.State != orders.PauseScheduled || p.Ending) {
			continue
		}
		next := orders.Pause{Cause: p.Cause, Reason: p.Reason, From: p.From, Until: p.Until}
		if next.From <= c.now.Unix() {
			next.From = 0
		}
		kept = append(kept, next)
	}
	return kept
}
