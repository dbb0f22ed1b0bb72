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
	c.need(!o.Profile.BarService, "profile.bar_service", o.Profile.BarService, "the main profile cannot bar the service: put bar_service in a named profile and add a switch")
	c.need(o.ValidUntil == 0 || !o.Grandfathered, "valid_until", o.ValidUntil, "subscribers keep a grandfathered version, so it cannot expire: use eligibility.until to stop selling it")
	o.liveTurbo(c)
	o.liveServices(c)
	return errors.Join(faults...)
}

// Publishable reports what keeps an offering from being published, each a *Fault.
func (o *Offering) Publishable() error {
	var faults []error
	c := check{faults: &faults}
	for i, a := range o.Allowances {
		c.in("allowances[%d]", i).need(!a.CarryOverage || a.ValidFor == nil, "carry_overage", a.CarryOverage, "overage cannot be carried past the allowance's last period: remove carry_overage or valid_for")
	}
	o.idle(c)
	o.unheld(c)
	o.checkBurst(c)
	return errors.Join(o.Live(), errors.Join(faults...))
}

// Warnings names what is allowed and is hardly meant, each a *Fault.
func (o *Offering) Warnings() error {
	var faults []error
	c := check{faults: &faults}
	c.need(!strings.ContainsAny(o.ID, "/@ \t\r\n"), "id", o.ID, "/, @ and spaces make rule names and lists of ids ambiguous: use letters, digits and -")
	for i := range o.Allowances {
		a := &o.Allowances[i]
		c.in("allowances[%d]", i).need(slices.ContainsFunc(o.Usage, func(u Usage) bool { return o.Covers(a, &u) }), "unit", a.Unit, "no matching usage is counted in %s, so the allowance pays for nothing: use the unit of the usage, or add a factor", a.Unit)
		c.in("allowances[%d]", i).need(a.Priority <= 0, "priority", a.Priority, "the allowance is used only after the subscriber's money, which has priority 0: use 0 or less")
		c.in("allowances[%d]", i).need(!a.CarryOverage || a.Unit != Money || a.bounded(o), "carry_overage", "true", "the overage has no limit: set max_period on the usage it pays for, or shared.per_child")
		r := a.Rollover
		c.in("allowances[%d]", i).need(r == nil || r.Add || r.Min > 0, "rollover.add", "false", "a new period only keeps the remainder and adds nothing: write add: true to add the amount each period")
	}
	for i := range o.Usage {
		o.Usage[i].falls(c.in("usage[%d]", i))
		o.Usage[i].warnOfPrefixes(c.in("usage[%d]", i), o)
	}
	for i := range o.Thresholds {
		for j, a := range o.Thresholds[i].Actions {
			t := &o.Thresholds[i]
			c.in("thresholds[%d].actions[%d]", i, j).need(a.Do != Credit || !t.Recurring || a.Balance != t.On, "balance", a.Balance, "the balance is refilled every time it runs out: remove recurring to credit it once")
		}
	}
	for i := range o.Switches {
		for j, x := range o.Switches[i].When {
			c.in("switches[%d].when[%d]", i, j).need(x.Kind != BalanceNegative || o.OfflineAllowance > 0, "kind", x.Kind, "only offline credit makes a balance negative, overrun does not: set offline_allowance, or use balance-zero")
		}
	}
	if r := o.Rounding; r != nil {
		c.need(r.Mode == Down && r.Places == 6, "rounding", fmt.Sprintf("%s to %d places", r.Mode, r.Places), "usage is still charged to six decimal places, and fees to the currency's minor unit: the places apply only to the payable amount of an invoice line")
	}
	for i, r := range o.Recurring {
		c.in("recurring[%d]", i).need(r.ListPrice()%o.Currency.MinorUnit() == 0, "price", r.ListPrice(), "every fee is rounded to the currency's minor unit: use at most %d decimal places, or a longer period", o.Currency.Places())
	}
	return errors.Join(faults...)
}

// bounded tells whether something bounds what may be used of the allowance in a period.
func (a *Allowance) bounded(o *Offering) bool {
	return a.Shared != nil && a.Shared.PerChild > 0 ||
		!slices.ContainsFunc(o.Usage, func(u Usage) bool {
			return o.Covers(&Allowance{Unit: u.Unit, Filter: a.Filter}, &u) && u.Priced() && u.MaxPeriod == 0
		})
}

func (t *Threshold) live(c check, o *Offering) {
	session := false
	if i := slices.IndexFunc(o.Usage, func(u Usage) bool { return u.Name == t.On }); t.Metric == Used && i >= 0 && o.Usage[i].Counted != ByPeriod {
		session = true
		c.need(o.Usage[i].Sessions() && t.Value > 0, "on", t.On, "this component is sold as events and has no sessions to watch: write counted: period")
	}
	for i, a := range t.Actions {
		c.in("actions[%d]", i).need(a.Do != UseProfile || !session, "do", a.Do, "a profile applies to all sessions, but this threshold watches each one separately: write counted: period for %s", t.On)
		c.in("actions[%d]", i).need(a.Do != UseProfile || t.Recurring, "do", a.Do, "nothing would end the profile: write recurring: true, so that it ends when the threshold resets")
	}
}

func (p *Promotion) live(c check, o *Offering) {
	if p.Budget > 0 || p.Count > 0 {
		c.need(!strings.ContainsAny(o.ID+p.ID, "/"), "id", p.ID, "a promotion with a budget or count cannot have / in its id or its offering's id: remove the /")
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
	c.need(u.Table == "" || u.TableVersion > 0 && u.TableHash != "", "table", u.Table, "the table's version and hash are missing: publish the offering to set them")
	c.need(u.WeightScale == 0 || u.Unit == Events && u.Counted == ByPeriod, "weight_scale", u.WeightScale, "weighted units must be events counted by period: write unit: events and counted: period")
	c.need(len(o.Lessens(u)) == 0 || len(o.Promotes(u)) > 0, "name", u.Name, "its promotions can combine in more than %d ways: put alternatives into one group, so that only the best applies", MaxPromoted)
}

// liveByPeriod reports what sessions that go on with one count cannot have beside each other.
func (u *Usage) liveByPeriod(c check, o *Offering) {
	apart := u.Sold() || o.ProfileOf(u.Service).SessionLimit == 1 // each at once, or one after the other
	c.need(apart || u.Free.Events == 0, "free.events", u.Free.Events, "with concurrent sessions it is undefined which are free: set session_limit to 1, or use free.units")
}

func (a *Allowance) live(c check, o *Offering) {
	a.liveAside(c, o)
	c.need(a.SoldBy == "" || slices.ContainsFunc(o.Usage, func(u Usage) bool { return u.Name == a.SoldBy && u.Unit == Events && !o.Aside(u.Name) }), "sold_by", a.SoldBy, "packs are sold one by one: name a component of unit events")
	a.liveBlocking(c, o)
}
