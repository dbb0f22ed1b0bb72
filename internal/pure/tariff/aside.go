package tariff

import "slices"

// Aside tells whether a usage component only says at which prices allowances give: see
// Allowance.RatedBy. It meters no sessions, and nothing is sold by it.
func (o *Offering) Aside(component string) bool {
	return component != "" && slices.ContainsFunc(o.Allowances, func(a Allowance) bool { return a.RatedBy == component })
}

// MetersFor tells whether a component meters the sessions of a service.
func (o *Offering) MetersFor(u *Usage, service string) bool {
	return u.Sessions() && u.Of(o) == service && !o.Aside(u.Name)
}

// RatesFor finds the component of whose usage allowances pay a part at the prices of another:
// its counts are those by which these go. -1 where the other serves itself.
func (o *Offering) RatesFor(component string) int {
	for i := range o.Allowances {
		a := &o.Allowances[i]
		if a.RatedBy != component || component == "" {
			continue
		}
		for k := range o.Usage {
			if u := &o.Usage[k]; o.Covers(a, u) && !o.Aside(u.Name) {
				return k
			}
		}
	}
	return -1
}

// liveAside reports what an allowance cannot have whose usage is priced by another component:
// prices alone are taken of it, for the counts of one component.
func (a *Allowance) liveAside(c check, o *Offering) {
	k := slices.IndexFunc(o.Usage, func(u Usage) bool { return u.Name == a.RatedBy })
	if k < 0 {
		return
	}
	by, of := &o.Usage[k], o.RatesFor(a.RatedBy)
	for i := range o.Usage {
		if u := &o.Usage[i]; o.Covers(a, u) && !o.Aside(u.Name) {
			c.need(i == of, "filter.usage", u.Name, "%s already prices the usage of %s: name one component here, and give every other one its own rated_by component", a.RatedBy, o.Usage[max(of, 0)].Name)
			c.need(len(o.Paying(u)) == 0, "rated_by", a.RatedBy, "rated_by cannot be combined with a promotion on %s that has an amount or a limit, or that runs alongside happy hours: remove the promotion or rated_by", u.Name)
			c.need(u.Unit == by.Unit, "rated_by", a.RatedBy, "this component counts %s, but %s counts %s: name a component of the same unit", by.Unit, u.Name, u.Unit)
		}
	}
	c.need(of >= 0, "rated_by", a.RatedBy, "the allowance pays for no other component: name one in filter.usage")
	c.need(a.Step == 0, "step", a.Step, "the steps of %s apply: remove this field", a.RatedBy)
	c.need(by.Counted != ByPeriod, "rated_by", a.RatedBy, "a rated_by component follows the count of the usage it prices: remove its counted field")
	c.need(by.Free == Free{} && by.MinEvent == 0 && by.MaxEvent == 0 && !slices.ContainsFunc(by.Rates, func(r Rate) bool { return r.Fee > 0 || r.MaxCost > 0 }),
		"rated_by", a.RatedBy, "a rated_by component can only have prices: remove its fee, free units, minimum and maximum")
}
