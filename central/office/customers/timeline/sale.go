package timeline

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/change"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// sold stands for the id of a service that is yet to be sold.
const sold = "new"

// ChargesOfSale returns the charges of a service that is yet to be sold, after those of its start and up to an instant.
// x is its contract. An add-on pauses and ends with its plan; if it waits for that at its start, it has no other charges.
func (c *Catalog) ChargesOfSale(
	ctx context.Context, tx store.Tx, env *feature.Env, account string, x contract.Position, until int64,
) (lines []change.Line, waits bool, _ error) {
	s := &Schedule{Catalog: c, bought: x.Plan.Version}
	s.ID, s.Offering = sold, x.Plan.ID
	var others []*Schedule
	if account != "" && x.Plan.IsAddOn() {
		subs, err := env.DB.Accounts(tx).SubscriptionsOf(ctx, account)
		if err != nil {
			return nil, false, fmt.Errorf("list the services of account %s: %w", account, err)
		}
		if others, err = Schedules(ctx, tx, env, subs); err != nil {
			return nil, false, err
		}
	}
	s.now = max(x.Now, env.Now().Unix()) // not before that of the other schedules, which begin then
	s.account = newGroup(append(others, s), s.now)
	orders, pauses := s.Ahead()
	waits = slices.ContainsFunc(pauses, func(p contract.Pause) bool { return p.Covers(s.now) })
	var err error
	if !waits {
		if x, _, err = x.Running(); err != nil {
			return nil, false, err
		}
	}
	x.Pauses = pauses
	for _, o := range orders {
		x.Events = append(x.Events, contract.Event{At: o.At, Kind: contract.Ends})
	}
	_, steps, err := x.Walk(until)
	lines = linesOf("", c, x.State, billsOf(steps))
	for _, o := range orders {
		lines = append(lines, change.Line{Kind: change.End, Plan: x.Plan.Offering, Due: time.Unix(o.At, 0).UTC()})
	}
	return lines, waits, err
}

// DueBeforeAddOn returns what an account must pay before a new add-on can start: the fees of the unpaid plan that it
// would wait for, and of the add-ons that resume with that plan.
func DueBeforeAddOn(
	ctx context.Context, tx store.Tx, env *feature.Env, account string, addOn *tariff.Offering,
) (sum money.Amount, _ error) {
	if account == "" || !addOn.IsAddOn() {
		return 0, nil
	}
	subs, err := env.DB.Accounts(tx).SubscriptionsOf(ctx, account)
	if err != nil {
		return 0, fmt.Errorf("list the services of account %s: %w", account, err)
	}
	lines, err := Load(ctx, tx, env, subs)
	if err != nil {
		return 0, err
	}
	services := []addon.Service{{ID: sold, Offering: addOn}}
	for i := range subs {
		if l := lines[subs[i].ID]; l != nil {
			services = append(services, addon.Service{ID: l.ID, Offering: l.Held(), Stopped: l.lapsed, Unpaid: l.lapsed})
		}
	}
	waiting := addon.Suspended(services)
	i := slices.IndexFunc(waiting, func(d addon.Dependent) bool { return d.ID == sold })
	if i < 0 {
		return 0, nil
	}
	resuming := []string{waiting[i].Plan}
	for _, d := range waiting {
		if d.Plan == waiting[i].Plan && d.ID != sold {
			resuming = append(resuming, d.ID)
		}
	}
	for _, id := range resuming {
		e, err := lines[id].Estimate(Order{Action: feed.ActionUnbar}, 0)
		if err != nil {
			return 0, err
		}
		sum += contract.Total(e.Opening)
	}
	return sum, nil
}
