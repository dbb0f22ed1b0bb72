package retire

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/readahead"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/customers/whatif"
	"meridian/central/office/sales/changes"
	"meridian/central/office/sales/changes/moves"
	"meridian/central/office/sales/mass"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// subject is a service with all that its forecast needs from the database.
type subject struct {
	row
	sub      accounts.Subscription
	position contract.Position // a second before the change
	held     *tariff.Offering  // the version that it would have at the change
	buyer    *accounts.Buyer
	billing  *runs.Forecaster
	postpaid bool
	inTerm   bool
	exitFee  money.Amount // at the change
	usage    whatif.Sample
	line     *timeline.Line
	arrivals map[string]*moves.Arrival // on each new plan

	candidates []candidate // the best first
}

// load reads services. chosen has the choices of staff. It stops early when it holds a lot of usage.
func (e *engine) load(
	ctx context.Context, tx store.Tx, f *PlanForecast, ids []string, chosen map[string]string,
) (list []*subject, _ error) {
	if err := store.ByKey(ctx, tx); err != nil {
		return nil, err
	}
	subs, err := e.DB.Accounts(tx).Subscriptions(ctx, ids)
	if err != nil {
		return nil, fmt.Errorf("read subscriptions: %w", err)
	}
	owners, err := e.ownersOf(ctx, tx, subs)
	if err != nil {
		return nil, err
	}
	ctx, batch := readahead.Begin(ctx, tx, slices.Collect(maps.Values(owners)))
	byID := map[string]accounts.Subscription{}
	for i := range subs {
		byID[subs[i].ID] = subs[i]
		subs[i].Terminated = false // one that has ended since it was chosen still gets its row
	}
	lines, err := timeline.Load(ctx, tx, e.Env, subs)
	if err != nil {
		return nil, err
	}
	for held := 0; len(list) < len(ids) && held < whatif.MaxEntries; {
		id := ids[len(list)]
		x := &subject{row: row{Subscription: id, Chosen: chosen[id]}, sub: byID[id], line: lines[id]}
		if x.line == nil {
			return nil, fault.Missing("subscription", id, "the subscription", "check the subscription id")
		}
		batch.Enter(owners[id])
		if err := e.findChange(ctx, tx, f, x); err != nil {
			return nil, fmt.Errorf("service %s: %w", id, err)
		}
		for _, step := range []func(context.Context, store.Tx, *subject) error{e.findTargets, e.loadBuyer, e.loadSample} {
			if err := step(ctx, tx, x); err != nil {
				return nil, fmt.Errorf("service %s: %w", id, err)
			}
		}
		list, held = append(list, x), held+x.usage.Len()
	}
	postpaid, err := e.Core.Payments.PostpaidTx(ctx, tx, db.Column(list, func(x *subject) string { return x.Account }))
	if err != nil {
		return nil, err
	}
	risky, _, err := e.AtRisk(ctx, tx, db.Column(list, func(x *subject) string { return x.Customer }))
	for _, x := range list {
		x.postpaid, x.Risky = postpaid[x.Account], slices.Contains(risky, x.Customer)
	}
	return list, err
}

// ownersOf returns the customers and accounts of services.
func (e *engine) ownersOf(ctx context.Context, tx store.Tx, subs []accounts.Subscription) (map[string]readahead.Row, error) {
	owned, err := e.DB.Accounts(tx).Accounts(ctx, db.Column(subs, func(s accounts.Subscription) string { return s.Account }))
	if err != nil {
		return nil, fmt.Errorf("read accounts: %w", err)
	}
	customers := map[string]string{}
	for _, a := range owned {
		customers[a.ID] = a.Customer
	}
	owners := map[string]readahead.Row{}
	for i := range subs {
		s := &subs[i]
		owners[s.ID] = readahead.Row{customers[s.Account], s.Account, s.ID}
	}
	return owners, nil
}

func (x *subject) ids() readahead.Row { return readahead.Row{x.Customer, x.Account, x.Subscription} }

// findChange finds when a service changes: at its first renewal from the terms' day on, or else early on that day.
// It waits for the moves of its add-ons.
func (e *engine) findChange(ctx context.Context, tx store.Tx, f *PlanForecast, x *subject) error {
	x.Account, x.Region, x.Offering = x.sub.Account, x.sub.Home, x.sub.Offering
	p, err := moves.Staying(x.line)
	if err != nil {
		return err
	}
	zone, err := zones.Load(zones.Latest, p.Plan.Zone)
	if err != nil {
		return err
	}
	day, _ := time.ParseInLocation(time.DateOnly, e.Day, zone) // checkTerms has read it
	addOns, last, err := e.movingAddOns(ctx, tx, f, x)
	if err != nil {
		return err
	}
	if last.After(day) {
		day = last.In(zone)
	}
	at, running, err := moves.Renewal(p, day)
	if err != nil {
		return err
	}
	if !running {
		at = day.Add(30 * time.Minute)
	}
	x.Move.Move = mass.Move{At: at, TellBy: whatif.Midnight(at).AddDate(0, 0, 1-e.NoticeDays),
		AddOns: addOns, InTerm: e.InTerm || x.Chosen != ""}
	if x.position, _, err = p.Forward(at.Unix() - 1); err != nil {
		return err
	}
	x.held = x.position.Plan.At(at.Unix()).Offering
	return nil
}

// findTargets asks the rules of a move which version of each new plan the service would get.
func (e *engine) findTargets(ctx context.Context, tx store.Tx, x *subject) error {
	x.arrivals = map[string]*moves.Arrival{}
	for _, id := range e.Targets {
		move := moves.Move{Target: id, At: x.Move.At, AtRenewal: true, Along: x.Move.AddOns}
		arrival, err := moves.Arrive(ctx, tx, e.Env, x.line, &move)
		if err != nil {
			return err
		}
		x.arrivals[id] = arrival
	}
	return nil
}

func (e *engine) loadSample(ctx context.Context, tx store.Tx, x *subject) (err error) {
	if !e.metered || e.tooLarge[x.Account] {
		return nil
	}
	x.usage, err = whatif.Read(ctx, tx, e.Env, x.line, whatif.Recent(&x.sub, e.Months, e.now.In(x.Move.At.Location())))
	if x.usage.TooLarge {
		e.tooLarge[x.Account] = true
	}
	return err
}

func (x *subject) subscriber(promotion string) whatif.Subscriber {
	s := whatif.Existing(&x.sub, x.Move.At, x.holds())
	s.Promotion = promotion
	return s
}

func (e *engine) loadBuyer(ctx context.Context, tx store.Tx, x *subject) error {
	account, err := e.Core.Accounts.Account(ctx, tx, "account", x.Account)
	if err != nil {
		return err
	}
	x.Customer = account.Customer
	x.buyer, err = accounts.BuyerTx(ctx, tx, e.DB.Accounts(tx), e.Core.Catalog, x.Account, x.Region, care.Channel,
		x.Subscription)
	if err != nil {
		return err
	}
	if x.billing, err = e.billing.For(ctx, tx, x.Account); err != nil || e.kind() == WhatIf {
		return err
	}
	terms, err := changes.Terms(ctx, tx, x.Customer, x.Subscription, x.Move.At)
	if len(terms) > 0 {
		x.inTerm = true
		x.exitFee, _ = money.Parse(terms[0].ExitFee) // absent without a fee
	}
	return err
}

// holds lists the account's other offerings, for promotions.
func (x *subject) holds() (ids []string) {
	for i := range x.buyer.Holds {
		ids = append(ids, x.buyer.Holds[i].ID, x.buyer.Holds[i].PriceOf)
	}
	return ids
}

// since is the start of the service's tenure, in Unix seconds.
func (x *subject) since() int64 { return cmp.Or(x.sub.Since, x.sub.CreatedAt/1e6) }

// facts are what promotions ask about the service on a new plan, where it has some discounts besides those that follow it.
func (x *subject) facts(given []contract.Discount) func(*contract.Plan) *contract.Facts {
	personal := slices.Clone(given)
	for _, d := range x.line.Discounts {
		if d.Follows() {
			personal = append(personal, d)
		}
	}
	month, day, _ := tariff.MonthDay(x.sub.Birthday)
	return func(*contract.Plan) *contract.Facts {
		return &contract.Facts{BirthMonth: month, BirthDay: day, Holds: x.holds(), Discounts: personal}
	}
}
