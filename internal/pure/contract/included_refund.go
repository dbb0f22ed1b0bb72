package contract

import (
	"cmp"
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
	Of        *Plan // the earlier plan, if its paid period runs on
}

// FormerVolume returns what is left of the allowances whose paid periods run on under the plan. find returns an earlier
// plan, or nil. held returns the running period of an allowance of either plan.
func (p *Plan) FormerVolume(s *State, find func(*Former) *Plan, held func(*tariff.Allowance) (Volume, bool)) (list []Volume) {
	for i := range s.Former {
		earlier := find(&s.Former[i])
		if earlier == nil || earlier.ID == p.ID {
			continue
		}
		var old []Remainder
		for k := range earlier.Allowances {
			if a := &earlier.Allowances[k]; earlier.Measures(s.Former[i].Component, a) {
				old = append(old, Remainder{Allowance: a})
			}
		}
		continued := p.Predecessors(old)
		for k := range old {
			holder := old[k].Allowance
			if n := slices.Index(continued, k); n >= 0 {
				holder = &p.Allowances[n]
			}
			if v, ok := held(holder); ok {
				list = append(list, Volume{Allowance: old[k].Allowance, Left: v.Left, Until: v.Until, Of: earlier})
			}
		}
	}
	return list
}

// paidBy reports whether the volume is of the plan that has charged a fee.
func (v *Volume) paidBy(l term) bool {
	if l.former == nil || v.Of == nil {
		return l.former == nil && v.Of == nil
	}
	return v.Of.ID == l.former.Offering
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

// cutsRefund reports whether what was used of an allowance counts against the refund of a change to another plan. It
// does unless that plan costs at least as much, and has this kind of usage without a price and without a limit.
func (p *Plan) cutsRefund(to *Plan, a *tariff.Allowance) bool {
	priced := func(u tariff.Usage) bool { return u.Priced() && (u.Unit == a.Unit || a.Unit == tariff.Money) }
	limited := func(b tariff.Allowance) bool { return b.Renews() && b.Unit == a.Unit }
	return Yearly(to.Offering) < Yearly(p.Offering) ||
		slices.ContainsFunc(to.Usage, priced) || slices.ContainsFunc(to.Allowances, limited)
}

// nextPlan is the plan that a change begins, with its fees as they will be.
type nextPlan struct {
	*Plan
	state State
	at    int64
}

// changing returns the facts for a change of plan. The new plan's share of the period pays for volume too.
func (f *Facts) changing(s *State, from, to *Plan, at int64) *Facts {
	if f == nil || len(f.Volume) == 0 {
		return f
	}
	out := *f
	out.Volume = slices.DeleteFunc(slices.Clone(f.Volume), func(v Volume) bool {
		return !cmp.Or(v.Of, from).cutsRefund(to, v.Allowance)
	})
	out.next = &nextPlan{Plan: to, at: at}
	for i := range to.Recurring {
		out.next.state.Parts = append(out.next.state.Parts, begin(s, &to.Recurring[i], at))
	}
	return &out
}

// unusedDays returns how many of a fee's days from an instant on still have their volume. A day with a part of it counts.
// An allowance that is worth a part of the fee takes only that part of the other days.
func (p *Plan) unusedDays(f *Facts, l term, at, days int64) int64 {
	if f == nil {
		return days
	}
	var left, amount, period int64
	var worth money.Amount
	for _, v := range f.Volume {
		seller := cmp.Or(v.Of, p)
		if at >= v.Until || !v.paidBy(l) || !seller.Measures(l.Component, v.Allowance) {
			continue
		}
		begin, end, _ := seller.Included(&State{Parts: []Part{*l.Part}}, v.Allowance, at)
		period = p.daysBetween(begin, end)
		if amount == 0 {
			left = f.next.share(v.Allowance.Unit, days)
		}
		left, amount = left+max(v.Left, 0), amount+v.Allowance.Amount
		worth = min(worth+seller.worth(v.Allowance, l.fee.Price), l.fee.Price)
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

// share is what the plan includes of a unit for some days. Only an allowance's first period makes up for what was used
// before, so its later days do not count. A nil plan includes nothing.
func (p *nextPlan) share(unit tariff.Unit, days int64) (sum int64) {
	for i := 0; p != nil && i < len(p.Allowances); i++ {
		a := &p.Allowances[i]
		if !a.Renews() || a.Unit != unit {
			continue
		}
		from, until := p.periodOf(&p.state, a, p.at, p.at)
		ahead := min(days, p.daysBetween(p.at, until))
		n, _ := money.MulDiv(a.Amount, ahead, p.daysBetween(from, until), money.Ceil) // the catalog bounds amounts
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
