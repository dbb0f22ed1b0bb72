package replay

import (
	"fmt"
	"slices"

	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// owner names an allowance of a subscription, or an account's pool.
type owner struct{ subscription, allowance, pool string }

func ownerOf(subscription string, a *tariff.Allowance) owner {
	if a.Shared != nil {
		return owner{pool: a.Shared.Pool}
	}
	return owner{subscription: subscription, allowance: a.Name}
}

// purse is the balance of an allowance while a life is played.
type purse struct {
	owner
	name     string // of the allowance that it was made for
	id       string
	unit     tariff.Unit
	priority int
	expires  int64
	value    int64
	debt     int64 // used ahead of the next period
	first    int64 // when it was first given; periods are counted from there
	from     int64 // start of the period that it was last given for, 0 = none
	given    int64
	used     map[string]int64 // by the subscriptions that share it
	byFee    bool             // an entry has named its period: see follow
	divided  bool             // by a plan change
	gap      bool             // its fee's entries leave days out: see followFee
}

// pay takes an amount, or gives it back where it is negative.
func (b *purse) pay(subscription string, n int64) {
	if b.value -= n; b.value < 0 {
		b.debt, b.value = b.debt-b.value, 0
	}
	if n < 0 {
		b.repay()
	}
	b.used[subscription] += n
}

func (b *purse) repay() {
	n := min(b.debt, b.value)
	b.debt, b.value = b.debt-n, b.value-n
}

func (c *course) purse(o owner) *purse {
	i := slices.IndexFunc(c.purses, func(b *purse) bool { return b.owner == o })
	if i < 0 {
		return nil
	}
	return c.purses[i]
}

func (c *course) paidBy(id string) *purse {
	i := slices.IndexFunc(c.purses, func(b *purse) bool { return b.id == id })
	if i < 0 {
		return c.cash
	}
	return c.purses[i]
}

func (c *course) open(o owner, a *tariff.Allowance) *purse {
	b := &purse{owner: o, name: a.Name, unit: a.Unit, priority: a.Priority, used: map[string]int64{}, id: fmt.Sprintf("%06d", len(c.purses))}
	if f, told := c.told(o, a); told {
		b.id = f.Bucket
	}
	c.purses = append(c.purses, b)
	return b
}

// told is when entries say that an allowance was first given. What only the right version brought
// when it came counts from when the wrong one did.
func (c *course) told(o owner, a *tariff.Allowance) (Given, bool) {
	had := c.Wrong.Allowance(a.Name)
	lacked := had == nil || (had.Shared == nil) != (a.Shared == nil)
	i := slices.IndexFunc(c.Given, func(g Given) bool {
		return g.Allowance == a.Name && (o.pool != "" || g.Subscription == o.subscription) && (!lacked || had == nil || g.At >= c.Right.ValidFrom)
	})
	if i < 0 || c.corrected && lacked && c.Given[i].At >= c.Right.ValidFrom {
		return Given{}, false
	}
	return c.Given[i], true
}

// begin is when an allowance is first given.
func (c *course) begin(subscription string, v *Version, a *tariff.Allowance) int64 {
	if f, told := c.told(ownerOf(subscription, a), a); told {
		if a.Anchor == tariff.Calendar || a.Every == nil {
			return f.At
		}
		return f.From
	}
	since := c.Since[subscription]
	if c.payer(v, a) != nil {
		since = c.firstCharged(subscription, v, since)
	}
	return max(since, c.inForce(v))
}

// given is when an allowance was given for a period: as soon as its region got to it.
func (c *course) given(b *purse, from int64) int64 {
	for i := range c.Given {
		if g := &c.Given[i]; g.Bucket == b.id && g.From == from {
			return g.At
		}
	}
	return from
}

// Period is for when an allowance is given at now that was first given at first: see edge/fsm.
func (v *Version) Period(a *tariff.Allowance, first, now int64) (from, until int64) {
	switch {
	case a.Every == nil && a.ValidFor == nil:
		return first, 0
	case a.Every == nil:
		return v.Plan.Around(*a.ValidFor, false, first, first)
	}
	from, until = v.Plan.Around(*a.Every, a.Anchor == tariff.Calendar, first, now)
	if a.ValidFor != nil {
		_, end := v.Plan.Around(*a.ValidFor, false, first, first)
		until = min(until, end)
	}
	return from, until
}

func (c *course) giveAll(subscription string, v *Version, at int64) {
	for i := range v.Allowances {
		c.give(subscription, v, &v.Allowances[i], at)
	}
}

// give gives an allowance for each period that has begun by an instant and not been given for.
func (c *course) give(subscription string, v *Version, a *tariff.Allowance, at int64) {
	if a.SoldBy != "" {
		c.balance(subscription, v, a)
		return
	}
	switch fee := c.payer(v, a); {
	case fee == nil:
	case fee.Anchor == tariff.Calendar:
		a = new(*a)
		a.Anchor = tariff.Calendar
	default:
		c.followFee(subscription, v, a, fee, at)
		return
	}
	for {
		b := c.balance(subscription, v, a)
		if told, given := c.follow(subscription, v, a, b, at); given {
			continue
		} else if told {
			return
		}
		now := int64(0)
		switch {
		case b == nil || b.from == 0:
			now = c.begin(subscription, v, a)
		case a.Every == nil:
			return
		default:
			_, next := v.Plan.Around(*a.Every, a.Anchor == tariff.Calendar, b.first, b.from)
			now = max(next, c.inForce(v))
		}
		first := now
		if b != nil && b.from != 0 {
			first = b.first
		}
		from, until := v.Period(a, first, now)
		if now > at || from >= until && until != 0 || b != nil && (b.from >= from || b.from != 0 && c.given(b, from) > at) {
			return
		}
		if b == nil {
			b = c.open(ownerOf(subscription, a), a)
		}
		b.renew(a, first, from, until)
	}
}

// renew gives an allowance for a period, with what is kept of the one before.
func (b *purse) renew(a *tariff.Allowance, first, from, until int64) {
	b.repay()
	have := b.value
	target := a.Amount
	if b.from == 0 { // bonuses for payments
		target, b.first = min(a.Amount+have, charging.MaxValue), first
	}
	if r := a.Rollover; r != nil && b.given > 0 {
		kept := min(r.Max, max(r.Min, have))
		if target = kept; r.Add {
			target = min(a.Amount+kept, charging.MaxValue)
		}
	}
	b.value, b.byFee, b.divided = target, false, false
	b.repay()
	b.expires, b.priority, b.from, b.given, b.used = until, a.Priority, from, target, map[string]int64{}
}

// bring adds to an allowance beside its periods: its validity begins anew.
func (c *course) bring(subscription string, v *Version, a *tariff.Allowance, n, at int64) {
	b := c.balance(subscription, v, a)
	if b == nil {
		b = c.open(ownerOf(subscription, a), a)
		if a.SoldBy != "" {
			b.from = at
		}
		b.first = at
	}
	if b.expires != 0 && b.expires <= at {
		if b.value = 0; a.SoldBy != "" {
			b.from = at
		}
	}
	_, b.expires = v.Period(a, at, at)
	b.value = min(b.value+n, charging.MaxValue)
	b.given = max(b.given, b.value)
}

// crossed does what thresholds did that a report of a subscription has crossed: its first one that
// ended when they did it, or later, as an edge's entries have the time of its last tick.
func (c *course) crossed(subscription string, at int64) {
	c.acts = slices.DeleteFunc(c.acts, func(m *Moved) bool {
		if m.Subscription != subscription {
			return false
		}
		c.act(m, at)
		return true
	})
}

// act does what a threshold did. That stays done by the corrected version, whether or not it would
// have come to the threshold.
func (c *course) act(m *Moved, at int64) {
	if m.Balance == tariff.MoneyBalance {
		c.cash.value = max(c.cash.value+m.Amount, 0)
		return
	}
	for _, v := range c.versions[m.Subscription] {
		a := c.by(v).Allowance(m.Balance)
		if a == nil {
			continue
		}
		if b := c.balance(m.Subscription, c.by(v), a); b != nil && (b.expires == 0 || at < b.expires) {
			b.value = min(max(b.value+m.Amount, 0), charging.MaxValue)
			b.repay()
			return
		}
	}
}

// fill puts together what may pay for the usage of a session, as a version says.
func (c *course) fill(e *journal.Entry, v *Version, at int64) {
	if !c.Limited {
		c.cash.value = charging.MaxValue
	}
	w := &c.wallet
	w.At(at)
	w.Buckets = append(w.Buckets[:0], &charging.Bucket{ID: cashID, Name: tariff.MoneyBalance, Unit: tariff.Money, Value: c.free(c.cash, e.Session, at)})
	for _, b := range c.purses {
		if b.subscription != "" && b.subscription != e.Subscription {
			continue
		}
		i := slices.IndexFunc(v.Allowances, func(a tariff.Allowance) bool {
			return a.Unit == b.unit && (a.Shared != nil) == (b.pool != "") && (a.Name == b.name || a.Shared != nil && a.Shared.Pool == b.pool)
		})
		if i < 0 {
			continue
		}
		a := &v.Allowances[i]
		x := &charging.Bucket{ID: b.id, Name: a.Name, Unit: a.Unit, Priority: b.priority, Expires: b.expires, Value: c.free(b, e.Session, at), Given: b.given, Since: b.from, Terms: v.terms[i]}
		if a.Shared != nil && a.Shared.PerChild > 0 {
			x.Limit = &charging.Limit{Left: max(a.Shared.PerChild-b.used[e.Subscription], 0)}
		}
		w.Buckets = append(w.Buckets, x)
		if a.CarryOverage {
			y := *x
			y.Value, y.Priority, y.Expires, y.Since, y.Loan = charging.MaxValue-b.debt, max(a.Priority, 0), 0, 0, true
			w.Buckets = append(w.Buckets, &y)
		}
	}
	w.Resort()
}

// cashID names the account's money.
const cashID = "cash"
