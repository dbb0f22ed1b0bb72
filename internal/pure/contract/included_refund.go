package contract

import (
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Days whose volume has been used count as used. They are not refunded, and a fee in arrears charges them.

// Volume is what is left of an allowance's running period.
type Volume struct {
	Allowance *tariff.Allowance
	Left      int64
	Until     int64 // Unix seconds
}

// Measures reports whether an allowance decides how much of a fee has been used. Those do that have the fee's period,
// and the unit of the first such allowance.
func (p *Plan) Measures(fee string, a *tariff.Allowance) bool {
	ofFee := func(a *tariff.Allowance) bool {
		r := p.PayerOf(a)
		return r != nil && r.Name == fee && r.Every == *a.Every
	}
	first := slices.IndexFunc(p.Allowances, func(x tariff.Allowance) bool { return ofFee(&x) })
	return first >= 0 && ofFee(a) && a.Unit == p.Allowances[first].Unit
}

// Cheaper reports whether a change to another plan lowers the price. Only such a change can have its refund cut.
func (p *Plan) Cheaper(to *Plan) bool { return Yearly(to.Offering) < Yearly(p.Offering) }

// changing returns the facts for a change of plan. The new plan's share of the period pays for volume too.
func (f *Facts) changing(from, to *Plan) *Facts {
	if f == nil || len(f.Volume) == 0 {
		return f
	}
	out := *f
	if out.next = to; !from.Cheaper(to) {
		out.Volume = nil
	}
	return &out
}

// unusedDays returns how many of a fee's days from an instant on still have their volume. A day with a part of it counts.
// An allowance that is worth a part of the fee takes only that part of the other days.
func (p *Plan) unusedDays(f *Facts, l term, at, days int64) int64 {
	if f == nil || l.former != nil {
		return days
	}
	var left, amount, period int64
	var worth money.Amount
	for _, v := range f.Volume {
		if at >= v.Until || !p.Measures(l.Component, v.Allowance) {
			continue
		}
		begin, end, _ := p.Included(&State{Parts: []Part{*l.Part}}, v.Allowance, at)
		period = p.daysBetween(begin, end)
		if amount == 0 {
			left = f.nextShare(v.Allowance, days, period)
		}
		left, amount = left+max(v.Left, 0), amount+v.Allowance.Amount
		worth = min(worth+p.worth(v.Allowance, l.fee.Price), l.fee.Price)
	}
	if amount == 0 {
		return days
	}
	covered, err := money.MulDiv(left, period, amount, money.Ceil)
	if err != nil || covered >= days {
		return days
	}
	cut, err := money.MulDiv(days-covered, int64(worth), max(int64(l.fee.Price), 1), money.Floor)
	if err != nil {
		return days
	}
	return days - cut
}

// worth is the part of a fee that an allowance stands for: what its amount would cost at the plan's usage prices, and
// at most the fee. An allowance for usage without a price stands for all of it.
func (p *Plan) worth(a *tariff.Allowance, fee money.Amount) (most money.Amount) {
	if a.Unit == tariff.Money {
		return min(money.Amount(a.Amount), fee)
	}
	for i := range p.Usage {
		u := &p.Usage[i]
		if !p.Covers(a, u) {
			continue
		}
		price, err := p.Rating.Dearest(i, a.Amount)
		if err != nil || !u.Priced() || a.Factor != (tariff.Ratio{}) {
			return fee
		}
		most = max(most, price)
	}
	return min(most, fee)
}

// nextShare is what the next plan includes of an allowance's unit, for some days of that allowance's period.
func (f *Facts) nextShare(old *tariff.Allowance, days, period int64) (sum int64) {
	for i := 0; f.next != nil && i < len(f.next.Allowances); i++ {
		a := &f.next.Allowances[i]
		if !a.Renews() || a.Unit != old.Unit {
			continue
		}
		of := period
		if *a.Every != *old.Every {
			of = int64(a.Every.NominalDays())
		}
		n, _ := money.MulDiv(a.Amount, days, of, money.Floor) // the catalog bounds amounts
		sum += n
	}
	return sum
}

// cutRefund limits a refund of a period's remaining days to those that have their volume. The result may be for no
// day: it still ends the period. A fee that is refunded in full stays so.
func (p *Plan) cutRefund(f *Facts, l term, c Charge, cancel bool) (Charge, error) {
	if c.Kind != Credit || cancel && l.fee.Cancel == tariff.FullCredit {
		return c, nil
	}
	days := p.unusedDays(f, l, c.From, c.Days)
	if days == c.Days {
		return c, nil
	}
	back, err := p.Refund(c.Price, days, c.Of)
	l.Paid += c.Amount - back
	c.Days, c.Amount = days, back
	return c, err
}
