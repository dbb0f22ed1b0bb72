package deferral

import (
	"slices"
	"time"

	"meridian/central/database/db"
	"meridian/central/office/customers/timeline"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// part is some of the money that was charged for one period, the payer. It may pay for the days of a later period.
type part struct {
	payer    *timeline.Period
	amount   money.Amount // at the ledger's prices
	credited money.Amount // without tax
}

// unearned returns the money that pays for the days after one. periods are those that were booked by then. Carried value
// that no fee has used yet is unearned too, until the service has ended.
func (s service) unearned(periods []*timeline.Period, day time.Time) (out []part) {
	// Period.Sources reflects later changes of plan, so the carried value is followed here as it stood on that day.
	var carried []part
	for _, p := range periods {
		own := part{payer: p, amount: p.Value}
		var counted []part
		if p.Origin == timeline.Charged {
			own.amount = p.Paid
			counted, carried = take(carried, p.Value-p.Paid)
		}
		payers := append([]part{own}, counted...)
		refunded, passedOn := bookedBy(p, timeline.Refunded, day), s.carriedBy(p, day)
		_, payers = take(payers, refunded)
		passed, payers := take(payers, passedOn)
		carried = append(carried, passed...)
		if refunded+passedOn <= pausedBy(p, day) && p.Fee.Due != tariff.Arrears {
			out = append(out, laterDays(p, payers, day)...)
		}
	}
	if s.Ended {
		return out
	}
	return append(out, carried...)
}

// carriedBy returns the value that a period had passed on by a day. A backdated end undoes a later change of plan, so
// a fee that is not refundable is earned over its own days, as after an end that was entered on time.
func (s service) carriedBy(p *timeline.Period, day time.Time) money.Amount {
	if s.AsOf != nil && !contract.Refundable(p.Fee) {
		day = p.Date(*s.AsOf)
	}
	return bookedBy(p, timeline.Carried, day)
}

// bookedBy adds up a period's reductions of one kind up to a day.
func bookedBy(p *timeline.Period, kind timeline.ReductionKind, day time.Time) (sum money.Amount) {
	for i := range p.Reductions {
		if r := &p.Reductions[i]; r.Kind == kind && !r.Day.After(day) {
			sum += r.Amount
		}
	}
	return sum
}

// pausedBy adds up what a period had given back for paused days by a day. Such a reduction does not end it.
func pausedBy(p *timeline.Period, day time.Time) (sum money.Amount) {
	for i := range p.Reductions {
		if r := &p.Reductions[i]; r.Paused && !r.Day.After(day) {
			sum += r.Amount
		}
	}
	return sum
}

// laterDays reduces a running period's payers to their share of the days after one, with the credits for those days.
func laterDays(p *timeline.Period, payers []part, day time.Time) []part {
	var credited money.Amount
	for i := range p.Reductions {
		if r := &p.Reductions[i]; r.Kind == timeline.Credited && !r.Pending && !r.Day.After(day) {
			credited += ShareAfter(r.Net, p.Date(r.From), p.Date(r.Until), day)
		}
	}
	first, value := p.RunningOn(day)
	payers, _ = take(payers, value)
	credits := timeline.Apportion(credited, db.Column(payers, func(x part) money.Amount { return x.amount }))
	for i := range payers {
		payers[i].amount = ShareAfter(payers[i].amount, first, p.Date(p.Until), day)
		payers[i].credited = credits[i]
	}
	return payers
}

// ShareAfter spreads an amount over the dates from first to the one before until, and returns the part after a day.
func ShareAfter(amount money.Amount, first, until, day time.Time) money.Amount {
	const oneDay = 24 * time.Hour
	all := max(int64(until.Sub(first)/oneDay), 1)
	later := min(max(int64(until.Sub(day)/oneDay)-1, 0), all)
	out, _ := money.MulDiv(int64(amount), later, all, money.HalfUp) // it is at most amount
	return money.Amount(out)
}

// take divides parts into the first ones, which are worth an amount, and the rest.
func take(parts []part, amount money.Amount) (taken, rest []part) {
	for _, x := range parts {
		some := min(x.amount, amount)
		amount -= some
		taken = append(taken, part{payer: x.payer, amount: some})
		rest = append(rest, part{payer: x.payer, amount: x.amount - some})
	}
	empty := func(x part) bool { return x.amount == 0 }
	return slices.DeleteFunc(taken, empty), slices.DeleteFunc(rest, empty)
}
