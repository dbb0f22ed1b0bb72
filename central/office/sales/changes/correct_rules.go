package changes

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/regionlevel"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// checkCorrection refuses what has no simple answer.
func (s *service) checkCorrection(ctx context.Context, tx store.Tx, c *correction) error {
	var (
		pause    = c.mistake == change.WrongPause
		replaces = c.hasNext()
		runs     = !c.sub.Terminated
	)
	for _, r := range []struct {
		applies bool
		check   func(context.Context, store.Tx, *correction) error
	}{
		{!pause || !c.freeFrom.IsZero(), s.checkDayIsOpen},
		{!pause || !c.freeFrom.IsZero(), s.checkNothingSince},
		{!pause && runs, s.checkNoOrderRuns},
		{!pause, s.checkEventsSince},
		{!pause && runs, s.checkAddOnsStay},
		{!pause && c.mistake != change.WrongSale, s.checkFeesAreKnown},
		{replaces, s.checkReplaceable},
		{replaces || !pause && runs, s.checkRegionFollows},
	} {
		if !r.applies {
			continue
		}
		if err := r.check(ctx, tx, c); err != nil {
			return err
		}
	}
	return nil
}

// checkDayIsOpen wants the documents of the corrected days to be possible.
func (s *service) checkDayIsOpen(ctx context.Context, tx store.Tx, c *correction) error {
	if c.dated.Before(c.midnight(c.now, -contract.CorrectableDays)) {
		return cannotCorrect("the day is more than 90 days ago", byHand())
	}
	day := invoices.Day(c.dated.Add(time.Second).In(c.zone))
	open, err := entities.OpenDate(ctx, tx, day)
	if err != nil {
		return err
	}
	if !open.Equal(day) {
		return cannotCorrect("the day is in a closed month", byHand())
	}
	standing, err := runs.StandingWithout(ctx, tx, c.sub.Account, nil)
	if err == nil && standing.Held {
		return cannotCorrect(web.Mark("an invoice of the account is held"), web.Mark("issue or discard that invoice first"))
	}
	return err
}

// checkNothingSince refuses a correction whose twin would have to repeat other orders.
func (s *service) checkNothingSince(ctx context.Context, tx store.Tx, c *correction) error {
	if c.mistake == change.WrongPause {
		if c.dated.UnixMicro() < max(c.order.DoneAt, c.sub.CreatedAt)-24*time.Hour.Microseconds() {
			return cannotCorrect(web.Mark("something else was ordered for the service since that day"), byHand())
		}
		return nil
	}
	since := c.dated.UnixMicro()
	paused := func(p orders.Pause) bool { return p.StartedAt != 0 && (p.EndedAt == 0 || p.EndedAt >= since) }
	if c.sub.Barred || slices.ContainsFunc(c.pauses, paused) {
		return errNotRunning()
	}
	other, err := db.Value[bool](ctx, tx, "look for later orders", `SELECT EXISTS (SELECT 1 FROM published.orders
		WHERE subscription = $1 AND id <> $2 AND status = 'executed' AND done_at >= $3
			AND action IN ('change_offering', 'bar', 'unbar', 'move', 'renew'))`, c.sub.ID, c.order.ID, since)
	switch {
	case err != nil:
		return err
	case other || c.mistake != change.WrongSale && since < c.sub.CreatedAt:
		return cannotCorrect(web.Mark("something else was ordered for the service since that day"), byHand())
	case slices.ContainsFunc(c.periods, func(p *timeline.Period) bool { return p.CompensatedSince(c.dated) }):
		return cannotCorrect(web.Mark("an outage was credited for these days"), byHand())
	case slices.ContainsFunc(c.periods, func(p *timeline.Period) bool { return p.Disputed && p.Until.After(c.dated) }):
		return cannotCorrect(web.Mark("a fee for this time is invoiced, but the region's records lack it"), byHand())
	}
	return nil
}

func (s *service) checkNoOrderRuns(ctx context.Context, tx store.Tx, c *correction) error {
	busy, err := db.Value[bool](ctx, tx, "find a running order", `SELECT
		EXISTS (SELECT 1 FROM sales_holds WHERE kind IN ('subscription', 'imposed') AND value = $2)
		OR EXISTS (SELECT 1 FROM sales_orders WHERE customer = $1 AND subscription = $2 AND state = 'waiting')`,
		c.customer, c.sub.ID)
	if err != nil {
		return err
	}
	open, err := s.DB.Orders(tx).OpenOf(ctx, []string{c.sub.ID})
	waits := func(o orders.Order) bool {
		return o.Action != feed.ActionPause && o.Action != feed.ActionResume && !o.Action.OfBonus()
	}
	if err == nil && (busy || c.sub.MovingTo != "" || slices.ContainsFunc(open, waits)) {
		return errHeld(heldSubscription)
	}
	return err
}

// checkEventsSince refuses a correction after a payout, and one of a service that was unpaid for some days in between.
func (s *service) checkEventsSince(ctx context.Context, tx store.Tx, c *correction) error {
	list, err := events.Since(ctx, tx, []string{c.customer}, c.at.Add(-time.Second),
		observe.AdjustmentPosted, events.ServiceSuspended, events.ServiceResumed)
	var stopped time.Time
	for i := range list {
		switch e := &list[i]; {
		case e.Account == c.sub.Account && e.Data["action"] == string(payments.Payout):
			return cannotCorrect(web.Mark("money has been paid out since"), byHand())
		case e.Subscription != c.sub.ID || !c.hasNext() || e.At.Before(c.dated.Add(-time.Minute)):
		case e.Kind == events.ServiceSuspended && e.Data["cause"] == "":
			stopped = e.At
		case e.Kind == events.ServiceResumed && !stopped.IsZero() && !e.At.Before(c.midnight(stopped.Add(-time.Minute), 2)):
			return cannotCorrect(web.Mark("the service was unpaid for some days in between"), byHand())
		case e.Kind == events.ServiceResumed:
			stopped = time.Time{}
		}
	}
	return err
}

func (s *service) checkFeesAreKnown(ctx context.Context, tx store.Tx, c *correction) error {
	unknown, err := termination.HasUnrecordedFee(ctx, tx, c.sub.Account, c.at.Add(-time.Minute))
	if unknown {
		return cannotCorrect(web.Mark("an earlier release has charged the exit fee"), byHand())
	}
	return err
}

// checkAddOnsStay refuses to end a running add-on, because it has its own mistake.
func (s *service) checkAddOnsStay(ctx context.Context, tx store.Tx, c *correction) error {
	account, err := addons.Read(ctx, tx, s.Env, c.sub.Account)
	var plan *tariff.Offering
	if next := c.services[0].next; next != nil {
		plan = next.Plan.Offering
	}
	if err == nil && len(account.Ending(plan, c.sub.ID)) > 0 {
		return cannotCorrect(web.Mark("an add-on requires the present plan"), web.Mark("undo the add-on's sale, or terminate it, first"))
	}
	return err
}

// checkReplaceable refuses services that have something which a new subscription cannot take over.
func (s *service) checkReplaceable(ctx context.Context, tx store.Tx, c *correction) error {
	if err := s.checkBlocklist(ctx, tx, &candidate{customer: c.customer}); err != nil {
		return err
	}
	for _, x := range c.services {
		if x.next == nil {
			continue
		}
		if x.old.SpeedCap != 0 || x.next.Plan.Burst() != nil {
			return cannotCorrect(web.Mark("the service is slowed down for debt, or is billed by percentile"), byHand())
		}
		if err := s.Billing.CheckNetSale(ctx, tx, x.old.Account, x.next.Plan.ID); err != nil {
			return err
		}
		if err := s.checkAddressIsFree(ctx, tx, x); err != nil {
			return err
		}
	}
	return nil
}

// checkAddressIsFree refuses a service whose fixed address somebody else has now, or whose account has moved.
func (s *service) checkAddressIsFree(ctx context.Context, tx store.Tx, x *corrected) error {
	old := &x.old
	again := web.Mark("sell the service again, and settle the difference with a credit note")
	cash, err := readCash(ctx, tx, old.Account)
	if err != nil {
		return err
	}
	if cash.Home != "" && cash.Home != old.Home {
		return cannotCorrect("the account is in another region", again)
	}
	err = s.Core.Accounts.CheckAliasesTx(ctx, tx, "subscription", accounts.RegionLogin{Region: old.Home, Login: old.Login})
	if err != nil || old.Address == "" {
		return err
	}
	if x.next.Plan.Profile.SessionLimit != 1 {
		return fault.Bad("offering", x.next.Plan.ID, "the plan allows several sessions, which cannot share an address",
			"choose another plan")
	}
	if old.ClosedAt == 0 { // it is still the service's own
		return nil
	}
	taken, err := s.DB.Accounts(tx).AddressesTaken(ctx, old.Home, []string{old.Address})
	if len(taken) > 0 {
		return cannotCorrect("another service uses this address", again)
	}
	return err
}

// checkRegionFollows wants a region that ends the old subscription and begins the new one at once.
func (s *service) checkRegionFollows(ctx context.Context, tx store.Tx, c *correction) error {
	limited, cancel := context.WithTimeout(ctx, regions.AskTimeout)
	defer cancel()
	if body, err := s.Core.Regions.Ask(limited, c.sub.Home, feed.QueryStatus, ""); err != nil || len(body) == 0 {
		return cannotCorrect("the service's region does not respond", "try again when it is online")
	}
	reached, err := regionlevel.Reached(ctx, tx, s.Env, c.sub.Home, regionlevel.Continued)
	if err == nil && !reached && c.hasNext() {
		return cannotCorrect(web.Mark("the service's region is below feature level 10"), byHand())
	}
	return err
}

// checkCorrectionIsPaid refuses what a prepaid account cannot pay, because the service would wait and still be charged
// for those days. A sale of today can wait.
func (s *service) checkCorrectionIsPaid(ctx context.Context, tx store.Tx, c *correction) error {
	main := c.services[0]
	if !c.hasNext() || main.plain {
		return nil
	}
	b, err := s.Core.Payments.BalanceTx(ctx, tx, c.sub.Account)
	short := c.total - b.Balance - b.Promised
	if err != nil || b.Postpaid || short <= 0 || !slices.ContainsFunc(c.lines, isCharge) {
		return err
	}
	if c.mistake == change.WrongSale && c.date(c.dated) == c.date(c.now) {
		line, err := timeline.LoadOne(ctx, tx, s.Env, &c.sub)
		if err != nil {
			return err
		}
		if main.plain = !line.BoughtPack(); main.plain { // an ordinary sale would lose a pack
			return nil
		}
	}
	return fault.New(fault.Conflict, "amount", invoices.AmountText(short, b.Currency),
		web.Mark("the balance does not cover the right fees"), web.Mark("take a payment first"))
}

func isCharge(l change.Line) bool { return l.Amount > 0 }
