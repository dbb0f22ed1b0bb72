package verify

import (
	"math/big"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

func asidesOf(o *tariff.Offering) map[string]bool {
	out := map[string]bool{}
	for i := range o.Allowances {
		if by := o.Allowances[i].RatedBy; by != "" {
			out[by] = true
		}
	}
	return out
}

// aside is what allowances have charged by another component's prices when the part ends: of
// each slice its price, since tiers and steps go by the count of what the allowances paid for.
func (b *bill) aside(p *journal.UsagePart) *big.Int {
	for i := range p.Slices {
		x := &p.Slices[i]
		l, known := b.lines[x.Rule]
		switch {
		case x.Kind == rating.KindCovered || x.Kind == rating.KindUsage && x.Charged == 0:
		case !known || x.Kind != rating.KindUsage && x.Kind != rating.KindFlat:
			b.odd = "there is no price " + x.Rule
		case x.Kind == rating.KindFlat:
			b.whole.Add(b.whole, whole(l.bands[l.band].flat))
		default:
			g := &l.bands[l.band]
			if x.Charged%g.step != 0 {
				b.odd = "a part of a step is charged by price " + x.Rule
			}
			cost := big.NewRat(x.Charged, g.price.Per)
			b.whole.Add(b.whole, cost.Mul(cost, whole(g.price.Amount)))
		}
	}
	return b.charged()
}

// paidAside holds what allowances gave at other components' prices against what these priced:
// nothing is given without its price.
func (w *walk) paidAside(e *journal.Entry) {
	u := e.Usage
	price := w.a.prices[offeringKey{u.Offering, u.OfferingVersion}]
	if price == nil || len(price.asides) == 0 && len(u.Parts) == 1 || e.Kind != journal.KindUsage {
		return
	}
	left, ratedBy := map[string]wide{}, map[string]string{} // by part, and by allowance
	for i := range u.Parts {
		p := &u.Parts[i]
		id, version, component := u.PricedBy(p)
		seller := w.a.prices[offeringKey{id, version}]
		if seller == nil || !seller.asides[component] {
			continue
		}
		for _, x := range p.Slices {
			left[p.Component] = left[p.Component].plus(x.Quantity)
		}
		for k := range seller.offering.Allowances {
			if a := &seller.offering.Allowances[k]; a.RatedBy == component {
				ratedBy[a.Name] = p.Component
			}
		}
	}
	for i := range u.Parts {
		for _, x := range u.Parts[i].Slices {
			by := ratedBy[x.Rule]
			if a := price.allowances[x.Rule]; a != nil {
				by = a.RatedBy
			}
			if by != "" && x.Kind == rating.KindCovered {
				left[by] = left[by].plus(-x.Quantity)
			}
		}
	}
	for _, name := range sortedKeys(left) {
		if n := left[name]; !n.isZero() {
			w.a.v2.fail("%s: usage record %d of session %s: component %s prices %s units more than the allowances that are rated by it covered", w.here(), u.Number, e.Session, name, n)
		}
	}
}
