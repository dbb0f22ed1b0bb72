package tariff

import "slices"

// idle reports what would be silently ignored: fields that the kind of their part does not
// ask for. Who wrote them meant something by them.
func (o *Offering) idle(c check) {
	for i := range o.Promotions {
		o.Promotions[i].idle(c.in("promotions[%d]", i))
	}
	for i := range o.Allowances {
		a := &o.Allowances[i]
		c.in("allowances[%d]", i).need(a.Anchor == "" || a.Every != nil, "anchor", a.Anchor, "anchor needs a period: add every, or remove anchor")
	}
	for i := range o.Recurring {
		r := &o.Recurring[i]
		c.in("recurring[%d]", i).need(r.Due != Arrears || !oneOf(r.Cancel, PartCredit, FullCredit), "cancel", r.Cancel, "a fee charged in arrears has nothing to refund: remove cancel, or write due: advance")
	}
	for i := range o.Switches {
		for j := range o.Switches[i].When {
			o.Switches[i].When[j].idle(c.in("switches[%d].when[%d]", i, j))
		}
	}
	for i := range o.Thresholds {
		for j := range o.Thresholds[i].Actions {
			o.Thresholds[i].Actions[j].idle(c.in("thresholds[%d]", i).in("actions[%d]", j))
		}
	}
}

// asks reports a field that is set though its part's kind is none of those that ask for it.
func asks[K ~string](c check, field string, set bool, value any, kind K, of ...K) {
	c.need(!set || slices.Contains(of, kind), field, value, "%s does not use this field: remove it", kind)
}

func (p *Promotion) idle(c check) {
	asks(c, "window", p.Window != "", p.Window, p.Kind, HappyHours)
	asks(c, "with", len(p.With) > 0, p.With, p.Kind, CrossSell)
	if p.Kind.Gives() { // see liveBonus
		return
	}
	asks(c, "days", p.Days != 0, p.Days, p.Kind, Birthday)
	asks(c, "percent", p.Percent != 0, p.Percent.Text(), p.Kind, Discount, CrossSell, HappyHours, Birthday)
	asks(c, "amount", p.Amount != 0, p.Amount, p.Kind, Discount, Loyalty, CrossSell, HappyHours, Birthday)
	c.need(p.Gives == "", "gives", p.Gives, "%s is a discount and pays no bonus: remove this field", p.Kind)
}

func (x *Condition) idle(c check) {
	asks(c, "allowance", x.Allowance != "", x.Allowance, x.Kind, AllowanceUsed)
	asks(c, "window", x.Window != "", x.Window, x.Kind, InWindow)
	asks(c, "days", x.Days != 0, x.Days, x.Kind, Overdue)
}

func (a *Action) idle(c check) {
	asks(c, "balance", a.Balance != "", a.Balance, a.Do, Credit, Debit)
	asks(c, "amount", a.Amount != 0, a.Amount, a.Do, Credit, Debit)
	asks(c, "profile", a.Profile != "", a.Profile, a.Do, UseProfile)
}
