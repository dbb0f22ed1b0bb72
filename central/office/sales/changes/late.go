package changes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
)

// A plan change or a holiday pause that reaches its region late counts from its date: a job credits what the delay has
// cost. A termination does that itself.
const (
	delayJob   = "sales.delay"
	delayRetry = 5 * time.Minute // while the account cannot get a credit note
)

// delayOf returns the time by which an answered order has missed its date. It is not ok for one that was on time.
func delayOf(o *orders.Order) (_ timeline.Delay, ok bool) {
	d := timeline.Delay{Date: time.UnixMicro(o.PlacedAt), Arrived: time.UnixMicro(o.DoneAt)}
	if order, date := feed.ParseStandbyID(o.ID); order != "" {
		d.Date = time.Unix(date, 0)
	} else if from := time.Unix(o.NotBefore, 0); from.After(d.Date) {
		d.Date = from
	}
	switch {
	case o.Action == feed.ActionChange: // POST /v1/orders keeps its timing
		ok = o.Status == orders.Executed && o.Cause != "" && o.Cause != orders.ByRestore
	case o.Status == orders.Executed:
		ok = true
	case o.Detail == "refused: "+expired: // the whole pause has passed
		d.Arrived, ok = time.Unix(o.Expires, 0), true
	}
	return d, ok && d.Arrived.Sub(d.Date) >= termination.OnTime
}

func (s *service) watchDelays(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	var ids []string
	for i := range changes {
		c := &changes[i]
		holiday := c.Action == string(feed.ActionPause) && c.To == feed.PauseHoliday
		answered := c.Kind == observe.OrderExecuted || c.Kind == observe.OrderRefused
		if answered && (holiday || c.Action == string(feed.ActionChange)) {
			ids = append(ids, c.Order)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	commands, err := s.DB.Orders(tx).Get(ctx, ids)
	if err != nil {
		return fmt.Errorf("read %d answered orders: %w", len(ids), err)
	}
	for i := range commands {
		if _, late := delayOf(&commands[i]); !late {
			continue
		}
		if _, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: delayJob, Args: commands[i].ID}); err != nil {
			return err
		}
	}
	return nil
}

// lateService is a service that a late order has cost something.
type lateService struct {
	accounts.Subscription
	date time.Time
	cost func([]*timeline.Period) []timeline.Overcharge
}

// lateServices returns those of an order's service and, for a pause, of its add-ons.
func (s *service) lateServices(ctx context.Context, tx store.Tx, command string) (out []lateService, _ error) {
	o, _, err := s.Core.Orders.FindTx(ctx, tx, command)
	if err != nil {
		return nil, err
	}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", o.Subscription)
	if err != nil {
		return nil, err
	}
	delay, _ := delayOf(&o)
	if o.Action == feed.ActionPause {
		if delay, err = s.untilEnd(ctx, tx, sub.ID, delay); err != nil {
			return nil, err
		}
	}
	zone, err := s.zoneOf(ctx, tx, sub.Offering)
	if err != nil {
		return nil, err
	}
	subs, cost := []accounts.Subscription{sub}, delay.OfPause
	if o.Action == feed.ActionChange {
		to, err := bundles.InForce(ctx, tx, s.Env, o.Offering)
		if err != nil {
			return nil, err
		}
		cost = func(periods []*timeline.Period) []timeline.Overcharge { return delay.OfChange(periods, to) }
	} else if !sub.Terminated {
		account, err := addons.Read(ctx, tx, s.Env, sub.Account)
		if err != nil {
			return nil, err
		}
		subs = append(subs, account.Ending(nil, sub.ID)...)
	}
	for i := range subs {
		past, err := timeline.Past(ctx, tx, s.Env, []string{subs[i].ID})
		if err != nil {
			return nil, err
		}
		if len(cost(past[subs[i].ID])) > 0 {
			out = append(out, lateService{subs[i], delay.Date.In(zone), cost})
		}
	}
	return out, nil
}

// untilEnd ends a pause's delay with the day on which the service's end was ordered, because that end credits later days.
func (s *service) untilEnd(ctx context.Context, tx store.Tx, subscription string, d timeline.Delay) (timeline.Delay, error) {
	ordered, err := db.Values[int64](ctx, tx, "find when an end was ordered", `SELECT placed_at FROM published.orders
		WHERE subscription = $1 AND action = 'terminate' AND status <> 'refused'
			AND (body::JSONB ->> 'not_before') IS NULL`, subscription)
	for _, at := range ordered {
		if next := time.UnixMicro(at).AddDate(0, 0, 1); next.Before(d.Arrived) {
			d.Arrived = next
		}
	}
	return d, err
}

// arrearsDue returns when the days of a pause that its region has missed wholly are charged in arrears. It returns the
// zero time if no such fee is ahead.
func (s *service) arrearsDue(ctx context.Context, tx store.Tx, command string) (due time.Time, _ error) {
	o, _, err := s.Core.Orders.FindTx(ctx, tx, command)
	if err != nil || o.Action != feed.ActionPause || o.Status == orders.Executed {
		return due, err
	}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", o.Subscription)
	if err != nil || sub.Terminated {
		return due, err
	}
	account, err := addons.Read(ctx, tx, s.Env, sub.Account)
	if err != nil {
		return due, err
	}
	lines, err := timeline.Load(ctx, tx, s.Env, append(account.Ending(nil, sub.ID), sub))
	if err != nil {
		return due, err
	}
	missed := func(x contract.Step) bool { return x.Arrears && x.From < o.Expires }
	for _, line := range lines {
		bills, err := line.Walk(line.Horizon(1))
		if err != nil {
			return due, err
		}
		for _, b := range bills {
			if slices.ContainsFunc(b.Steps, missed) && b.At > due.Unix() {
				due = time.Unix(b.At, 0)
			}
		}
	}
	return due, nil
}

// creditedDownUntil returns the end of a period that a late plan change has credited down to the present plan's price,
// if it would run on under a dearer plan. Otherwise it returns the zero time. at is zero for now.
func (s *service) creditedDownUntil(
	ctx context.Context, tx store.Tx, subscription, offering string, at time.Time,
) (until time.Time, _ error) {
	executed, err := s.DB.Orders(tx).ChangesOf(ctx, []string{subscription})
	if err != nil {
		return until, fmt.Errorf("read the orders of service %s: %w", subscription, err)
	}
	for i := range executed {
		delay, late := delayOf(&executed[i])
		if !late || executed[i].Action != feed.ActionChange {
			continue
		}
		credited, err := bundles.InForce(ctx, tx, s.Env, executed[i].Offering)
		if err != nil {
			return until, err
		}
		to, err := bundles.InForce(ctx, tx, s.Env, offering)
		if err != nil {
			return until, err
		}
		past, err := timeline.Past(ctx, tx, s.Env, []string{subscription})
		if err != nil {
			return until, err
		}
		if p := delay.RunningOn(past[subscription], cmp.Or(at, s.Now())); p != nil {
			if contract.Dearer(credited, to) && !contract.Dearer(p.Plan.Offering, to) {
				return p.Stop, nil
			}
		}
	}
	return until, nil
}

func (s *service) creditDelay(ctx context.Context, job *jobs.Run) error {
	var command string
	if err := job.Decode(&command); err != nil {
		return err
	}
	var due time.Time
	late, err := store.Read(ctx, s.DB, "sales.delay", func(ctx context.Context, tx store.Tx) (_ []lateService, err error) {
		if due, err = s.arrearsDue(ctx, tx, command); err != nil {
			return nil, err
		}
		return s.lateServices(ctx, tx, command)
	})
	if err != nil || s.Billing == nil || len(late) == 0 && due.IsZero() {
		return err
	}
	again := func(ctx context.Context, tx store.Tx, at time.Time) error {
		_, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: delayJob, Args: command, RunAt: at})
		return err
	}
	if !due.IsZero() { // one credit note then has all the days
		return job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
			progress.Finished = true
			return again(ctx, tx, due.Add(time.Hour))
		})
	}
	collected, err := s.Billing.CollectUsage(ctx, late[0].Account)
	if err != nil {
		return err
	}
	return job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, progress *jobs.Progress) error {
		progress.Finished = true
		standing, err := runs.StandingWithout(ctx, tx, late[0].Account, nil)
		if err != nil {
			return err
		}
		confirmed, err := entities.Confirmed(ctx, tx, entities.CreditNote)
		if err != nil {
			return err
		}
		if !collected || !confirmed || standing.Held {
			return again(ctx, tx, s.Now().Add(delayRetry))
		}
		for i := range late {
			if err := s.Billing.CreditDelay(ctx, tx, &late[i].Subscription, late[i].date, late[i].cost); err != nil {
				return err
			}
		}
		return nil
	})
}
