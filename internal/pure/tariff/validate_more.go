package tariff

import (
	"errors"
	"fmt"
)

func (a *Allowance) validate(c check, k known) {
	c.need(a.Unit.Scale() > 0, "unit", a.Unit, "use bytes, seconds, events, money or units")
	c.need(a.Amount > 0 || a.Amount == 0 && k.given[a.Name] && a.Every == nil, "amount", a.Amount, "use a quantity from 1 to 2^53; 0 is allowed only for an allowance without a period that receives a promotion's bonus")
	c.need(a.Amount <= 1<<53, "amount", a.Amount, "use at most 2^53")
	c.need(a.Priority >= -1000 && a.Priority <= 1000, "priority", a.Priority, "use -1000 to 1000")
	c.need(oneOf(a.Anchor, "", Calendar, Anniversary), "anchor", a.Anchor, "use calendar or anniversary")
	if a.Every != nil {
		period(c.in("every"), a.Every)
		c.need(a.Every.Unit != HalfMonth || a.Anchor == Calendar, "anchor", a.Anchor, "half months always follow the calendar: use anchor: calendar")
	}
	if a.ValidFor != nil {
		if v := a.ValidFor; v.Unit.longest() > 0 && v.Count > v.Unit.longest() {
			c.need(false, "valid_for", v.Count, "use at most %d %ss, or remove it for an allowance that never expires", v.Unit.longest(), v.Unit)
		} else {
			period(c.in("valid_for"), v)
		}
		c.need(a.ValidFor.Unit != HalfMonth, "valid_for", a.ValidFor.Unit, "half months always follow the calendar: use 15 days")
	}
	c.need(a.SoldBy == "" || k.usage[a.SoldBy], "sold_by", a.SoldBy, "name a usage component")
	c.need(a.SoldBy == "" || a.Every == nil, "every", a.Every, "a pack is allocated when it is sold: remove every, and set its lifetime with valid_for")
	if r := a.Rollover; r != nil {
		c.need(a.Every != nil, "rollover", r.Max, "give the allowance a period, or leave the rollover out")
		c.need(r.Min >= 0 && r.Min <= r.Max, "rollover.min", r.Min, "use 0 to the maximum")
		c.need(r.Max <= 1<<53, "rollover.max", r.Max, "use at most 2^53")
		c.need(!r.Add || r.Min == 0, "rollover.min", r.Min, "min cannot be combined with add: remove one of them")
	}
	c.need(!a.CarryOverage || a.Every != nil, "carry_overage", a.CarryOverage, "give the allowance a period")
	if s := a.Shared; s != nil {
		c.need(s.Pool != "", "shared.pool", s.Pool, "name the pool")
		c.need(s.PerChild >= 0, "shared.per_child", s.PerChild, "use a quantity that is not negative")
	}
	a.Filter.validate(c.in("filter"), k)
	if a.Factor != (Ratio{}) {
		c.need(a.Factor.Num > 0 && a.Factor.Num <= 1_000_000_000, "factor", a.Factor.Num, "use 1 to 1 000 000 000")
		c.need(a.Factor.Den > 0 && a.Factor.Den <= 1_000_000_000, "factor", a.Factor.Den, "divide by 1 to 1 000 000 000")
		c.need(a.Unit != Money, "factor", a.Factor.Num, "a money allowance pays the price itself: remove factor")
		c.need(a.Unit != Events || a.Factor.Den > 0 && a.Factor.Num%a.Factor.Den == 0, "factor", fmt.Sprintf("%d/%d", a.Factor.Num, a.Factor.Den), "events cannot be split: use a whole number, or an allowance with unit: units")
	}
	c.need(a.Step >= 0 && a.Step <= 1<<40, "step", a.Step, "use 0 to 2^40")
	c.need(a.RatedBy == "" || k.usage[a.RatedBy], "rated_by", a.RatedBy, "name a usage component")
	c.need(a.Unit != Money || a.Step == 0, "step", a.Step, "a money allowance uses the steps of the rate: remove this field")
}

func (f *Filter) validate(c check, k known) {
	for _, l := range []struct {
		field string
		names []string
		set   map[string]bool
		what  string
	}{
		{"services", f.Services, k.services, "a service of the offering"}, {"usage", f.Usage, k.usage, "a usage component"},
		{"windows", f.Windows, k.windows, "one of the windows"},
	} {
		for _, name := range l.names {
			c.need(l.set[name], l.field, name, "name %s", l.what)
		}
		c.need(len(l.names) <= MaxComponents, l.field, len(l.names), "use at most %d", MaxComponents)
	}
	for _, z := range f.Zones {
		c.need(z != "" && (k.zones[z] || k.table), "zones", z, "name a zone that a usage component has")
	}
	c.need(len(f.Zones) <= MaxRates, "zones", len(f.Zones), "use at most %d", MaxRates)
}

// marketing checks thresholds, promotions and who may buy.
func (o *Offering) marketing(c check, k known) {
	for i := range o.Thresholds {
		o.Thresholds[i].validate(c.in("thresholds[%d]", i), k)
	}
	seen := map[string]bool{}
	for i := range o.Promotions {
		p := &o.Promotions[i]
		at := c.in("promotions[%d]", i)
		at.need(p.ID != "" && !seen[p.ID], "id", p.ID, "give an id that no other promotion has")
		seen[p.ID] = true
		p.validate(at, k)
	}
	e := &o.Eligibility
	for _, t := range e.CustomerTypes {
		c.need(oneOf(t, Person, Company), "eligibility.customer_types", t, "use person or company")
	}
	c.need(e.Until == 0 || e.Until > e.From, "eligibility.until", e.Until, "end after from, or leave it out")
	for _, l := range []struct {
		field string
		names []string
	}{{"requires", o.Requires}, {"requires_one_of", o.RequiresOneOf}, {"excludes", o.Excludes}} {
		for _, id := range l.names {
			c.need(id != "" && id != o.ID, l.field, id, "name another offering")
		}
	}
	c.need((o.PriceOf == "") == (o.Company == ""), "price_of", o.PriceOf, "give price_of and company together: a custom price belongs to one company")
	c.need(o.Company == "" || len(e.CustomerTypes) == 1 && e.CustomerTypes[0] == Company, "eligibility.customer_types", e.CustomerTypes,
		"custom prices are for companies only: write eligibility: {customer_types: [company]}")
}

// Ambiguous reports, each a *Fault, what no new offering may have, and those that were published
// with it before go on with: so Validate leaves it. Of thresholds of one name one keeps the
// other from firing.
func (o *Offering) Ambiguous() error {
	var faults []error
	c, fired := check{faults: &faults}, map[string]bool{}
	for i := range o.Thresholds {
		name := o.Thresholds[i].Name
		c.in("thresholds[%d]", i).need(!fired[name], "name", name, "another threshold has this name, so only one of them would fire: choose another")
		fired[name] = true
	}
	return errors.Join(faults...)
}

func (t *Threshold) validate(c check, k known) {
	c.need(t.Name != "", "name", t.Name, "give the name of the event")
	c.need(k.allowances[t.On] || k.usage[t.On], "on", t.On, "name an allowance, a usage component, or money")
	c.need(oneOf(t.Metric, Left, UsedPercent, Used), "metric", t.Metric, "use left, used-percent or used")
	c.need(t.Value >= 0, "value", t.Value, "use a value that is not negative")
	if t.Metric == UsedPercent {
		c.need(t.Value > 0 && t.Value <= int64(Hundred), "value", t.Value, "use more than 0 and at most 100 %%")
		c.need(t.On != MoneyBalance && k.allowances[t.On], "on", t.On, "used-percent watches an allowance: name one")
	}
	c.need(t.Metric != Used || k.usage[t.On], "on", t.On, "used watches usage: name a usage component")
	c.need(t.Metric != Left || k.allowances[t.On], "on", t.On, "left watches a balance: name an allowance, or money")
	c.need(len(t.Actions) <= 8, "actions", len(t.Actions), "use at most 8")
	for i, a := range t.Actions {
		at := c.in("actions[%d]", i)
		at.need(oneOf(a.Do, Credit, Debit, ResetAll, UseProfile), "do", a.Do, "use credit, debit, reset or profile")
		if a.Do == Credit || a.Do == Debit {
			at.need(k.allowances[a.Balance], "balance", a.Balance, "name an allowance, or money")
			at.need(a.Amount > 0 && a.Amount <= int64(MaxPrice), "amount", a.Amount, "use more than 0 and at most 2^52")
		}
		at.need(a.Do != UseProfile || k.profiles[a.Profile], "profile", a.Profile, "name one of the profiles")
	}
}

func (p *Promotion) validate(c check, k known) {
	c.need(p.Name != "", "name", p.Name, "give the name that the bill shows")
	c.need(oneOf(p.Kind, Discount, Trial, TopUpBonus, Referral, Welcome, Loyalty, CrossSell, HappyHours, Birthday), "kind", p.Kind,
		"use discount, trial, top-up, referral, welcome, loyalty, cross-sell, happy-hours or birthday")
	c.need(p.Until == 0 || p.Until > p.From, "until", p.Until, "end after from, or leave it out")
	for _, name := range p.Applies {
		c.need(k.components[name], "applies", name, "name a component of the offering")
	}
	c.need(amount(p.Amount), "amount", p.Amount, amountRemedy)
	c.need(p.Percent >= 0 && p.Percent <= Hundred, "percent", p.Percent, "use 0 to 100 %%")
	c.need(p.Periods >= 0 && p.Periods <= 120, "periods", p.Periods, "use 0 to 120")
	c.need(oneOf(p.PartPeriod, "", PartCounts, PartExtra), "part_period", p.PartPeriod, "use counts or extra")
	c.need(p.PartPeriod == "" || p.Periods > 0, "part_period", p.PartPeriod, "it applies only to a number of periods: set periods, or remove part_period")
	c.need(p.Kind != Trial || p.Periods > 0, "periods", p.Periods, "say how many periods are free")
	c.need(p.Kind != Birthday || p.Days >= 1 && p.Days <= 31, "days", p.Days, "use 1 to 31 days")
	c.need(!oneOf(p.Kind, Referral, Welcome) || p.Days >= 0 && p.Days <= 366, "days", p.Days, "use 0 to 366 days")
	c.need(p.Kind != HappyHours || k.windows[p.Window], "window", p.Window, "name one of the windows")
	c.need(p.Kind != CrossSell || len(p.With) > 0, "with", "absent", "name the offerings that the customer must also have")
	if oneOf(p.Kind, Discount, CrossSell, HappyHours, Birthday) {
		c.need(p.Amount > 0 || p.Percent > 0, "percent", p.Percent, "give an amount or a percentage")
	}
	c.need(p.Gives == "" || k.allowances[p.Gives], "gives", p.Gives, "name an allowance, or leave it out for money")
	p.validateTiers(c)
	p.validateOffer(c, k)
	c.need(amount(p.Budget), "budget", p.Budget, amountRemedy)
	c.need(p.Count >= 0, "count", p.Count, "use a number that is not negative")
	c.need(p.PerPerson >= 0, "per_person", p.PerPerson, "use a number that is not negative")
	c.need(amount(p.Most), "budget_per_person", p.Most, amountRemedy)
	c.need(p.Most == 0 || !p.Kind.Gives(), "budget_per_person", p.Most, "a bonus cannot have this limit: use per_person to limit how often it is paid")
}

func (p *Promotion) validateTiers(c check) {
	c.need((p.Kind == Loyalty) == (len(p.Tenure) > 0), "tenure", len(p.Tenure), "tenure is required for kind loyalty, and not allowed for other kinds")
	c.need(p.Kind.Gives() == (len(p.Bonus) > 0), "bonus", len(p.Bonus), "bonus is required for kinds top-up, referral and welcome, and not allowed for other kinds")
	c.need(len(p.Tenure) <= MaxTiers, "tenure", len(p.Tenure), "use at most %d", MaxTiers)
	c.need(len(p.Bonus) <= MaxTiers, "bonus", len(p.Bonus), "use at most %d", MaxTiers)
	for i, t := range p.Tenure {
		at := c.in("tenure[%d]", i)
		at.need(t.Months >= 0 && (i == 0 || t.Months > p.Tenure[i-1].Months), "months", t.Months, "list them in rising order")
		at.need(t.Percent > 0 && t.Percent <= Hundred, "percent", t.Percent, "use more than 0 and at most 100 %%")
	}
	for i, b := range p.Bonus {
		at := c.in("bonus[%d]", i)
		at.need(amount(b.From) && (i == 0 || b.From > p.Bonus[i-1].From), "from", b.From, "list them in rising order")
		at.need(amount(b.Amount), "amount", b.Amount, amountRemedy)
		at.need(b.Percent >= 0 && b.Percent <= 10*Hundred, "percent", b.Percent, "use 0 to 1000 %%")
		at.need(b.Amount > 0 || b.Percent > 0, "amount", b.Amount, "give an amount or a percentage")
	}
}
