package tariff

import "slices"

// SameDiscount reports whether two promotions take the same off a charge, for the same time.
func (p *Promotion) SameDiscount(q *Promotion) bool {
	size := p.Kind == q.Kind && p.Percent == q.Percent && p.Amount == q.Amount
	length := p.Periods == q.Periods && p.From == q.From && p.Until == q.Until
	extra := (p.PartPeriod == PartExtra) == (q.PartPeriod == PartExtra)
	return size && length && extra && p.PerPerson == q.PerPerson && p.Most == q.Most
}

// ChargesFor returns the names of the charges that a promotion of an earlier version must reduce in this one. New
// recurring fees take the place of those that are gone. A fixed amount comes off only as many fees as before.
func (o *Offering) ChargesFor(earlier *Offering, p *Promotion) (names []string) {
	gone := 0
	for _, name := range p.Applies {
		switch {
		case o.hasFee(name), slices.ContainsFunc(o.OneTime, func(x OneTime) bool { return x.Name == name }):
			names = append(names, name)
		case earlier.hasFee(name):
			gone++
		}
	}
	added := 0
	for i := range o.Recurring {
		name := o.Recurring[i].Name
		if gone > 0 && !earlier.hasFee(name) && (p.Amount == 0 || added < gone) {
			names, added = append(names, name), added+1
		}
	}
	return names
}

func (o *Offering) hasFee(name string) bool {
	return slices.ContainsFunc(o.Recurring, func(r Recurring) bool { return r.Name == name })
}
