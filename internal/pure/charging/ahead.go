package charging

import (
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// ahead uses what a started step has already paid for. Where a period begins with
// it, or nothing is used, the flat part of the first tier may be due: one bucket pays
// that, as it pays a fee.
func (d *debit) ahead() error {
	n := d.left - d.s.State.Unpaid(d.left)
	if n == 0 && d.left > 0 && (d.w.Before.LongTurns || !d.plan.Opens(d.s.Context, &d.s.State)) {
		return nil
	}
	list, state, err := d.plan.Rate(d.r.Slices, d.s.Context, d.s.State, d.part(n))
	if err != nil {
		return err
	}
	rise := state.Charged - d.s.State.Charged
	rest := d.net(rise)
	payer := d.payer(rest)
	if rest > 0 && payer == nil && d.mode != Owe {
		d.waits = true // what is asked for does not take place; it is due with what is used
		return nil
	}
	d.r.Slices, d.s.State = list, state
	d.left -= n
	d.r.Cost += rise
	d.lessen(rise)
	switch {
	case rest > 0 && payer != nil:
		d.pay(payer, int64(rest))
	case rest > 0:
		d.r.Overrun += rest
		if d.keeps {
			d.s.Owed += rest
		}
	}
	return nil
}

// payer is the first money bucket in order that has all of an amount.
func (d *debit) payer(amount money.Amount) *Bucket {
	for _, b := range d.w.Buckets {
		if _, ok := d.usable(b, d.now()); !ok || b.RatedBy > 0 || b.Unit != tariff.Money {
			continue
		}
		if b.Available() >= int64(amount) {
			return b
		}
		if b.Blocking {
			return nil
		}
	}
	return nil
}
