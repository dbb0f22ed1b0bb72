package charging

import (
	"math"
	"sort"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// A payer's turn ends where another might pay: then the buckets are asked anew. So one report comes to
// what a report of each count would.

// lasting is for how many seconds each bucket may pay, or may not, as it does now.
func (d *debit) lasting() int64 {
	t, until := d.now(), int64(math.MaxInt64)
	for _, b := range d.w.Buckets {
		sure, _ := d.usable(b, t)
		until = min(until, sure)
	}
	return until - max(t, 0)
}

// fellShort ends the turn of whoever pays instead of a bucket where prices change: it may have enough for
// what comes then.
func (d *debit) fellShort(b *Bucket) {
	if d.w.Before.LongTurns || d.keeps || b.RatedBy == 0 && b.Unit != tariff.Money {
		return
	}
	d.endTurn(d.plan, d.s.Context)
	if b.RatedBy > 0 { // its price is paid by other buckets
		d.endTurn(b.prices().by(d.plan, d.s.Context))
		d.turn = d.within(d.turn, d.lasting())
	}
}

// endTurn does so where those of one component change.
func (d *debit) endTurn(prices *rating.Plan, by rating.Context) {
	priced, covered := d.plan.Alike(d.s.Context, prices, by, d.s.State, d.part(d.left))
	d.turn, d.covers = min(d.turn, priced), min(d.covers, covered)
}

// even is how many of n counts are priced in a turn after a bucket fell short: one where a fee, a flat
// part or a minimum is due with it, else those before the step that a maximum makes cheaper.
func (d *debit) even(n int64) int64 {
	if d.turn == math.MaxInt64 || n <= 1 || d.waits {
		return n
	}
	list, all, err := d.plan.Rate(d.r.Slices, d.s.Context, d.s.State, d.part(n))
	if err != nil || all.Charged == d.s.State.Charged { // whoever prices it meets the error
		return n
	}
	switch first := list[len(d.r.Slices)]; {
	case first.Kind != rating.KindUsage:
		return max(first.Quantity, 1)
	case !d.s.State.HasUsage:
		return 1
	case first.Capped:
		return max(d.costing(n, all.Charged-d.s.State.Charged)-1, 1)
	}
	return n
}

// costing is the least count that costs an amount, which n counts were found to do.
func (d *debit) costing(n int64, amount money.Amount) int64 {
	return int64(sort.Search(int(n), func(k int) bool {
		_, t, _ := d.plan.Rate(d.r.Slices, d.s.Context, d.s.State, d.part(int64(k)))
		return t.Charged-d.s.State.Charged >= amount
	}))
}

// covering is for how many counts an allowance has its turn. With the first it settles the fee, which may
// be what another fell short of.
func (d *debit) covering(seconds int64) int64 {
	if d.turn < math.MaxInt64 && !d.s.State.Started {
		return 1
	}
	return d.within(min(d.left, d.covers), seconds)
}

// beyond goes on for a turn that no bucket pays: with what costs nothing or, where usage has happened,
// as overrun. Of a price that may fall that is the rest of the tier at most, so that what the next tier gives
// back pays for what follows it.
func (d *debit) beyond() (progress bool, err error) {
	left, n := d.left, d.rising()
	if !d.w.Before.LongTurns {
		n = d.within(n, d.lasting())
	}
	if n == 0 {
		return false, nil
	}
	if err := d.free(n); err != nil || d.w.Before.LongTurns && !d.falls {
		return false, err
	}
	if d.left < left || d.mode != Owe {
		return d.left < left, nil
	}
	if err := d.overrun(d.even(n)); err != nil {
		return false, err
	}
	if rest := min(d.s.State.Ahead(), d.left); rest > 0 { // of its last step
		err = d.price(rest)
	}
	d.unpaid += left - d.left
	return true, err
}

// gather leaves no trace of turns in a report's slices: what a minimum adds or takes back comes once, last,
// and equal neighbours are one.
func gather(list []rating.Priced) []rating.Priced {
	if len(list) < 2 {
		return list
	}
	out, least := list[:0], rating.Priced{Kind: rating.KindMinimum}
	for i := range list {
		if x := &list[i]; x.Kind == rating.KindMinimum {
			least.Rule, least.Amount = x.Rule, least.Amount+x.Amount
		} else if len(out) == 0 || !out[len(out)-1].Join(x) {
			out = append(out, *x)
		}
	}
	if least.Amount != 0 {
		out = append(out, least)
	}
	return out
}

// onlyAsked tells whether a draw is of an allowance that had too little: no record says that it was asked.
func onlyAsked(d Draw) bool { return d.Counts == 0 && !ofPromotion(d) }
