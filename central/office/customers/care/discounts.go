package care

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/customers/discounts"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/regionlevel"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

func (s *service) registerDiscounts() {
	op := func(path, id, summary string, need access.Permission) api.Op {
		return api.Op{Path: "/v1/subscriptions/{id}/discounts" + path, ID: id, Summary: summary, Tag: "Customer care",
			Permission: need, Scope: api.ByRef, Refs: api.Refs{"id": api.SubscriptionRef}}
	}
	give := op("", "give-discount", "Give a service a personal discount", access.BalancesAdjust)
	give.MayWait = true
	api.Post(s.API, give, s.giveDiscount)
	api.Post(s.API, op("/end", "end-discount", "End a service's personal discount", access.BalancesAdjust), s.endDiscount)
	api.Query(s.API, op("/preview", "preview-discount", "Preview what a personal discount is worth", access.MoneyRead),
		readtx.Wrap(s.DB, "care.preview_discount", s.previewDiscount))
	readtx.Get(s.Env, op("", "list-discounts", "List a service's personal discounts", access.MoneyRead), s.listDiscounts)
	s.Core.Changes.Subscribe(s.sendDiscountsAhead)
	s.watchHeldDiscounts()
}

// discounted is a service with its discounts, oldest first.
type discounted struct {
	sub  accounts.Subscription
	plan *tariff.Offering
	list []storedDiscount
	now  int64
	// bound is set if its region is held at a feature level at which a discount applies only to its own plan.
	bound bool
	held  bool // its live discount has not begun, and is a disabled user's
}

func (s *service) readDiscounted(ctx context.Context, tx store.Tx, id string) (x discounted, err error) {
	x.now = s.Now().Unix()
	if x.sub, err = s.Core.Accounts.Subscription(ctx, tx, "id", id); err != nil {
		return x, err
	}
	if x.plan, err = s.offeringAt(ctx, tx, x.sub.Offering); err != nil {
		return x, err
	}
	if x.list, err = readDiscounts(ctx, tx, x.sub.Home, id); err != nil {
		return x, err
	}
	if slices.ContainsFunc(x.list, func(d storedDiscount) bool { return d.Follows() && d.Offering != x.sub.Offering }) {
		if x.bound, err = s.bindsDiscounts(ctx, tx, x.sub.Home); err != nil {
			return x, err
		}
	}
	if slices.ContainsFunc(x.list, func(d storedDiscount) bool { return x.live(d) && d.From > x.now }) {
		x.held, err = giveaway.IsHeld(ctx, tx, id, s.Now())
	}
	return x, err
}

func (s *service) bindsDiscounts(ctx context.Context, tx store.Tx, region string) (bool, error) {
	reached, err := regionlevel.Reached(ctx, tx, s.Env, region, regionlevel.Sold)
	return !reached, err
}

func (x *discounted) live(d storedDiscount) bool {
	applies := d.Offering == x.sub.Offering || d.Follows() && !x.bound
	return applies && d.Until > x.now && !d.SetUp && !x.sub.Terminated
}

// end ends the live discount in the list. One that tapers has several steps.
func (x *discounted) end() {
	for k := range x.list {
		if step := &x.list[k]; x.live(*step) {
			step.WasEndless = step.Until == discounts.NoEnd
			step.From, step.Until = min(step.From, x.now), x.now
		}
	}
	x.held = false
}

func (x *discounted) view(d storedDiscount) discounts.ServiceDiscount {
	out := discounts.ServiceDiscount{Offering: d.Offering, Amount: unlessZero(d.Amount), Currency: string(x.plan.Currency),
		From: unix(d.From), Until: unix(d.Until), Endless: d.Until == discounts.NoEnd, Live: x.live(d), Reason: d.Reason, By: d.By}
	if x.held && out.Live {
		zone, _ := zones.Load(zones.Latest, x.plan.Zone) // the catalog has checked it
		day := func(at int64) string { return unix(at).In(zone).Format(time.DateOnly) }
		out.Held = &discounts.HeldDiscount{From: day(d.From), Until: day(d.Until - 1)}
	}
	if d.Follows() {
		unit := x.plan.Currency.MinorUnit()
		out.MonthlyLimit = ((d.Yearly/12 + unit/2) / unit * unit).String()
	}
	if d.Percent > 0 {
		out.Percent = strings.TrimSuffix(d.Percent.Text(), "%")
	}
	return out
}

// newDiscount is a service whose list ends with a discount that is checked, and not saved yet.
type newDiscount struct {
	discounted
	shown discounts.ServiceDiscount
	worth money.Amount // without what is scheduled, because that can be cancelled
}

func (s *service) draftDiscount(
	ctx context.Context, tx store.Tx, by string, in *discounts.DiscountRequest,
) (x newDiscount, err error) {
	if x.discounted, err = s.readDiscounted(ctx, tx, in.Subscription); err != nil {
		return x, err
	}
	zone, err := zones.Load(zones.Latest, x.plan.Zone)
	if err != nil {
		return x, err
	}
	if x.held { // the new discount takes its place
		x.end()
	}
	terms, err := in.Terms(x.plan.Currency, s.Now().In(zone))
	switch {
	case err != nil:
		return x, err
	case x.sub.Terminated:
		return x, fault.New(fault.Conflict, "id", x.sub.ID, "the service is terminated", "choose an active service")
	case slices.ContainsFunc(x.list, x.live):
		return x, fault.New(fault.Conflict, "id", x.sub.ID, "the service already has a discount", "end that one first")
	}
	terms.Offering = x.sub.Offering
	line, err := timeline.LoadOne(ctx, tx, s.Env, &x.sub)
	if err != nil {
		return x, err
	}
	if x.bound, err = s.bindsDiscounts(ctx, tx, x.sub.Home); err != nil {
		return x, err
	}
	then, err := line.Staying().At(terms.From)
	if err != nil {
		return x, err
	}
	terms = terms.Following(then.Plan.At(terms.From).Offering)
	all := append(x.contracts(), terms)
	if x.bound {
		contract.BindToPlans(all)
	}
	if err := s.Door.CheckDiscount(ctx, tx, &x.sub, all[len(x.list)]); err != nil {
		return x, err
	}
	line.Discounts = all[:len(x.list)]
	saving, err := line.EstimateDiscount(all[len(x.list)])
	if err != nil {
		return x, err
	}
	if saving.Most == 0 {
		return x, fault.Bad("until", in.Until, "no fee begins in that time", "choose a later last day, or book a credit")
	}
	d := storedDiscount{Discount: terms, Reason: strings.TrimSpace(in.Reason), By: by, ApprovedBy: access.AuthorsOf(ctx).Approver}
	x.list, x.shown, x.worth = append(x.list, d), x.view(d), saving.Most
	line.Discounts = all
	reduced, err := line.ReducedUntil(terms.Until)
	if err != nil {
		return x, err
	}
	x.shown.LastDay = discounts.LastDay(x.plan, reduced)
	x.shown.Worth, x.shown.Fees = saving.Sum.String(), saving.Fees
	x.shown.EndsAt, x.shown.Cancels = unix(saving.EndsAt), unix(saving.Cancels)
	if saving.Most != saving.Sum {
		x.shown.AtMost = saving.Most.String()
	}
	return x, nil
}

func (x *discounted) contracts() []contract.Discount {
	return db.Column(x.list, func(d storedDiscount) contract.Discount { return d.Discount })
}

func (x *newDiscount) gift(in *discounts.DiscountRequest) giveaway.Gift {
	g := giveaway.Gift{Kind: giveaway.Discount, Account: x.sub.Account, Subscription: x.sub.ID, Amount: x.worth,
		Currency: x.plan.Currency, Reason: x.shown.Reason, Begins: x.shown.From}
	yearAgo := unix(x.now).AddDate(-1, 0, 0).Unix()
	if discounts.Large(x.plan, x.contracts(), x.worth, yearAgo) {
		g.Meets = giveaway.LargeDiscount
		g.Terms = fmt.Sprintf("%s off %s until %s", cmp.Or(x.shown.Amount, x.shown.Percent+"%"), x.plan.Name, in.Until)
	}
	return g
}

func (s *service) previewDiscount(
	ctx context.Context, tx store.Tx, _ *api.Call, in discounts.DiscountRequest,
) (discounts.ServiceDiscount, error) {
	x, err := s.draftDiscount(ctx, tx, "", &in)
	if err == nil {
		x.shown.Card, err = s.cardOfDiscount(ctx, tx, &x)
	}
	return x.shown, err
}

// EstimateDiscount checks a discount, and returns it with its worth.
func EstimateDiscount(
	ctx context.Context, tx store.Tx, env *feature.Env, in *discounts.DiscountRequest,
) (discounts.ServiceDiscount, error) {
	x, err := (&service{Env: env}).draftDiscount(ctx, tx, "", in)
	return x.shown, err
}

// giveDiscount counts the discount's whole worth against the user's limit, like a credit.
func (s *service) giveDiscount(
	ctx context.Context, tx store.Tx, c *api.Call, in discounts.DiscountRequest,
) (discounts.ServiceDiscount, error) {
	x, err := s.draftDiscount(ctx, tx, access.AuthorsOf(ctx).Author, &in)
	if err != nil {
		return x.shown, err
	}
	c.Object = "subscription/" + x.sub.ID
	if err := giveaway.Withdraw(ctx, tx, x.sub.ID, s.Now()); err != nil {
		return x.shown, err
	}
	if err := giveaway.Give(ctx, tx, s.Env, x.gift(&in)); err != nil {
		return x.shown, err
	}
	if err := s.checkRegion(ctx, x.sub.Home); err != nil {
		return x.shown, err
	}
	if err := s.saveDiscounts(ctx, tx, &x.sub, x.list); err != nil {
		return x.shown, err
	}
	e := events.Event{Kind: discounts.Given, Account: x.sub.Account, Subscription: x.sub.ID, Amount: x.worth}
	return x.shown, s.Events.Emit(ctx, tx, e)
}

func (s *service) endDiscount(
	ctx context.Context, tx store.Tx, c *api.Call, in subscriptionRequest,
) (out discounts.ServiceDiscount, _ error) {
	x, err := s.readDiscounted(ctx, tx, in.Subscription)
	if err != nil {
		return out, err
	}
	i := slices.IndexFunc(x.list, x.live)
	if i < 0 {
		return out, fault.New(fault.Conflict, "id", x.sub.ID, "the service has no discount", "choose another service")
	}
	d := &x.list[i]
	c.Object, c.Before = "subscription/"+x.sub.ID, x.view(*d)
	err = s.endLive(ctx, tx, &x)
	return x.view(*d), err
}

// endLive ends a service's discount. After a termination, only the record of a later start is left.
func (s *service) endLive(ctx context.Context, tx store.Tx, x *discounted) error {
	if err := giveaway.Withdraw(ctx, tx, x.sub.ID, s.Now()); err != nil {
		return err
	}
	if !slices.ContainsFunc(x.list, x.live) {
		return nil
	}
	x.end()
	if err := s.saveDiscounts(ctx, tx, &x.sub, x.list); err != nil {
		return err
	}
	return s.Events.Emit(ctx, tx, events.Event{Kind: discounts.Ended, Account: x.sub.Account, Subscription: x.sub.ID})
}

func (s *service) listDiscounts(
	ctx context.Context, tx store.Tx, _ *api.Call, in subscriptionRequest,
) (api.List[discounts.ServiceDiscount], error) {
	x, err := s.readDiscounted(ctx, tx, in.Subscription)
	out := api.List[discounts.ServiceDiscount]{Items: []discounts.ServiceDiscount{}}
	for _, d := range slices.Backward(x.list) {
		if !d.SetUp {
			out.Items = append(out.Items, x.view(d))
		}
	}
	last := slices.IndexFunc(out.Items, func(d discounts.ServiceDiscount) bool { return d.Live })
	if err != nil || last < 0 || out.Items[last].Endless {
		return out, err
	}
	line, err := timeline.LoadOne(ctx, tx, s.Env, &x.sub)
	if err != nil {
		return out, err
	}
	reduced, err := line.ReducedUntil(out.Items[last].Until.Unix())
	for i := range out.Items {
		if out.Items[i].Live { // the steps of a taper end together
			out.Items[i].LastDay = discounts.LastDay(x.plan, reduced)
		}
	}
	return out, err
}
