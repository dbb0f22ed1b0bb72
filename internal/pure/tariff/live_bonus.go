package tariff

import "slices"

// liveBonus reports what of a bonus for a payment the edges do not execute.
func (p *Promotion) liveBonus(c check, o *Offering) {
	c.need(len(p.Applies) == 0, "applies", len(p.Applies), "a bonus applies to a payment, not to a component: remove this field")
	c.need(p.Periods == 0 && p.Percent == 0 && p.Amount == 0, "percent", p.Percent, "the tiers under bonus set its size: remove percent, amount and periods")
	c.need(p.Kind != TopUpBonus || p.Days == 0, "days", p.Days, "a top-up bonus is credited at once: remove this field")
	if p.Gives == "" || p.Gives == MoneyBalance {
		return
	}
	i := slices.IndexFunc(o.Allowances, func(a Allowance) bool { return a.Name == p.Gives })
	if i < 0 {
		return // Validate names it
	}
	a := &o.Allowances[i]
	c.need(a.Unit == Money, "gives", p.Gives, "a bonus is money: name an allowance with unit: money, or remove this field to credit the cash balance")
	c.need(a.Every == nil, "gives", p.Gives, "the allowance's renewal would erase the bonus: name an allowance without every")
}
