package tariff

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Live reports the parts of an offering that the edges do not execute yet, each a
// *Fault that names it. Publishing refuses them: an edge never runs an offering
// in part.
func (o *Offering) Live() error {
	var faults []error
	c := check{faults: &faults}
	for i := range o.Usage {
		o.Usage[i].live(c.in("usage[%d]", i), o)
	}
	for i := range o.Allowances {
		o.Allowances[i].live(c.in("allowances[%d]", i), o)
	}
	for i := range o.Promotions {
		o.Promotions[i].live(c.in("promotions[%d]", i), o)
	}
	for i := range o.Thresholds {
		o.Thresholds[i].live(c.in("thresholds[%d]", i), o)
	}
	c.need(!o.Profile.BarService, "profile.bar_service", o.Profile.BarService, "an offering that is never served is none: use a switch")
	c.need(o.ValidUntil == 0 || !o.Grandfathered, "valid_until", o.ValidUntil, "who has a grandfathered version keeps it: end its sale by eligibility.until")
	o.liveTurbo(c)
	o.liveServices(c)
	return errors.Join(faults...)
}

// Publishable reports what keeps an offering from being published, each a *Fault.
func (o *Offering) Publishable() error {
	var faults []error
	c := check{faults: &faults}
	for i, a := range o.Allowances {
		c.in("allowances[%d]", i).need(!a.CarryOverage || a.ValidFor == nil, "carry_overage", a.CarryOverage, "no period to come makes up for what is used beyond the last: leave it or valid_for out")
	}
	o.idle(c)
	o.unheld(c)
	return errors.Join(o.Live(), errors.Join(faults...))
}

// Warnings names what is allowed and is hardly meant, each a *Fault.
func (o *Offering) Warnings() error {
	var faults []error
	c := check{faults: &faults}
	c.need(!strings.ContainsAny(o.ID, "/@ \t\r\n"), "id", o.ID, "rules are written offering@version/component, and lists of ids with spaces: use letters, digits and -")
	for i := range o.Allowances {
		a := &o.Allowances[i]
		c.in("allowances[%d]", i).need(slices.ContainsFunc(o.Usage, func(u Usage) bool { return o.covers(a, &u) }), "unit", a.Unit, "no usage that it is for is counted in %s, so it pays for nothing: use the unit of that usage, or write a factor", a.Unit)
		c.in("allowances[%d]", i).need(a.Priority <= 0, "priority", a.Priority, "it pays after the subscriber's money, whose priority is 0: use 0 or less")
		c.in("allowances[%d]", i).need(!a.CarryOverage || a.Unit != Money || a.bounded(o), "carry_overage", "true", "any amount of money may be used ahead: give what it pays for a max_period, or share it with a per_child")
		r := a.Rollover
		c.in("allowances[%d]", i).need(r == nil || r.Add || r.Min > 0, "rollover.add", "false", "nothing new is given, only what is left is kept: write add: true for a new amount on top")
	}
	for i := range o.Usage {
		o.Usage[i].falls(c.in("usage[%d]", i))
	}
	for i := range o.Thresholds {
		for j, a := range o.Thresholds[i].Actions {
			t := &o.Thresholds[i]
			c.in("thresholds[%d].actions[%d]", i, j).need(a.Do != Credit || !t.Recurring || a.Balance != t.On, "balance", a.Balance, "it gives again each time that this is used up: leave recurring out to give once")
		}
	}
	for i := range o.Switches {
		for j, x := range o.Switches[i].When {
			c.in("switches[%d].when[%d]", i, j).need(x.Kind != BalanceNegative || o.OfflineAllowance > 0, "kind", x.Kind, "a balance is negative only by what a region has lent, and overrun is not that: give an offline_allowance, or use balance-zero")
		}
	}
	if r := o.Rounding; r != nil {
		c.need(r.Mode == Down && r.Places == 6, "rounding", fmt.Sprintf("%s to %d places", r.Mode, r.Places), "balances are charged to the micro-unit all the same: it holds once, for what is to be paid on an invoice's line")
	}
	return errors.Join(faults...)
}

// bounded tells whether something bounds what may be used of the allowance in a period.
func (a *Allowance) bounded(o *Offering) bool {
	return a.Shared != nil && a.Shared.PerChild > 0 ||
		!slices.ContainsFunc(o.Usage, func(u Usage) bool {
			return o.covers(&Allowance{Unit: u.Unit, Filter: a.Filter}, &u) && u.Priced() && u.MaxPeriod == 0
		})
}

func (t *Threshold) live(c check, o *Offering) {
	session := false
	if i := slices.IndexFunc(o.Usage, func(u Usage) bool { return u.Name == t.On }); t.Metric == Used && i >= 0 && o.Usage[i].Counted != ByPeriod {
		session = true
		c.need(o.Usage[i].Sessions() && t.Value > 0, "on", t.On, "what one session has used is watched, and this is sold: count it by period")
	}
	for i, a := range t.Actions {
		c.in("actions[%d]", i).need(a.Do != UseProfile || !session, "do", a.Do, "a profile is of all sessions, and this threshold of each: count %s by period", t.On)
		c.in("actions[%d]", i).need(a.Do != UseProfile || t.Recurring, "do", a.Do, "nothing would end the profile: write recurring: true, so that it holds until the threshold may fire again")
	}
}

func (p *Promotion) live(c check, o *Offering) {
	if p.Budget > 0 || p.Count > 0 {
		c.need(!strings.ContainsAny(o.ID+p.ID, "/"), "id", p.ID, "the buckets of its budget and count are named offering/promotion: leave / out of both ids")
	}
	if p.Kind.Gives() {
		p.liveBonus(c, o)
		return
	}
	for i := range o.Usage {
		u := &o.Usage[i]
		switch {
		case !p.touches(u.Name):
		case o.paid(u):
			p.livePaying(c, o, u)
		default:
			p.livePrices(c, o, u)
		}
	}
}

func (u *Usage) live(c check, o *Offering) {
	if u.Counted == ByPeriod {
		u.liveByPeriod(c, o)
	}
	c.need(u.Table == "" || u.TableVersion > 0 && u.TableHash != "", "table", u.Table, "name a version of the table and its hash, as publishing does")
	c.need(u.WeightScale == 0 || u.Unit == Events && u.Counted == ByPeriod, "weight_scale", u.WeightScale, "the edges sell weighted units as events that are counted by period: write unit: events and counted: period")
	c.need(len(o.Lessens(u)) == 0 || len(o.Promotes(u)) > 0, "name", u.Name, "promotions may hold together for it in more than %d ways: give those of which the best is to hold one group", MaxPromoted)
}

// liveByPeriod reports what sessions that go on with one count cannot have beside each other.
func (u *Usage) liveByPeriod(c check, o *Offering) {
	apart := u.Sold() || o.ProfileOf(u.Service).SessionLimit == 1 // each at once, or one after the other
	c.need(apart || u.Free.Events == 0, "free.events", u.Free.Events, "of sessions beside each other nobody says which is free: set session_limit 1, or give free units")
}

func (a *Allowance) live(c check, o *Offering) {
	a.liveAside(c, o)
	c.need(a.SoldBy == "" || slices.ContainsFunc(o.Usage, func(u Usage) bool { return u.Name == a.SoldBy && u.Unit == Events && !o.Aside(u.Name) }), "sold_by", a.SoldBy, "packs are sold one by one: name a component of unit events")
	a.liveBlocking(c, o)
}
