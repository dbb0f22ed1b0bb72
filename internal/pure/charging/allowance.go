package charging

import (
	"slices"

	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// NewTerms makes an allowance's terms ready for a plan of its offering.
func NewTerms(o *tariff.Offering, p *rating.Plan, a *tariff.Allowance) Terms {
	t := Terms{Components: 1 << 63, Zones: a.Filter.Zones, Factor: a.Factor, Step: a.Step, Blocking: a.Blocking, RatedBy: 1 + p.Component(a.RatedBy)}
	t.Bought = a.SoldBy != ""
	for i := range o.Usage {
		u := &o.Usage[i]
		if len(a.Filter.Usage) > 0 && !slices.Contains(a.Filter.Usage, u.Name) {
			continue
		}
		if len(a.Filter.Services) > 0 && !slices.Contains(a.Filter.Services, p.Service(i)) {
			continue
		}
		// without a factor an allowance pays for what it counts itself
		if a.Unit != tariff.Money && a.Factor == (tariff.Ratio{}) && u.Unit != a.Unit {
			continue
		}
		t.Components |= 1 << i
		t.Factor, t.Step = a.Takes(u.Unit) // those of one allowance are alike (tariff.Validate)
	}
	for _, name := range a.Filter.Windows {
		t.Windows |= 1 << p.Window(name)
	}
	return t
}

// KeptTerms are the terms of an allowance that seller has allocated, under another offering o that lacks it. It pays
// for the same services and units. Only a window that o has too still limits it, and it blocks nothing. It keeps the
// seller's rated_by prices, unless o gives the usage away or prices it as a whole.
func KeptTerms(seller *tariff.Offering, prices *rating.Plan, o *tariff.Offering, p *rating.Plan, a *tariff.Allowance) Terms {
	t := Terms{Components: 1 << 63, Zones: a.Filter.Zones, Bought: true}
	rated := a.RatedBy != ""
	for i := range o.Usage {
		u := &o.Usage[i]
		alike := func(x tariff.Usage) bool { return x.Unit == u.Unit && x.Of(seller) == u.Of(o) }
		k := slices.IndexFunc(seller.Usage, func(x tariff.Usage) bool { return x.Name == u.Name && alike(x) })
		if k < 0 && u.Sessions() {
			k = slices.IndexFunc(seller.Usage, func(x tariff.Usage) bool { return alike(x) && seller.Covers(a, &x) })
		}
		if k >= 0 && seller.Covers(a, &seller.Usage[k]) && !o.Aside(u.Name) {
			t.Components |= 1 << i
			t.Factor, t.Step = a.Takes(u.Unit)
			rated = rated && (u.Priced() || o.Stops(u)) && !p.Falls(i) && !p.Weighted(i)
		}
	}
	if rated {
		t.RatedBy, t.Seller = 1+prices.Component(a.RatedBy), prices
	}
	for _, name := range a.Filter.Windows {
		if i := p.Window(name); i >= 0 {
			t.Windows |= 1 << i
		}
	}
	return t
}
