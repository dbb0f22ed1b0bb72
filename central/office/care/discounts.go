package care

import (
	"context"
	"slices"
	"strings"

	"meridian/central/access"
	"meridian/central/accounts"
	"meridian/central/api"
	"meridian/central/fault"
	"meridian/central/office/events"
	"meridian/central/office/feature"
	"meridian/central/office/internal/discounts"
	"meridian/central/office/internal/readtx"
	"meridian/central/office/internal/timeline"
	"meridian/central/store"
	"meridian/internal/money"
	"meridian/internal/tariff"
	"meridian/internal/zones"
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
}

// discounted is a service with its discounts, oldest first.
type discounted struct {
	sub  accounts.Subscription
	plan *tariff.Offering
	list []storedDiscount
	now  int64
}

func (s *service) readDiscounted(ctx context.Context, tx store.Tx, id string) (x discounted, err error) {
	x.now = s.Now().Unix()
	if x.sub, err = s.Core.Accounts.Subscription(ctx, tx, "id", id); err != nil {
		return x, err
	}
	if x.plan, err = s.offeringAt(ctx, tx, x.sub.Offering); err != nil {
		return x, err
	}
	x.list, err = readDiscounts(ctx, tx, x.sub.Home, id)
	return x, err
}

func (x *discounted) live(d storedDiscount) bool {
	return d.Offering == x.sub.Offering && d.Until > x.now && !d.SetUp && !x.sub.Terminated
}

func (x *discounted) view(d storedDiscount) discounts.ServiceDiscount {
	out := discounts.ServiceDiscount{Offering: d.Offering, Amount: unlessZero(d.Amount), Currency: string(x.plan.Currency),
		From: unix(d.From), Until: unix(d.Until), Endless: d.Until == discounts.NoEnd, Live: x.live(d), Reason: d.Reason, By: d.By}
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
	saving, err := line.EstimateDiscount(terms)
	if err != nil {
		return x, err
	}
	if saving.Most == 0 {
		return x, fault.Bad("until", in.Until, "no fee begins in that time", "choose a later last day, or book a credit")
	}
	d := storedDiscount{Discount: terms, Reason: strings.TrimSpace(in.Reason), By: by}
	x.list, x.shown, x.worth = append(x.list, d), x.view(d), saving.Most
	x.shown.Worth, x.shown.Fees = saving.Sum.String(), saving.Fees
	x.shown.EndsAt, x.shown.Cancels = unix(saving.EndsAt), unix(saving.Cancels)
	if saving.Most != saving.Sum {
		x.shown.AtMost = saving.Most.String()
	}
	return x, nil
}

func (s *service) previewDiscount(
	ctx context.Context, tx store.Tx, _ *api.Call, in discounts.DiscountRequest,
) (discounts.ServiceDiscount, error) {
	return EstimateDiscount(ctx, tx, s.Env, &in)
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
	x, err := s.draftDiscount(ctx, tx, c.User.Login, &in)
	if err != nil {
		return x.shown, err
	}
	c.Object = "subscription/" + x.sub.ID
	api.Count(ctx, api.Value{Limit: access.BalancesAdjust, Account: x.sub.Account, Amount: x.worth, Given: true})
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
	for k := range x.list { // one that tapers has several steps
		if step := &x.list[k]; x.live(*step) {
			step.From, step.Until = min(step.From, x.now), x.now
		}
	}
	if err := s.saveDiscounts(ctx, tx, &x.sub, x.list); err != nil {
		return out, err
	}
	e := events.Event{Kind: discounts.Ended, Account: x.sub.Account, Subscription: x.sub.ID}
	return x.view(*d), s.Events.Emit(ctx, tx, e)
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
	return out, err
}
