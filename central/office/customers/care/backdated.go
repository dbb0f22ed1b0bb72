package care

import (
	"context"
	"reflect"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// backdated is a sale whose first day is before today.
type backdated struct {
	offering, promotion string
	buyer               accounts.Buyer
	funds               funds
	since               time.Time
}

// StartsInRegion reports whether the home of a new service will charge it from an earlier instant. If not, the caller
// books timeline.PastFees. It refuses a start for which neither gives the result of a timely one.
func StartsInRegion(
	ctx context.Context, tx store.Tx, env *feature.Env, sub *accounts.NewSubscription, promotion string, since time.Time,
) (bool, error) {
	s := &service{Env: env}
	account, err := s.Core.Accounts.Account(ctx, tx, "account", sub.Account)
	if err != nil {
		return false, err
	}
	b := backdated{offering: sub.Offering, promotion: promotion, since: since}
	b.buyer, _, err = s.buyer(ctx, tx, offersRequest{Customer: account.Customer, Account: account.ID, Region: sub.Home})
	if err != nil {
		return false, err
	}
	if b.funds, err = s.funds(ctx, tx, account.ID, account.Currency); err != nil {
		return false, err
	}
	return s.startsInRegion(ctx, tx, &b)
}

func (s *service) startsInRegion(ctx context.Context, tx store.Tx, b *backdated) (bool, error) {
	if b.since.IsZero() || b.since.After(s.Now()) {
		return false, nil
	}
	if b.since.Before(s.Now().AddDate(0, -4, 0)) {
		return false, fault.Bad("since", b.since.Format(time.RFC3339), "the day is too long ago", "choose a later day")
	}
	var catalog timeline.Catalog
	if err := catalog.Read(ctx, tx, b.offering); err != nil {
		return false, err
	}
	now := s.Now().Unix()
	plan, err := catalog.Sold(b.offering, now)
	if err != nil {
		return false, err
	}
	hasFee := slices.ContainsFunc(plan.Recurring, func(r tariff.Recurring) bool { return r.Price > 0 })
	if !hasFee || plan.ValidFrom > now {
		return false, nil
	}
	versions := versionsBetween(catalog.Versions(b.offering), b.since.Unix(), now)
	refusal := b.checkVersions(versions, plan.Offering)
	if refusal == nil {
		refusal = b.checkMoney(plan, now)
	}
	if refusal != nil && b.separable(versions, plan, now) {
		return false, nil
	}
	return refusal == nil, refusal
}

// versionsBetween lists the versions that were on sale from one instant to another.
func versionsBetween(versions []*tariff.Offering, from, until int64) []*tariff.Offering {
	out := []*tariff.Offering{tariff.OnSale(versions, from)}
	for _, at := range tariff.Turns(versions) {
		if from < at && at <= until {
			out = append(out, tariff.OnSale(versions, at))
		}
	}
	return out
}

// checkVersions refuses a start in the days of other prices, because the sale is checked and quoted by today's version.
func (b *backdated) checkVersions(versions []*tariff.Offering, today *tariff.Offering) error {
	prices := func(o *tariff.Offering) []any {
		list := []any{o.Recurring, o.OneTime}
		for _, x := range o.Promotions {
			if x.Offer == nil || x.ID == b.promotion { // other offers do not concern this sale
				list = append(list, x)
			}
		}
		return list
	}
	for _, o := range versions {
		if o.Version != today.Version && (o.Grandfathered || !reflect.DeepEqual(prices(o), prices(today))) {
			return fault.New(fault.Conflict, "date", "", "the plan's prices have changed since this day",
				"choose a later day, and adjust the rest by hand")
		}
	}
	return nil
}

// checkMoney refuses a start whose fees a prepaid account cannot pay.
func (b *backdated) checkMoney(plan *contract.Plan, now int64) error {
	if b.funds.terms().Postpaid {
		return nil
	}
	facts := factsOfSale(&b.buyer, b.offering)
	sold := timeline.Sale{Plan: plan, At: now, Promotion: b.promotion, Facts: facts, Money: b.funds.available}
	q, err := sold.Position().Backdated(b.since.Unix())
	if err != nil {
		return err
	}
	if q.Short > 0 {
		return fault.New(fault.Conflict, "date", "", "the balance does not cover the fees since this day",
			"take a payment first, or start the service today")
	}
	return nil
}

// factsOfSale are what promotions ask about the buyer of an offering.
func factsOfSale(buyer *accounts.Buyer, offering string) contract.Facts {
	facts := contract.Facts{Holds: []string{offering}}
	for i := range buyer.Holds {
		facts.Holds = append(facts.Holds, buyer.Holds[i].ID, buyer.Holds[i].PriceOf)
	}
	return facts
}

// separable reports whether the earlier days can be charged apart, because nothing after them depends on the first day:
// no anniversary, no promotion that runs out, and no grandfathered version.
func (b *backdated) separable(versions []*tariff.Offering, plan *contract.Plan, now int64) bool {
	first, _ := plan.Rating.Local(b.since.Unix())
	today, _ := plan.Rating.Local(now)
	runsOut := func(x tariff.Promotion) bool {
		return (x.Offer == nil || x.ID == b.promotion) && (x.Periods > 0 || x.Most > 0 || x.PerPerson > 0)
	}
	for _, o := range versions {
		if o.Grandfathered && o.Version != plan.Version {
			return false
		}
		for i := range o.Recurring {
			r := &o.Recurring[i]
			if r.Anchor != tariff.Calendar && r.Every != (tariff.Period{Unit: tariff.Day, Count: 1}) {
				return false
			}
			if _, next := rating.Billing(r, first, first); next <= today && slices.ContainsFunc(o.Promotions, runsOut) {
				return false
			}
		}
	}
	return true
}

// earlierDays is how a sale's days before today are charged: by the region, or apart by the centre.
type earlierDays struct {
	firstDay int64 // from when the region charges; 0 = from now
	lines    []PreviewLine
	apart    money.Amount // the sum of lines
}

func (s *service) earlierDays(ctx context.Context, tx store.Tx, o *tariff.Offering, b *backdated) (out earlierDays, _ error) {
	inRegion, err := s.startsInRegion(ctx, tx, b)
	if err != nil {
		return out, err
	}
	if inRegion {
		return earlierDays{firstDay: b.since.Unix()}, nil
	}
	out.lines, out.apart, err = s.pastLines(ctx, tx, o, b.promotion, b.since)
	return out, err
}

// quote returns what the region will charge for the sale, and what the days before today cost.
func (d earlierDays) quote(x contract.Position) (contract.Quote, money.Amount, error) {
	if d.firstDay == 0 {
		q, err := x.Resume()
		return q, d.apart, err
	}
	q, err := x.Backdated(d.firstDay)
	if err != nil {
		return q, 0, err
	}
	sum, err := beforeToday(x.Plan, q.Opening, x.Now)
	return q, sum, err
}

// beforeToday is the part of a backdated start's fees that is for the days before now.
func beforeToday(plan *contract.Plan, lines []contract.QuoteLine, now int64) (sum money.Amount, _ error) {
	today, _ := plan.Rating.Local(now)
	for _, l := range lines {
		first, _ := plan.Rating.Local(l.From)
		next, _ := plan.Rating.Local(l.To)
		if l.Kind != contract.Fee || first >= min(next, today) {
			continue
		}
		part, err := plan.Prorate(l.Amount, min(next, today)-first, next-first)
		if err != nil {
			return 0, err
		}
		sum += part
	}
	return sum, nil
}
