package charging

import (
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// money lets a money bucket pay the price. It tells whether it paid for all that it
// was asked for, which may be less than the usage left: see rising. Where another in front
// was short of what comes next, it pays for that alone: the other may pay what follows.
func (d *debit) money(b *Bucket, seconds int64, short bool) (whole bool, err error) {
	before, want := d.s.State.Charged, d.even(d.within(d.rising(), seconds))
	budget := d.gross(money.Amount(b.Available()))
	slices, state, n, err := d.plan.Fit(d.r.Slices, d.s.Context, d.s.State, d.part(want), budget)
	if err == nil && short && !d.keeps {
		counts, fee := next(slices[len(d.r.Slices):])
		switch {
		case fee > 0:
			slices, state, n, err = d.plan.Fit(d.r.Slices, d.s.Context, d.s.State, d.part(want), fee)
			want = n
		case counts < n:
			want = counts
			slices, state, n, err = d.plan.Fit(d.r.Slices, d.s.Context, d.s.State, d.part(want), budget)
		}
	}
	if err == nil && n > 0 && !d.keeps && !d.w.Before.LongTurns {
		if has := money.Amount(b.Available()); has > 0 && d.net(state.Charged-before) == has { // an empty bucket has no turn, also at price 0
			n, want = max(d.costing(n, d.gross(has-1)+1), 1), 0
		}
		if n != want { // without what is due with the count behind them
			slices, state, n, err = d.plan.Fit(d.r.Slices, d.s.Context, d.s.State, d.part(n), budget)
		}
	}
	if err != nil {
		return false, err
	}
	if n == 0 && state.Charged == before {
		return false, nil
	}
	if n == 0 && !d.w.Before.LongTurns && len(slices) > len(d.r.Slices) && slices[len(slices)-1].Kind == rating.KindFee { // no tier is entered by that
		state.FlatTo = d.s.State.FlatTo
	}
	d.r.Slices, d.s.State = slices, state
	cost := state.Charged - before
	d.left -= n
	d.r.Cost += cost
	d.pay(b, int64(d.lessen(cost)))
	return n == want, nil
}

// next is what of priced usage comes first: so many counts at one price, or a fee, which is
// an amount.
func next(list []rating.Priced) (counts int64, fee money.Amount) {
	for _, x := range list {
		switch counts += x.Quantity; {
		case x.Amount > 0 && x.Kind == rating.KindFee:
			return counts, x.Amount
		case x.Amount > 0:
			return max(counts, 1), 0
		}
	}
	return counts, 0
}
