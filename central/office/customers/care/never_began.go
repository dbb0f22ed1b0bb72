package care

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/regionlevel"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// guardChanges applies checkBegun to the plan changes of every route.
func (s *service) guardChanges(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	for i := range changes {
		c := &changes[i]
		if c.Kind != observe.OrderPlaced || c.Action != string(feed.ActionChange) {
			continue
		}
		sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", c.Subscription)
		if err != nil {
			return err
		}
		if err := s.checkBegun(ctx, tx, &sub); err != nil {
			return err
		}
	}
	return nil
}

// checkBegun refuses to change the plan of a barred service whose contract has not begun, in a region below feature
// level 9. That region would begin the contract, and charge all the barred days when the bar is lifted.
func (s *service) checkBegun(ctx context.Context, tx store.Tx, sub *accounts.Subscription) error {
	if !sub.Barred || sub.Terminated {
		return nil
	}
	begins, err := s.changeBeginsFees(ctx, tx, sub)
	if err != nil {
		return err
	}
	if !begins {
		return nil
	}
	upgraded, err := regionlevel.Reached(ctx, tx, s.Env, sub.Home, regionlevel.Stopped)
	if err != nil {
		return err
	}
	if upgraded {
		return nil
	}
	return fault.New(fault.Conflict, "subscription", sub.ID, "the region's version would charge the barred days after this change",
		"lift the bar first, or upgrade the region")
}

// changeBeginsFees reports whether a plan change would start the fees of a barred service below feature level 9.
func (s *service) changeBeginsFees(ctx context.Context, tx store.Tx, sub *accounts.Subscription) (bool, error) {
	entries, err := s.DB.Ledger(tx).ServiceOf(ctx, []string{sub.ID})
	if err != nil {
		return false, err
	}
	ofContract := func(e journal.Entry) bool { return e.Kind != journal.KindGiven }
	if slices.ContainsFunc(entries, ofContract) {
		return false, nil
	}
	schedules, err := timeline.Schedules(ctx, tx, s.Env, []accounts.Subscription{*sub})
	if err != nil {
		return false, err
	}
	schedule, at := schedules[0], s.Now().Unix()
	ordered, pauses := schedule.Ahead()
	for _, o := range ordered {
		if o.Action == feed.ActionChange {
			at = o.At
		}
	}
	paused := slices.ContainsFunc(pauses, func(p contract.Pause) bool { return p.Covers(at) })
	if paused || at < schedule.Held().ValidFrom {
		return false, nil
	}
	return s.barredBeforeStart(ctx, tx, schedule)
}

// barredBeforeStart reports whether the region has no contract for a barred service that was never charged.
func (s *service) barredBeforeStart(ctx context.Context, tx store.Tx, sub *timeline.Schedule) (bool, error) {
	bars, err := s.DB.Orders(tx).BarsOf(ctx, []string{sub.ID})
	if err != nil {
		return false, err
	}
	repeats := func(o orders.Order) bool { return o.Cause == orders.Repeated }
	if bars = slices.DeleteFunc(bars, repeats); len(bars) == 0 { // its import has barred it
		return sub.CutOver != 0, nil
	}
	bar := &bars[len(bars)-1]
	epoch, err := s.Core.Orders.Epoch(ctx, tx, sub.Home)
	if err != nil {
		return false, err
	}
	if bar.Region == sub.Home && max(bar.Epoch, 1) < epoch { // a new epoch rebuilds contracts only from their fees
		return true, nil
	}
	if time.UnixMicro(bar.DoneAt).Unix() < sub.Catalog.Versions(sub.Offering)[0].ValidFrom { // it was sold ahead
		return true, nil
	}
	statuses, err := projection.Statuses(ctx, tx, []string{sub.ID})
	if err != nil {
		return false, err
	}
	// An add-on that neither paid nor lapsed has waited for its plan from the start.
	plan := sub.Held()
	return len(plan.Requires) > 0 && plan.Charged() && sub.CutOver == 0 && !statuses[sub.ID].Unpaid, nil
}
