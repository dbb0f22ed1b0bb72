package contract

import (
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// A monthly price that is taken daily is rounded cumulatively, so the days of every calendar month add up to it. So is
// whatever reduces it.

// dayShare returns the part of a monthly amount that falls on a day, by its number.
func (p *Plan) dayShare(monthly money.Amount, day int64) (money.Amount, error) {
	year, month, date := tariff.Civil(day)
	days := tariff.DaysIn(year, month)
	before, err := p.Prorate(monthly, date-1, days)
	if err != nil {
		return 0, err
	}
	through, err := p.Prorate(monthly, date, days)
	return through - before, err
}

// ListValue returns the list price of some days from an instant on, where the fee's period has of days.
func (p *Plan) ListValue(fee *tariff.Recurring, from, days, of int64) (sum money.Amount, _ error) {
	if !fee.InShares() {
		return p.Prorate(fee.Price, days, of)
	}
	first, _ := p.Rating.Local(from)
	for day := first; day < first+days; day++ {
		share, err := p.dayShare(fee.MonthlyPrice, day)
		if err != nil {
			return 0, err
		}
		sum += share
	}
	return sum, nil
}

// ForDay converts a promotion or a discount for a charge of a component that begins at an instant. On daily shares its
// amount is for a month, and becomes the day's share. So does its percentage, if it is the first to reduce the charge.
func (p *Plan) ForDay(rule *tariff.Promotion, component string, at int64, first bool) (err error) {
	fee := p.recurring(component)
	if fee == nil || !fee.InShares() {
		return nil
	}
	if first && rule.Percent > 0 {
		off, err := p.Prorate(fee.MonthlyPrice, int64(rule.Percent), int64(tariff.Hundred))
		if err != nil {
			return err
		}
		rule.Percent, rule.Amount = 0, rule.Amount+off
	}
	day, _ := p.Rating.Local(at)
	rule.Amount, err = p.dayShare(rule.Amount, day)
	return err
}

// monthOfShares adds up a fee's daily charges in the first whole calendar month from an instant on.
func (p *Plan) monthOfShares(charges []Charge, fee string, from int64) (sum money.Amount, ok bool) {
	counted := int64(0)
	for _, c := range charges {
		if c.Kind != Fee || c.Component != fee || c.From < from || c.Waived {
			continue
		}
		day, _ := p.Rating.Local(c.From)
		year, month, date := tariff.Civil(day)
		if date == 1 {
			sum, counted = 0, 0
		}
		sum, counted = sum+c.Amount+c.Counted, counted+1
		if counted == tariff.DaysIn(year, month) {
			return sum, true
		}
	}
	return 0, false
}
