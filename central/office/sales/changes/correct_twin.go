package changes

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/platform/projection"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// longestRenewal is how many seconds after its time a region may charge a fee.
const longestRenewal = 2 * 3600

// twin is a service for which the right thing was done.
type twin struct {
	from    timeline.Earlier
	event   *contract.Event // the right plan change or end, if its time has passed
	ahead   *contract.Event // otherwise
	stopped time.Time       // since when the real service has been ended or unpaid; zero if it runs
	left    time.Time       // when the twin has ended, for its exit fee
}

// end lets the twin end at an instant. Days after the real service has stopped are not charged.
func (t *twin) end(at time.Time) {
	t.left = at
	if t.stopped.Before(at) {
		at = t.stopped
	}
	if at.Before(t.from.At) {
		t.from.At = at
	}
	t.event = &contract.Event{At: at.Unix(), Kind: contract.Ends}
}

// reach returns the twin's contract just before the fees of an instant, with what it has cost since it was rewound.
func (t *twin) reach(x contract.Position, at int64) (contract.Position, []contract.Step, error) {
	if t.event == nil || t.event.At > at {
		return x.Reach(at)
	}
	x, before, err := x.Reach(t.event.At)
	if err != nil {
		return x, nil, err
	}
	x, closing, err := x.Execute(*t.event)
	if err != nil {
		return x, nil, err
	}
	x, after, err := x.Reach(at)
	return x, slices.Concat(before, closing, after), err
}

// split is reach, and then divides the contract. The steps are what the old subscription owes.
func (t *twin) split(x contract.Position, at int64) (contract.Position, []contract.Step, error) {
	x, steps, err := t.reach(x, at)
	if err != nil || x.State.Ended != 0 {
		return x, steps, err
	}
	x, closing, err := x.Split()
	return x, append(steps, closing...), err
}

// settleAsTwin finds what a service owes, and the contract of the subscription that takes its place, if the twin goes on.
func (s *service) settleAsTwin(ctx context.Context, tx store.Tx, c *correction, to *corrected, t twin) error {
	x, err := timeline.Rewind(ctx, tx, s.Env, to.old, t.from, c.at)
	if err != nil {
		return err
	}
	if due, ok := x.Plan.Due(x.State); ok && due < x.Now-longestRenewal || x.Earlier != nil {
		return errNotRunning()
	}
	owesUntil := t.from.At.Unix()
	if t.event != nil {
		owesUntil = t.event.At
	}
	begins := owesUntil
	if !t.stopped.IsZero() && t.left.IsZero() { // the days between are not charged
		begins = c.now.Unix()
		owesUntil = min(c.midnight(t.stopped.Add(-time.Second), 1).Unix(), begins)
	}
	_, owed, err := t.split(x, owesUntil)
	if err != nil {
		return err
	}
	to.settlement.Fees = &timeline.Divergence{Since: t.from.At, Mistake: c.at}
	to.settlement.Fees.Owe(owed)
	if to.exitFee, err = termination.SettledFeeAt(ctx, tx, to.old.ID, t.left); err != nil {
		return err
	}
	to.settlement.ExitFee = to.exitFee.Charge
	to.settlement.ExitFeeCredit = max(to.exitFee.Charged-to.exitFee.Right.Amount, 0)
	if !t.left.IsZero() {
		return nil
	}
	next, _, err := t.split(x, begins)
	if t.ahead != nil {
		next.Events = []contract.Event{*t.ahead}
	}
	to.next, to.joined = &next, time.UnixMicro(t.from.Changed).Unix()
	if t.event != nil {
		to.joined = t.event.At
	}
	return err
}

func errNotRunning() error {
	return cannotCorrect(web.Mark("the service was paused, barred or unpaid at the time"), byHand())
}

// stoppedSince returns since when a service has been unpaid, if it has lost a whole day by that or was never served.
func (s *service) stoppedSince(ctx context.Context, tx store.Tx, c *correction) (since time.Time, _ error) {
	all, err := projection.Statuses(ctx, tx, []string{c.sub.ID})
	status := all[c.sub.ID]
	if err != nil || !status.Unpaid || status.Cause != "" {
		return since, err
	}
	since = c.at
	if status.UnpaidSince != nil && status.UnpaidSince.After(since) {
		since = *status.UnpaidSince
	}
	if len(c.periods) > 0 && !c.midnight(since.Add(-time.Second), 1).Before(c.midnight(c.now, 0)) {
		return time.Time{}, nil
	}
	return since, nil
}

// correctAddOns brings back the add-ons that ended by the mistake. Those that the right action ends too are settled as
// of its instant, unless that is zero.
func (s *service) correctAddOns(ctx context.Context, tx store.Tx, c *correction, right time.Time) error {
	account, err := s.DB.Accounts(tx).SubscriptionsOf(ctx, c.sub.Account)
	if err != nil {
		return fmt.Errorf("read the subscriptions of account %s: %w", c.sub.Account, err)
	}
	with := append(addon.EndedIn(c.order.Detail), c.end.Services...)
	var held []*tariff.Offering
	if next := c.services[0].next; next != nil {
		held = append(held, next.Plan.Offering)
	}
	plans := map[string]*tariff.Offering{}
	var ended []accounts.Subscription
	for _, sub := range account {
		if sub.ID == c.sub.ID || sub.Terminated && !slices.Contains(with, sub.ID) {
			continue
		}
		if plans[sub.ID], err = bundles.InForce(ctx, tx, s.Env, sub.Offering); err != nil {
			return err
		}
		if !sub.Terminated {
			held = append(held, plans[sub.ID])
		} else if plans[sub.ID].IsAddOn() {
			ended = append(ended, sub)
		}
	}
	if next := c.services[0].next; next != nil && !satisfied(next.Plan.Offering, held) {
		return cannotCorrect(web.Mark("the plan that this add-on requires has ended"), web.Mark("correct that plan's service instead"))
	}
	for len(ended) > 0 { // an add-on may require another
		i := slices.IndexFunc(ended, func(sub accounts.Subscription) bool { return satisfied(plans[sub.ID], held) })
		if c.services[0].next == nil {
			i = -1
		}
		sub, until := ended[max(i, 0)], right
		ended = slices.Delete(ended, max(i, 0), max(i, 0)+1)
		if i >= 0 {
			held, until = append(held, plans[sub.ID]), time.Time{}
		} else if right.IsZero() || c.date(right) == c.date(c.at) && c.end.AsOf == nil {
			continue
		}
		if err := s.correctAddOn(ctx, tx, c, sub, until); err != nil {
			return err
		}
	}
	return nil
}

// satisfied reports whether some plans include all that another requires.
func satisfied(plan *tariff.Offering, held []*tariff.Offering) bool {
	return !slices.ContainsFunc(plan.Requirements(), func(r tariff.Requirement) bool {
		return !slices.ContainsFunc(held, func(o *tariff.Offering) bool { return o.Meets(r) })
	})
}

// correctAddOn lets an add-on go on, or end at another instant.
func (s *service) correctAddOn(ctx context.Context, tx store.Tx, c *correction, sub accounts.Subscription, until time.Time) error {
	executed, err := s.DB.Orders(tx).ChangesOf(ctx, []string{sub.ID})
	if err != nil {
		return fmt.Errorf("read the orders of service %s: %w", sub.ID, err)
	}
	i := slices.IndexFunc(executed, func(o orders.Order) bool { return o.Action == feed.ActionTerminate })
	if i < 0 {
		return nil
	}
	if _, err := termination.EndOf(ctx, tx, sub.ID); err != nil {
		return err
	}
	ended := time.UnixMicro(executed[i].DoneAt)
	t := twin{from: timeline.Earlier{At: ended, Offering: sub.Offering, Promotion: sub.Promotion}, stopped: ended}
	if i > 0 {
		t.from.Changed = executed[i-1].DoneAt
	}
	if c.end.AsOf != nil {
		t.from.At = *c.end.AsOf
	}
	if !until.IsZero() {
		t.end(until)
	}
	if c.later != nil && c.later.Process == Termination {
		t.ahead = &contract.Event{At: c.later.at.Unix(), Kind: contract.Ends}
	}
	x := &corrected{old: sub}
	c.services = append(c.services, x)
	if t.from.At.UnixMicro() >= max(sub.CreatedAt, t.from.Changed) {
		return s.settleAsTwin(ctx, tx, c, x, t)
	}
	return cannotCorrect(web.Mark("something else was ordered for the service since that day"), byHand())
}
