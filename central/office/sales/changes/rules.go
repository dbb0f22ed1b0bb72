package changes

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/regionlevel"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// The actions of sales orders that send no command.
const (
	connect  feed.Action = "connect"
	relocate feed.Action = "relocate" // within a region
)

// stage says how far a change has come.
type stage int

const (
	undated stage = iota // its plan is chosen, and its date is not
	asked                // it is previewed or submitted
	agreed               // it was accepted, and is being carried out
)

// candidate is a change as the rules see it.
type candidate struct {
	change.Request
	stage stage
	at    time.Time // zero for at once

	// Of a sales order. The rules find the account and the region of a single command themselves.
	order, customer, account, region string
	date                             string
	guided                           bool // it has steps that a person must still pass
	continues                        bool // it connects a service that another customer hands over

	service accounts.Subscription // set by checkCommand
	anyNet  bool                  // some plan has net prices; set by checkNetPrices
}

// rule may refuse a change. It writes nothing, and reads through package readahead where a mass change needs it.
type rule struct {
	applies bool
	check   func(context.Context, store.Tx, *candidate) error
}

// check is the one list of rules. It runs for a preview, for the change, and again on the day of a scheduled change.
// A single command, as of POST /v1/orders, has no sales order, and so passes fewer rules.
func (s *service) check(ctx context.Context, tx store.Tx, c *candidate) error {
	var (
		connects = c.Action == connect
		changes  = c.Action == feed.ActionChange
		ends     = c.Action == feed.ActionTerminate
		renews   = c.Action == feed.ActionRenew
		sells    = connects || changes
		ordered  = c.order != ""
		dated    = c.stage != undated
		open     = c.stage != agreed // what was agreed holds, whatever has been ordered or credited since
	)
	for _, r := range []rule{
		{ordered && changes && open, s.checkOtherPlan},
		{ordered && !ends, s.checkBlocklist},
		{ordered && !connects && open || renews, s.checkRunningOrders},
		{ordered && ends && open, s.checkEndable},
		{!connects && c.Action != relocate, s.checkCommand},
		{c.Action == feed.ActionMove, s.checkRegionLevel},
		{renews, s.checkRenewal},
		{connects, s.checkConnection},
		{sells && !c.continues, s.checkInForce},
		{ordered && sells && !c.at.IsZero(), s.checkSoldThen},
		{sells && c.stage == asked && c.PromoCode != "", s.checkPromoCode},
		{changes || connects && !c.guided, s.checkNetPrices}, // a new account can become postpaid during the steps
		{changes && dated, s.checkCarriedValue},
		{changes && dated && open, s.checkDiscountLimit},
		{ordered && changes && c.stage == asked, s.checkCreditedFee},
		{changes && c.stage == asked && c.at.IsZero() && !c.guided && c.Cause.Rules().SetUp, s.checkCovered},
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

// candidate describes a sales order to the rules.
func (o *record) candidate(at stage) *candidate {
	c := &candidate{
		stage: at, order: o.ID, customer: o.Customer, account: o.Account, region: o.Region, date: o.Date,
		continues: o.takenOver != nil,
	}
	c.Subscription, c.Cause, c.Channel, c.PromoCode = o.Subscription, o.Cause, o.channel(), o.PromoCode
	switch {
	case o.Process == NewConnection:
		c.Action, c.Offering = connect, o.Offering
	case o.Process == PlanChange:
		c.Action, c.Offering = feed.ActionChange, o.Offering
	case o.Process == Termination:
		c.Action = feed.ActionTerminate
	case o.FromRegion != "":
		c.Action, c.To = feed.ActionMove, o.Region
	default:
		c.Action = relocate
	}
	return c
}

// recheck applies the rules to an accepted order, for the instant at which it will be carried out.
func (s *service) recheck(ctx context.Context, tx store.Tx, o *record) error {
	c := o.candidate(agreed)
	if o.notBefore != 0 {
		c.at = s.ifAhead(time.Unix(o.notBefore, 0))
	} else if o.ScheduledAt != nil {
		c.at = s.ifAhead(*o.ScheduledAt)
	}
	if err := s.check(ctx, tx, c); err != nil || !slices.Contains(o.Steps, Credit) {
		return err
	}
	return s.creditDecided(ctx, tx, o)
}

func (s *service) checkOtherPlan(ctx context.Context, tx store.Tx, c *candidate) error {
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", c.Subscription)
	if err == nil && sub.Offering == c.Offering {
		return fault.Bad("offering", c.Offering, "the service already has this plan", "choose another plan")
	}
	return err
}

func (s *service) checkBlocklist(ctx context.Context, tx store.Tx, c *candidate) error {
	blocked, err := s.Screening.Blocked(ctx, tx, c.customer)
	if err == nil && blocked != "" {
		return errBlocked()
	}
	return err
}

// checkRunningOrders lets a service have one sales order at a time. An end at once overtakes it.
func (s *service) checkRunningOrders(ctx context.Context, tx store.Tx, c *candidate) error {
	if c.Action == feed.ActionTerminate && c.at.IsZero() && !c.guided {
		return nil
	}
	if free, err := knownUnheld(ctx, tx, c.Subscription); free || err != nil {
		return err
	}
	busy, err := db.Value[bool](ctx, tx, "find a running order", `SELECT EXISTS (SELECT 1 FROM sales_holds
		WHERE kind = 'subscription' AND value = $1 AND sales_order <> $2)`, c.Subscription, c.order)
	if err == nil && busy {
		return errHeld(heldSubscription)
	}
	return err
}

func (s *service) checkEndable(ctx context.Context, tx store.Tx, c *candidate) error {
	return s.Termination.CheckEndable(ctx, tx, c.Subscription)
}

// checkCommand applies the core's rules, which include the conditions of sale.
func (s *service) checkCommand(ctx context.Context, tx store.Tx, c *candidate) (err error) {
	c.service, err = s.Core.Orders.CheckTx(ctx, tx, c.Order, orders.Terms{Channel: c.Channel, Cause: c.Cause})
	c.account, c.region = c.service.Account, c.service.Home
	return err
}

// checkRegionLevel refuses a move to a region that would lose a part of the service's state, or could not read it.
func (s *service) checkRegionLevel(ctx context.Context, tx store.Tx, c *candidate) error {
	newer, err := regionlevel.Reached(ctx, tx, s.Env, c.region, regionlevel.Moves)
	if err != nil || !newer {
		return err
	}
	older, err := regionlevel.Lacks(ctx, tx, s.Env, c.To, regionlevel.Moves)
	if older {
		return fault.New(fault.Conflict, "to", c.To, web.Mark("that region has a lower feature level than the present one"),
			web.Mark("upgrade it, or raise its level, and then move the account"))
	}
	return err
}

// checkRenewal refuses to begin the next period now, unless the volume of this one is used.
func (s *service) checkRenewal(ctx context.Context, tx store.Tx, c *candidate) error {
	if !c.at.IsZero() {
		return fault.Bad("not_before", "", "this action takes no date", "omit the field")
	}
	return care.CheckRenewal(ctx, tx, s.Env, &c.service)
}

func (s *service) checkNetPrices(ctx context.Context, tx store.Tx, c *candidate) error {
	net, err := runs.NetOfferings(ctx, tx)
	if c.anyNet = len(net) > 0; !c.anyNet {
		return err
	}
	return s.Billing.CheckNetSale(ctx, tx, c.account, c.Offering)
}

func (s *service) checkCarriedValue(ctx context.Context, tx store.Tx, c *candidate) error {
	return s.Billing.CheckCarriedValue(ctx, tx, c.Subscription, c.Offering, c.at)
}

func (s *service) checkDiscountLimit(ctx context.Context, tx store.Tx, c *candidate) error {
	if !c.anyNet {
		return nil
	}
	return s.Billing.CheckDiscountLimit(ctx, tx, &c.service, c.Offering, c.at)
}

// CheckDiscount implements change.Service.
func (f *Flows) CheckDiscount(ctx context.Context, tx store.Tx, sub *accounts.Subscription, d contract.Discount) error {
	return f.s.Billing.CheckNewDiscount(ctx, tx, sub, d)
}

// checkCreditedFee refuses to let a fee that was credited pay for another plan.
func (s *service) checkCreditedFee(ctx context.Context, tx store.Tx, c *candidate) error {
	until, err := s.creditedUntil(ctx, tx, c.Subscription, c.Offering, c.at)
	if err != nil || until.IsZero() {
		return err
	}
	return fault.New(fault.Conflict, "date", c.date, web.Mark("the running fee is credited, so it cannot pay for this plan"),
		web.Mark("change the plan at the end of the period"))
}

// checkCovered refuses a plan change that would stop a prepaid service on paid days. The region applies the same rule
// when it carries an order out. A single command may give the paid days up for a fee, but not for a set-up charge.
func (s *service) checkCovered(ctx context.Context, tx store.Tx, c *candidate) error {
	short, err := s.shortfall(ctx, tx, c)
	if err != nil || short.ToPay == 0 || c.order == "" && !short.OnlySetUp {
		return err
	}
	return fault.New(fault.Conflict, "date", c.date, change.Uncovered(),
		web.Mark("pay first, or change the plan at the end of the period"))
}

func (s *service) shortfall(ctx context.Context, tx store.Tx, c *candidate) (care.Shortfall, error) {
	sold, err := s.promotion(ctx, tx, c)
	if err != nil {
		return care.Shortfall{}, err
	}
	order := feed.QuoteRequest{Subscription: c.Subscription, Action: c.Action, Offering: c.Offering, Promotion: sold}
	return care.ShortfallOf(ctx, tx, s.Env, c.account, order)
}
