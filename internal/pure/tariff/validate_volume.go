package tariff

import (
	"slices"

	"meridian/internal/pure/money"
)

// volume tells whether the component prices all of its usage by the tier reached,
// so that its price may fall.
func (u *Usage) volume() bool {
	return slices.ContainsFunc(u.Rates, func(r Rate) bool { return r.Mode == Volume })
}

// falls marks the volume tiers with whose first count all usage costs less than before it.
func (u *Usage) falls(c check) {
	for i := range u.Rates {
		r := &u.Rates[i]
		for j := 1; r.Mode == Volume && j < len(r.Tiers); j++ {
			last := r.Tiers[j-1].UpTo
			before, err1 := r.Tiers[j-1].whole(last, r.Next)
			after, err2 := r.Tiers[j].whole(last+1, r.Next)
			c.in("rates[%d].tiers[%d]", i, j).need(err1 != nil || err2 != nil || after >= before, "price", r.Tiers[j].Price.Amount,
				"reaching this tier lowers the total, and the difference is refunded: keep it if that is intended, or use graduated tiers")
		}
	}
}

// whole is what so much costs when a volume tier prices all of it.
func (t *Tier) whole(counts, next int64) (money.Amount, error) {
	if step := max(t.Step, next, 1); counts%step > 0 {
		counts += step - counts%step
	}
	price, err := money.MulDiv(counts, int64(t.Price.Amount), t.Price.Per, money.Floor)
	return t.Flat + money.Amount(price), err
}

// factors refuses a factor between units of which some are counted whole and some in
// millionths: it would mean another thing for each.
func (o *Offering) factors(c check) {
	for j := range o.Allowances {
		a, scale := &o.Allowances[j], int64(0)
		if a.Factor == (Ratio{}) {
			continue
		}
		for i := range o.Usage {
			if u := &o.Usage[i]; o.Covers(a, u) {
				c.in("allowances[%d]", j).need(scale == 0 || scale == u.Unit.Scale(), "filter.usage", u.Name, "one factor cannot apply both to whole counts and to units or money: name components of one unit")
				scale = u.Unit.Scale()
			}
		}
	}
}

// volumes refuses what would take a part of the usage, or of the price, out of
// volume tiers or weighted units: all of both belongs together there, or a fall would
// give back what nobody paid.
func (o *Offering) volumes(c check) {
	for i := range o.Usage {
		u := &o.Usage[i]
		if u.WeightScale > 0 {
			o.weighted(c, u)
		}
		if !u.volume() {
			continue
		}
		for j := range o.Allowances {
			a, at := &o.Allowances[j], c.in("allowances[%d]", j)
			at.need(a.RatedBy != u.Name, "rated_by", a.RatedBy, "this component has volume tiers: name one with graduated tiers or one price")
			at.need(a.Unit == Money && a.RatedBy == "" || !o.Covers(a, u), "filter.usage", u.Name, "an allowance cannot cover usage with volume tiers: name other components, or use graduated tiers")
		}
		for j := range o.Promotions {
			p := &o.Promotions[j]
			c.in("promotions[%d]", j).need(!p.touches(u.Name) || !p.pays(), "applies", u.Name, "a promotion on volume tiers can only be a percentage: remove its amounts and limits, or name other components")
		}
	}
}

// weighted refuses what would pay for a part of a level, which may be lowered again.
func (o *Offering) weighted(c check, u *Usage) {
	for j := range o.Allowances {
		a, at := &o.Allowances[j], c.in("allowances[%d]", j)
		at.need(a.RatedBy != u.Name, "rated_by", a.RatedBy, "this component has weighted units: name another")
		at.need(a.SoldBy != u.Name, "sold_by", a.SoldBy, "this component has weighted units, which can be refunded: name another")
		at.need(a.Unit == Money && a.RatedBy == "" || !o.Covers(a, u), "filter.usage", u.Name, "an allowance cannot pay for a part of weighted units: name other components")
	}
	for j := range o.Promotions {
		p := &o.Promotions[j]
		c.in("promotions[%d]", j).need(!p.touches(u.Name), "applies", u.Name, "a promotion cannot discount weighted units, which can be refunded: name other components")
	}
}

// Covers tells whether an allowance may pay for a component.
func (o *Offering) Covers(a *Allowance, u *Usage) bool {
	return (len(a.Filter.Usage) == 0 || slices.Contains(a.Filter.Usage, u.Name)) &&
		(len(a.Filter.Services) == 0 || slices.Contains(a.Filter.Services, u.Of(o))) &&
		(a.Factor != (Ratio{}) || a.Unit == Money || a.Unit == u.Unit)
}

// touches tells whether a promotion takes off a component's price.
func (p *Promotion) touches(component string) bool {
	return !p.Kind.Gives() && (len(p.Applies) == 0 || slices.Contains(p.Applies, component))
}
