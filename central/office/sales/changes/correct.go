package changes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// A correction rewrites nothing. It rebuilds the contract from before the mistake, and takes it through what should have
// been done. A new subscription then continues that contract with the same login, and the old one ends and is settled
// up to that day. A pause needs no new subscription. See docs/office/corrections.md.

// Results of a correction, as its message words them.
const (
	resultRuns      = "runs"
	resultCancelled = "cancelled"
	resultEnds      = "ends"
	resultChanges   = "changes"
	resultPaused    = "paused"
	resultUnpaused  = "unpaused"
)

// correction is a request that has passed the rules, with all that it will do.
type correction struct {
	*lastAction
	change.Request
	now time.Time

	services []*corrected   // the service, and then its add-ons
	later    *ChangeRequest // is scheduled for the new subscription
	away     []orders.Pause // are ordered for the service, or for the new subscription
	freeFrom time.Time      // from when it takes back the fees of days that were served; zero if it takes none
	outcome  outcome

	lines       []change.Line // that are charged and credited at once
	total       money.Amount  // their sum, with tax
	invoicesNow bool          // it credits a charge that must be invoiced first
}

// outcome has the facts for the message to the customer.
type outcome struct {
	Result   string `json:"result"`
	Offering string `json:"offering,omitempty"`
	From     string `json:"from,omitempty"`
	Until    string `json:"until,omitempty"`
}

// corrected is one service of a correction.
type corrected struct {
	old        accounts.Subscription
	settlement runs.Settlement
	exitFee    termination.SettledFee

	successor string             // set once it exists
	next      *contract.Position // of the subscription that takes its place; nil if none does
	joined    int64              // see contract.Continued
	plain     bool               // that one is an ordinary sale, which begins when it is paid
	sold      bool               // its plan's promotion is sold now
	termFrom  time.Time          // when its plan's minimum term begins; zero if none does
}

// planCorrection applies the rules to a correction, and works out what it does.
func (s *service) planCorrection(ctx context.Context, tx store.Tx, r *change.Request) (*correction, error) {
	last, err := s.readLastAction(ctx, tx, r.Subscription)
	if err != nil {
		return nil, err
	}
	c := &correction{lastAction: last, Request: *r, now: s.Now().Truncate(time.Second).UTC()}
	if err := c.checkFields(); err != nil {
		return nil, err
	}
	plan := map[change.Mistake]func(context.Context, store.Tx, *correction) error{
		change.WrongSale: s.correctSale, change.WrongChange: s.correctChange,
		change.WrongPause: s.correctPause, change.WrongEnd: s.correctEnd,
	}[c.mistake]
	for _, step := range []func(context.Context, store.Tx, *correction) error{
		plan, s.checkCorrection, s.priceCorrection, s.checkCorrectionIsPaid,
	} {
		if err := step(ctx, tx, c); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// checkFields wants the request to name the last action, and something else to do instead.
func (c *correction) checkFields() error {
	in := c.Correction
	if in.Mistake != c.mistake {
		return fault.New(fault.Conflict, "mistake", string(in.Mistake), web.Mark("this is not the service's last action"),
			web.Mark("correct the last action, or order the right change for today"))
	}
	var faults fault.Collector
	sells := c.mistake == change.WrongSale || c.mistake == change.WrongChange
	for _, f := range []struct {
		name, value string
		allowed     bool
	}{
		{"offering", c.Offering, sells}, {"promo_code", c.PromoCode, sells}, {"date", in.Date, true},
		{"until", in.Until, c.mistake == change.WrongPause},
	} {
		faults.Need(f.value == "" || f.allowed && !in.Undo, f.name, "", "this process does not take the field", "omit the field")
	}
	for name, day := range map[string]string{"date": in.Date, "until": in.Until} {
		_, err := time.Parse(time.DateOnly, day)
		faults.Need(day == "" || err == nil, name, day, "this is not a date", "write it as 2027-07-01")
	}
	otherPlan := c.Offering != "" && c.Offering != c.sub.Offering
	otherDay := in.Date != "" && in.Date != c.date(c.dated) || in.Until != "" && in.Until != c.date(time.Unix(c.pause.Until, 0))
	faults.Need(in.Undo || otherPlan || otherDay, "undo", "", web.Mark("this is what was ordered"),
		web.Mark("choose another plan or another day, or undo the action"))
	return faults.Err()
}

// day returns the start of the day that the request names, or else of the action's own.
func (c *correction) day() time.Time { return c.startOf(cmp.Or(c.Correction.Date, c.date(c.dated))) }

func (c *correction) startOf(date string) time.Time {
	day, _ := time.ParseInLocation(time.DateOnly, date, c.zone) // checkFields has read it
	return c.midnight(day.Add(12*time.Hour), 0)
}

func (s *service) correctSale(ctx context.Context, tx store.Tx, c *correction) error {
	main := &corrected{old: c.sub}
	c.services = []*corrected{main}
	all := &timeline.Divergence{Since: time.UnixMicro(c.sub.CreatedAt).Add(-time.Minute), Mistake: c.at} // the region's clock may lag
	if c.Correction.Undo {
		main.settlement.Fees, c.freeFrom, c.outcome.Result = all, c.dated, resultCancelled
		return nil
	}
	start := c.day().Add(c.dated.Sub(c.midnight(c.dated, 0)))
	if c.day().After(c.now) {
		return fault.New(fault.Conflict, "date", c.Correction.Date, web.Mark("a sale cannot be moved to a day that is still ahead"),
			web.Mark("undo the sale, and sell the service for that day"))
	}
	stopped, err := s.stoppedSince(ctx, tx, c)
	if err != nil {
		return err
	}
	if main.plain = !stopped.IsZero() && len(c.periods) == 0; main.plain || start.After(c.now) {
		start, stopped = c.now, time.Time{}
	}
	if start.After(c.dated) && len(c.periods) > 0 {
		c.freeFrom = c.dated
	}
	from := timeline.Earlier{At: start, Unsold: true}
	if from.Offering, from.Promotion, err = s.rightPlan(ctx, tx, c, start); err != nil {
		return err
	}
	main.sold, main.termFrom, c.outcome.Result = from.Offering != c.sub.Offering, start, resultRuns
	if err := s.settleAsTwin(ctx, tx, c, main, twin{from: from, stopped: stopped}); err != nil {
		return err
	}
	all.Owed = main.settlement.Fees.Owed
	if start.Before(c.dated) {
		c.dated = start
	}
	main.settlement.Fees = all
	return nil
}

// rightPlan returns the plan that should have been sold at an instant, with its promotion.
func (s *service) rightPlan(ctx context.Context, tx store.Tx, c *correction, at time.Time) (plan, promotion string, _ error) {
	plan = cmp.Or(c.Offering, c.sub.Offering)
	then, err := timeline.OnSale(ctx, tx, plan, at)
	if err != nil {
		return "", "", err
	}
	if then.ValidFrom > at.Unix() {
		return "", "", fault.Bad("offering", plan, web.Mark("the plan was not on sale on that day"), "choose another plan")
	}
	if plan == c.sub.Offering {
		return plan, c.sub.Promotion, nil
	}
	sale := &candidate{stage: undated, customer: c.customer, account: c.sub.Account, region: c.sub.Home}
	sale.Action, sale.Subscription, sale.Offering, sale.Channel = connect, c.sub.ID, plan, care.Channel
	if err := s.check(ctx, tx, sale); err != nil {
		return "", "", err
	}
	if err := s.Billing.CheckDiscountLimit(ctx, tx, &c.sub, plan, at); err != nil {
		return "", "", err
	}
	offer, err := s.offerOf(ctx, tx, c)
	if err != nil {
		return "", "", err
	}
	sold, err := s.Core.Accounts.PromotionTx(ctx, tx, offer)
	return plan, sold.Promotion, err
}

// offerOf describes the sale of the right plan to the promotions.
func (s *service) offerOf(ctx context.Context, tx store.Tx, c *correction) (accounts.Sale, error) {
	latest, err := s.Core.Catalog.Latest(ctx, tx, "offering", c.Offering)
	return accounts.Sale{Offering: &latest, Code: c.PromoCode, Customer: c.customer, Account: c.sub.Account,
		Subscription: c.sub.ID, Home: c.sub.Home, Resold: c.mistake == change.WrongSale}, err
}

func (s *service) correctChange(ctx context.Context, tx store.Tx, c *correction) (err error) {
	main := &corrected{old: c.sub}
	c.services, c.outcome.Result = []*corrected{main}, resultRuns
	var t twin
	if t.from, err = s.before(ctx, tx, c.lastAction); err != nil {
		return err
	}
	if t.stopped, err = s.stoppedSince(ctx, tx, c); err != nil {
		return err
	}
	if !c.Correction.Undo && c.Offering != t.from.Offering {
		if err := s.rightChange(ctx, tx, c, &t); err != nil {
			return err
		}
	}
	if err := s.settleAsTwin(ctx, tx, c, main, t); err != nil {
		return err
	}
	ended := c.at
	if t.event != nil {
		ended = time.Unix(t.event.At, 0)
	}
	return s.correctAddOns(ctx, tx, c, ended)
}

// rightChange gives a twin the plan change that should have been made, or schedules it.
func (s *service) rightChange(ctx context.Context, tx store.Tx, c *correction, t *twin) error {
	at := c.at
	if c.date(c.day()) != c.date(at) {
		at = c.day()
	}
	if at.Before(c.dated) {
		c.dated, t.from.At = at, at
	}
	plan, promotion, err := s.rightPlan(ctx, tx, c, at)
	if err != nil {
		return err
	}
	to, err := planSoldAt(ctx, tx, plan, at)
	if err != nil {
		return err
	}
	x, err := timeline.Rewind(ctx, tx, s.Env, c.sub, t.from, c.at)
	if err != nil {
		return err
	}
	if x, _, err = x.Reach(at.Unix()); err != nil {
		return err
	}
	paidUntil := time.Unix(x.State.PaidUntil(x.Plan), 0).UTC()
	event := contract.Event{At: at.Unix(), Kind: contract.Changes, To: to, Sold: promotion}
	waits, err := s.waitsForPeriodEnd(ctx, tx, c, x, event)
	if err != nil {
		return err
	}
	if waits {
		at, event.At = paidUntil, paidUntil.Unix()
	}
	if at.After(c.now) {
		c.later = &ChangeRequest{Process: PlanChange, Offering: plan, PromoCode: c.PromoCode, Date: c.date(at), at: at}
		if at.Equal(paidUntil) {
			c.later.at = justBefore(at)
		}
		c.outcome = outcome{Result: resultChanges, Offering: plan, From: c.date(at)}
		t.ahead = &event
		return nil
	}
	main := c.services[0]
	t.event, main.sold = &event, plan != c.sub.Offering
	if c.order.Cause == orders.ByCustomer {
		main.termFrom = at
	}
	return nil
}

// waitsForPeriodEnd applies the rules for the date of a plan change to a contract of the past.
func (s *service) waitsForPeriodEnd(
	ctx context.Context, tx store.Tx, c *correction, x contract.Position, event contract.Event,
) (bool, error) {
	changed, closing, err := x.Execute(event)
	if err != nil {
		return false, err
	}
	undated := c.Correction.Date == ""
	carried := func(step contract.Step) bool { return step.Kind == contract.Carried && step.Amount > 0 }
	if x.State.Carry > 0 || slices.ContainsFunc(closing, carried) {
		err := s.Billing.CheckCarriedTax(ctx, tx, &c.sub, []string{x.Plan.ID}, event.To.ID)
		if undated && x.State.Carry == 0 && fault.Is(err, fault.Conflict) {
			return true, nil
		}
		if err != nil {
			return false, err
		}
	}
	runsOn := changed.State.Waits(event.At + contract.EndMargin)
	return undated && runsOn && !contract.Dearer(x.Plan.Offering, event.To.Offering), nil
}

func (s *service) correctEnd(ctx context.Context, tx store.Tx, c *correction) (err error) {
	main := &corrected{old: c.sub}
	c.services, c.outcome.Result = []*corrected{main}, resultRuns
	t := twin{stopped: c.at}
	if t.from, err = s.before(ctx, tx, c.lastAction); err != nil {
		return err
	}
	var last time.Time // the last second of service, if that has passed
	if c.Correction.Undo {
		if err := s.restoreOrder(ctx, tx, c, &t); err != nil {
			return err
		}
	} else {
		c.outcome = outcome{Result: resultEnds, From: c.Correction.Date}
		next := c.midnight(c.day(), 1)
		if at := justBefore(next); at.After(c.now) {
			c.later = &ChangeRequest{Process: Termination, Date: c.Correction.Date, at: at,
				Reason: cmp.Or(c.end.Reason, "other"), Note: c.Reason}
			t.ahead = &contract.Event{At: at.Unix(), Kind: contract.Ends}
		} else {
			last = next.Add(-time.Second)
		}
	}
	if !last.IsZero() {
		t.end(last)
		if last.Before(c.dated) {
			c.dated, c.freeFrom = last, last.Add(time.Second)
		}
	}
	if err := s.settleAsTwin(ctx, tx, c, main, t); err != nil {
		return err
	}
	return s.correctAddOns(ctx, tx, c, last)
}

// hasNext reports whether a new subscription takes the place of the service.
func (c *correction) hasNext() bool {
	return slices.ContainsFunc(c.services, func(x *corrected) bool { return x.next != nil })
}
