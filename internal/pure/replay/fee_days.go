package replay

import (
	"slices"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// No entry has the periods of an allowance that only the corrected version has. It has its fee's days, so this file
// takes them from the fee's entries.

// fees is what entries say about a subscription's plans and their fees. Times are Unix seconds.
type fees struct {
	offering string // that charged last
	periods  []feePeriod
	changes  []planChange
}

type feePeriod struct {
	offering, component string
	from, until         int64
}

// planChange is an instant at which an offering had just replaced another, or was waiting for the other's period to end.
type planChange struct {
	offering string
	at       int64
}

// noteFees keeps what an entry says about them.
func (l *Life) noteFees(e *journal.Entry) {
	if l.fees == nil {
		l.fees = map[string]fees{}
	}
	x, offering, at := l.fees[e.Subscription], e.Offering, e.At/1_000_000
	from, err := journal.PeriodOf(e.Ref)
	_, minimum := journal.ReadLeast(e.Detail)
	switch {
	case e.Kind == journal.KindUsage:
		offering, at = e.Usage.Offering, e.Usage.From
	case !e.Kind.Fee() || minimum || err != nil || offering == "":
		return
	case e.Kind == journal.KindRecurring || e.Kind == journal.KindOwed && !e.OwedOnce():
		x.periods, at = append(x.periods, feePeriod{offering, e.Component(), from, from + e.Quantity}), from
	}
	if x.offering != "" && x.offering != offering {
		x.changes = append(x.changes, planChange{offering, at})
	}
	if x.offering == "" || e.Kind != journal.KindUsage {
		x.offering = offering
	}
	l.fees[e.Subscription] = x
}

// payer returns the fee whose days an allowance has, if the allowance's own entries do not have them.
func (c *course) payer(v *Version, a *tariff.Allowance) *tariff.Recurring {
	if !a.Renews() || c.keepsDays(v, a) {
		return nil
	}
	return v.PayerOf(a)
}

// followFee allocates an allowance for the periods of its anniversary fee that have begun by an instant.
func (c *course) followFee(subscription string, v *Version, a *tariff.Allowance, fee *tariff.Recurring, at int64) {
	b := c.balance(subscription, v, a)
	for _, p := range c.fees[subscription].periods {
		if p.offering != v.ID || p.component != fee.Name || b != nil && p.until <= b.expires || !c.anchors(p, a, fee) {
			continue
		}
		for from, until := p.from, p.until; from < p.until && from <= at; from = until {
			if fee.Every != *a.Every {
				_, until = v.Plan.Around(*a.Every, false, p.from, from)
			}
			if until <= c.inForce(v) || b != nil && until <= b.expires {
				continue
			}
			if b == nil {
				b = c.open(ownerOf(subscription, a), a)
			}
			b.gap = b.gap || b.from != 0 && b.expires < from
			b.renew(a, from, from, until)
		}
	}
}

// anchors reports whether an allowance's periods follow from one charge of its fee. A charge for a part of a period
// tells them only if it is in advance, and so lasts until the renewal.
func (c *course) anchors(p feePeriod, a *tariff.Allowance, fee *tariff.Recurring) bool {
	alike := func(r tariff.Recurring) bool {
		return r.Name == fee.Name && r.Every == fee.Every && r.Anchor != tariff.Calendar
	}
	if !slices.ContainsFunc(c.Wrong.Recurring, alike) {
		return false
	}
	_, whole := c.Right.Plan.Around(fee.Every, false, p.from, p.from)
	if fee.Every == *a.Every {
		return fee.Due != tariff.Arrears || p.until >= whole
	}
	_, last := c.Right.Plan.Around(*a.Every, false, p.from, p.until-1)
	return p.until == whole && last == whole
}

// firstCharged returns when a subscription's first known fee of an offering begins, or since if that is earlier.
func (c *course) firstCharged(subscription string, v *Version, since int64) int64 {
	for _, p := range c.fees[subscription].periods {
		if p.offering == v.ID {
			return min(since, p.from)
		}
	}
	return since
}

// guessesDays reports whether the fee's entries leave open what such an allowance had for usage from an instant on.
func (c *course) guessesDays(subscription string, v *Version, from int64) bool {
	for i := range v.Allowances {
		a := &v.Allowances[i]
		if c.payer(v, a) == nil {
			continue
		}
		b := c.purse(ownerOf(subscription, a))
		if b == nil || from >= b.expires || max(b.from, c.inForce(v)) < c.From {
			return true
		}
		carries := a.Rollover != nil || a.CarryOverage
		divides := func(x planChange) bool { return x.offering == v.ID && x.at < b.expires && (carries || x.at >= b.from) }
		if carries && b.gap || slices.ContainsFunc(c.fees[subscription].changes, divides) {
			return true
		}
	}
	return false
}
