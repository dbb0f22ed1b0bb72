package tariff

import "slices"

// TurboService is the service whose seconds are turbo time: a subscriber buys some, and
// the turbo condition holds for as long.
const TurboService = "turbo"

// Boosts tells whether what the component counts is turbo time.
func (u *Usage) Boosts() bool { return u.Service == TurboService && u.Unit == Seconds }

// Sold tells whether the component counts what is sold one by one, each by a report of its
// own: events, events in money (a percentage of a payment) or in units of their own, turbo time.
func (u *Usage) Sold() bool { return u.Unit == Events || u.Unit.Scale() > 1 || u.Boosts() }

// liveTurbo reports turbo that nobody could buy, and turbo time that would do nothing.
func (o *Offering) liveTurbo(c check) {
	sold := slices.ContainsFunc(o.Usage, func(u Usage) bool { return u.Boosts() })
	switched := false
	for i := range o.Switches {
		for j, x := range o.Switches[i].When {
			switched = switched || x.Kind == Turbo
			c.in("switches[%d].when[%d]", i, j).need(x.Kind != Turbo || sold, "kind", x.Kind, "turbo cannot be bought: add a usage component with service: turbo and unit: seconds")
		}
	}
	for i := range o.Usage {
		c.in("usage[%d]", i).need(!o.Usage[i].Boosts() || switched, "service", TurboService, "turbo time has no effect: add a switch with the condition turbo")
	}
	c.need(o.Service != TurboService, "service", o.Service, "turbo is an add-on: name the service it speeds up as the main service")
}
