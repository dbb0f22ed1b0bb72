package branches

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"meridian/central/office/customers/discounts"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/central/office/kit/calendar"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const maxTermMonths = 120 // as in a contract

// scheduleDiscount keeps a discount that reduces a coming fee, or has reduced the paid period.
func (l *loader) scheduleDiscount(u *unit, sub *oldSubscription, paidUntil int64, o *tariff.Offering, now time.Time) {
	percent, err := sheet.ParsePercent(strings.TrimSuffix(cmp.Or(sub.DiscountPercent, "0"), "%") + "%")
	d := contract.Discount{Offering: o.ID, Percent: tariff.Percent(percent), Amount: sub.DiscountAmount}
	const secondsPerDay = 86400 // a calendar fee can begin before the paid period's end
	d.From, d.Until = min(now.Unix(), cmp.Or(paidUntil, now.Unix()))-secondsPerDay, discounts.NoEnd
	d.Imported = paidUntil > now.Unix()
	if end := sub.DiscountUntil; !end.IsZero() && end.Before(now.AddDate(maxPaidYears, 0, 0)) {
		d.Until = end.Unix()
		d.Imported = d.Imported && periodEnd(end.In(now.Location()), sub.Period).Unix() > paidUntil
	}
	switch {
	case err != nil, d.Percent > tariff.Hundred:
		u.note(Error, sub.Origin, "discount_percent is not a percentage", "write a number from 0 to 100, such as 12.5")
	case d.Amount < 0 || !inRange(d.Amount):
		u.note(Error, sub.Origin, "discount_amount is negative or too large", "write what is taken off each period, such as 5.00")
	case d.Percent == 0 && d.Amount == 0, fees(o) == 0, d.Until <= d.From && !d.Imported:
	case !fitDiscount(&d, o):
		u.note(Error, sub.Origin, "the discount cannot be divided among the offering's fees",
			"give only discount_percent, or map the plan to an offering with one fee")
	case d.Percent > 0 || d.Amount > 0:
		d.From = min(d.From, d.Until-1)
		sub.Steps.Discounts = []contract.Discount{d.Following(o)}
	}
}

// fitDiscount makes a discount either a percentage or an amount, and reports whether it can. An old system rounds the
// reduced price, and Meridian rounds the reduction. So a percentage becomes an amount where the two differ.
func fitDiscount(d *contract.Discount, o *tariff.Offering) bool {
	if len(o.Recurring) > 1 {
		covers := func(fee tariff.Recurring) bool { return fee.ListPrice() >= d.Amount }
		return d.Amount == 0 || d.Percent == 0 && slices.ContainsFunc(o.Recurring, covers)
	}
	price, unit, rounding := o.Recurring[0].ListPrice(), o.Currency.MinorUnit(), o.Rounds()
	// Neither result exceeds the price, so neither overflows.
	reduced, _ := money.MulDiv(int64(price), int64(tariff.Hundred-d.Percent), int64(tariff.Hundred), money.Floor)
	unitsOff, _ := money.MulDiv(int64(price), int64(d.Percent), int64(tariff.Hundred)*int64(unit), rounding.Money())
	oldFee := (max(money.Amount(reduced)-d.Amount, 0) + unit/2) / unit * unit
	if d.Amount > 0 || price-money.Amount(unitsOff)*unit != oldFee {
		d.Percent, d.Amount = 0, max(price-oldFee, 0)
	}
	return true
}

// scheduleTerm keeps a minimum term that is still running.
func scheduleTerm(u *unit, sub *oldSubscription, currency money.Currency, now time.Time) {
	from, until := cmp.Or(sub.TermFrom, sub.Since), sub.TermUntil
	switch {
	case !until.After(now):
	case sub.ExitFee < 0 || !inRange(sub.ExitFee) || sub.ExitFee%currency.MinorUnit() != 0:
		u.note(Error, sub.Origin, "exit_fee is not a valid amount", "write a decimal such as 25.00")
	case !until.After(from) || until.After(now.AddDate(0, maxTermMonths, 0)):
		u.note(Error, sub.Origin, "term_until is before the term's start, or more than ten years ahead",
			"correct the dates, or leave term_until empty if there is no minimum term")
	case from.IsZero() && sub.ExitFeeDeclines && sub.ExitFee > 0:
		u.note(Error, sub.Origin, "a declining exit fee needs the start of its term", "fill in term_from")
	default:
		from = later(cmp.Or(from, now), until.AddDate(0, -maxTermMonths, 0)).In(now.Location())
		term := tariff.Term{Months: 1, ExitFee: sub.ExitFee, Declining: sub.ExitFeeDeclines}
		for calendar.AddMonths(from, term.Months).AddDate(0, 0, 1).Before(until) { // a term may include its anniversary
			term.Months++
		}
		sub.Steps.Term = &minterm.Imported{MinimumTerm: minterm.Of(term), From: from, Until: until}
		if sub.Steps.EndAt != 0 && sub.EndsAt.Before(until) && sub.ExitFee > 0 {
			u.note(Warning, sub.Origin, "the notice ends the service within its minimum term, and no exit fee will be charged",
				"charge it in the old system if it is due")
		}
	}
}
