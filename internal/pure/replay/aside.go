package replay

import (
	"fmt"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
)

// sellerOf finds the version whose kept pack has priced a part, or nil, and the name of the component.
func sellerOf(p *journal.UsagePart, sellers []*Version) (*Version, string, error) {
	id, version, component, kept := journal.Seller(p.Component)
	if !kept {
		return nil, p.Component, nil
	}
	for _, v := range sellers {
		if v.ID == id && v.Version == version {
			return v, component, nil
		}
	}
	return nil, "", fmt.Errorf("%w: a pack of %s version %d has paid for it at its own prices", ErrRecord, id, version)
}

// sellersPlan is the part's charging.Terms.Seller.
func (p *Part) sellersPlan() *rating.Plan {
	if p.Seller == nil {
		return nil
	}
	return p.Seller.Plan
}

// others are where the jobs stand at whose prices allowances give.
func (r *Result) others(list []job) (out []charging.Other) {
	for i := range list {
		if p := &r.Parts[i]; list[i].aside {
			out = append(out, charging.Other{Component: list[i].component, State: p.After.Tally, Seller: p.sellersPlan()})
		}
	}
	return out
}

// aside notes what allowances gave at other components' prices in the parts of these.
func (r *Result) aside(others []charging.Other, list []charging.Aside) error {
	of := func(seller *rating.Plan, component int) *Part {
		for i := range r.Parts {
			if r.Parts[i].Component == component && r.Parts[i].sellersPlan() == seller {
				return &r.Parts[i]
			}
		}
		return nil
	}
	for i := range list {
		p := of(list[i].Seller, list[i].Component)
		if p == nil {
			return fmt.Errorf("%w: it has no part for prices at which an allowance gave", ErrRecord)
		}
		for _, x := range list[i].Slices {
			p.add(x, "")
		}
	}
	for _, x := range others {
		if p := of(x.Seller, x.Component); p != nil {
			p.After.Tally = x.State
		}
	}
	return nil
}

// otherwise prices what an allowance pays for at another component's prices; it gives to where
// that is paid.
func (g *guide) otherwise(component int, n int64) (ahead int64, err error) {
	t, x := &g.p.After.Tally, charging.Other{Component: component}
	if !t.Started {
		g.fee()
	}
	for _, other := range g.all.others(g.jobs) {
		if other.Component == component {
			x = other
		}
	}
	a, next, ahead, err := x.At(g.v.Plan, *t, g.ctx, g.part(n), rating.Unlimited, g.longTurns)
	if err != nil {
		return 0, err
	}
	cost := int64(next.State.Charged - x.State.Charged)
	for i := range *g.cash {
		paid := min(cost, (*g.cash)[i].Amount)
		(*g.cash)[i].Amount, cost = (*g.cash)[i].Amount-paid, cost-paid
	}
	return ahead, g.all.aside([]charging.Other{next}, []charging.Aside{a})
}

// fee settles the fee of the usage's own component, which an allowance with prices does not
// take over.
func (g *guide) fee() {
	before := g.p.After.Tally.Charged
	pieces, t := g.v.Plan.Fee(nil, g.ctx, g.p.After.Tally, g.part(g.left))
	t.Started = t.Started || !g.longTurns
	g.p.After.Tally = t
	for _, x := range pieces {
		g.p.add(x, "")
	}
	g.spent += t.Charged - before
}

// goOn is the tally by which a component goes on with what another version has rated.
func (v *Version) goOn(component int, old *rating.Plan, t rating.Tally) rating.Tally {
	if component >= 0 && v.Aside(v.Usage[component].Name) {
		return charging.Follow(v.Plan, component, old, t)
	}
	return v.Plan.Continue(component, old, t)
}
