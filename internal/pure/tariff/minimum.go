package tariff

import "meridian/internal/pure/money"

// Minimum returns what some days of a usage component's period cost at least. The period has of days. A part is
// rounded like a fee. With days = of, also if both are 0, it is the whole minimum.
func (o *Offering) Minimum(component string, days, of int64) money.Amount {
	for i := range o.Usage {
		u := &o.Usage[i]
		if u.Name != component {
			continue
		}
		if days >= of {
			return u.MinPeriod
		}
		unit, rule := o.Currency.MinorUnit(), o.Rounds()
		units, _ := money.MulDiv(int64(u.MinPeriod), days, of*int64(unit), rule.Money()) // less than the minimum
		return min(money.Amount(units)*unit, u.MinPeriod)
	}
	return 0
}
