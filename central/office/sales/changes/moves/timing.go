package moves

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// Renewal returns the end of the period that a service has just before an instant. ok is false if none is running.
func Renewal(p contract.Position, from time.Time) (at time.Time, ok bool, _ error) {
	p, _, err := p.Forward(from.Unix() - 1)
	if err != nil {
		return at, false, err
	}
	end, due := p.Plan.Due(p.State)
	if !due { // a stopped service may still have paid days
		end = p.State.PaidUntil(p.Plan)
	}
	return time.Unix(end, 0).In(from.Location()), end > p.Now, nil
}

// when applies the timing rule to a service as it is now.
func (m *Move) when(p contract.Position, now time.Time) (at time.Time, renewal bool, _ error) {
	if m.At.IsZero() {
		return now, false, nil
	}
	at = now
	if m.At.After(now) {
		at = m.At.In(now.Location())
	}
	end, running, err := Renewal(p, at)
	if err != nil {
		return at, false, err
	}
	if running && (m.AtRenewal || end.Equal(at)) {
		return end, true, nil
	}
	return at, false, nil
}

// Arrival says when a service joins the target of a move, and which version it gets.
type Arrival struct {
	line     *timeline.Line
	now      contract.Position // if it stays on its plan
	at       time.Time         // in the plan's zone
	renewal  bool              // the old plan would be renewed then, so the order comes a little early
	joined   *contract.Plan
	replaced bool            // it keeps a grandfathered version that is no longer sold at that renewal
	account  []addon.Service // just before the move
}

// held returns the version that the service would have without the move.
func (a *Arrival) held() *tariff.Offering { return a.now.Plan.At(a.at.Unix()).Offering }

// Staying returns a service's contract if it keeps its plan. An add-on then outlasts the move of the plan that it requires.
func Staying(line *timeline.Line) (contract.Position, error) {
	p, err := line.Staying().Position()
	p.Events = slices.DeleteFunc(p.Events, func(e contract.Event) bool { return e.Kind == contract.Ends })
	return p, err
}

// Target returns the version that charges the first fee.
func (a *Arrival) Target() *tariff.Offering { return a.joined.At(a.at.Unix()).Offering }

// Arrive is the first part of Check. It writes nothing, so a forecast can run it for each possible target.
func Arrive(ctx context.Context, tx store.Tx, env *feature.Env, line *timeline.Line, m *Move) (*Arrival, error) {
	if err := line.Catalog.Read(ctx, tx, m.Target); err != nil {
		return nil, err
	}
	position, err := Staying(line)
	if err != nil {
		return nil, err
	}
	zone, err := zones.Load(zones.Latest, position.Plan.Zone)
	if err != nil {
		return nil, err
	}
	a := &Arrival{line: line, now: position}
	if a.at, a.renewal, err = m.when(position, env.Now().In(zone)); err != nil {
		return nil, err
	}
	if a.joined, err = line.Catalog.Sold(m.Target, a.at.Unix()); err != nil {
		return nil, err
	}
	if a.renewal {
		if err := a.joinEarly(m); err != nil {
			return nil, err
		}
	}
	return a, a.findAccount(ctx, tx, m.Along)
}

// findAccount finds the account's services just before the move, if some add-ons have got other plans by then.
func (a *Arrival) findAccount(ctx context.Context, tx store.Tx, along map[string]string) error {
	at := a.at.Unix()
	if a.renewal {
		at--
	}
	a.account = a.line.Staying().AccountAt(at)
	for id, target := range along {
		if err := a.line.Catalog.Read(ctx, tx, target); err != nil {
			return err
		}
		a.account = addon.Replace(a.account, id, tariff.OnSale(a.line.Catalog.Versions(target), at))
	}
	return nil
}

// joinEarly takes the version that is sold just before the renewal. If that one is grandfathered and is replaced at the
// renewal, the move comes on time instead, provided that the old fee is refunded.
func (a *Arrival) joinEarly(m *Move) error {
	early, err := a.line.Catalog.Sold(m.Target, a.at.Unix()-1)
	if err != nil {
		return err
	}
	if early.At(a.at.Unix()).Version == a.joined.Version {
		a.joined = early
		return nil
	}
	kept, err := a.line.KeptUntil(a.at.Unix() - 1)
	if err != nil {
		return err
	}
	if kept == 0 {
		m.AtRenewal, a.renewal = false, false
	} else {
		a.joined, a.replaced = early, true
	}
	return nil
}
