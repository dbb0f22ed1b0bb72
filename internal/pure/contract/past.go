package contract

import (
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Unused returns what the end of a contract at an instant would have saved of a fee that was charged for a period. A fee
// in arrears is by the day if it is prorated.
func (p *Plan) Unused(component string, paid money.Amount, from, to, at int64) (money.Amount, error) {
	r := p.recurring(component)
	if p.Part(component) != nil {
		r = p.Bundle()
	}
	if from > at {
		return paid, nil
	}
	if r == nil {
		return 0, nil
	}
	rule := *r
	if rule.Due == tariff.Arrears && prorates(r) {
		rule.Cancel = tariff.PartCredit
	}
	c, err := p.credit(&rule, &Part{Anchor: from, From: from, To: to, Paid: paid}, at, true)
	return c.Amount, err
}

// UnusedOf returns what the end of a contract at an instant refunds of a fee that was paid in advance for a period.
func UnusedOf(p *Plan, fee *tariff.Recurring, paid money.Amount, from, to, at int64) (money.Amount, error) {
	// A period may begin within a day, but it ends on an anniversary.
	c, err := p.credit(fee, &Part{Anchor: to, From: from, To: to, Paid: paid}, at, true)
	return c.Amount, err
}

// FeeDays counts the days of one fee as its charges and refunds do.
type FeeDays struct {
	fee   *tariff.Recurring
	clock clock
	span  span
}

// DaysOf returns the days of a fee's period that contains an instant. Anniversaries are counted from anchor.
func (p *Plan) DaysOf(fee *tariff.Recurring, anchor, at int64) FeeDays {
	return FeeDays{byDays(fee), newClock(p.Rating, fee.Anchor, anchor), p.span(fee, &Part{Anchor: anchor, Next: at})}
}

// OnDate returns the start of the day that an action at an instant counts for. It has the action's date, and so may
// begin after the action. A daily fee keeps its hours.
func (d FeeDays) OnDate(at int64) int64 {
	d.clock.dates = !daily(d.fee)
	return d.Floor(at)
}

// Floor returns the start of the day that contains an instant.
func (d FeeDays) Floor(at int64) int64 { return d.clock.instant(d.clock.day(at)) }

// Ceil returns the end of the last day that has begun before an instant.
func (d FeeDays) Ceil(at int64) int64 { return d.clock.instant(d.clock.begun(at)) }

// End returns the end of the period.
func (d FeeDays) End() int64 { return d.span.until }

// Length returns the number of days for which the whole price is charged.
func (d FeeDays) Length() int64 { return d.span.days(d.fee, d.span.begin, d.span.next) }

// Count returns the number of charged days that the time between two instants touches.
func (d FeeDays) Count(from, to int64) int64 {
	if from >= to {
		return 0
	}
	return max(d.span.days(d.fee, d.clock.day(from), d.clock.begun(to)), 0)
}

// Prorates reports whether a part of a fee's period costs a part of its price.
func Prorates(fee *tariff.Recurring) bool { return prorates(fee) }

// Refundable reports whether a termination refunds anything of a fee.
func Refundable(fee *tariff.Recurring) bool { return refundable(fee) }
