package charging

import (
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// once pays for all of the usage at once where the price may fall: by what all of it comes
// to, whatever it would have cost at the tiers on the way. Ten tickets at 7.00 are sold to
// who has 70.00, though nine of them alone cost 76.50. It is one price: buckets of money pay
// it in their order, each what it has.
func once(p *rating.Plan, s *Session, w *Wallet, u rating.Use, r *Result) error {
	r.Reset()
	d := debit{plan: p, s: s, w: w, use: u, r: r, mode: Whole, left: u.Quantity, falls: true, keeps: true}
	t := d.now()
	list, state, err := p.Rate(r.Slices, s.Context, s.State, u)
	if err != nil {
		return err
	}
	rise, more := state.Charged-s.State.Charged, u.Quantity-(state.Free-s.State.Free)
	back := max(s.State.Charged-p.Repriced(s.Context, s.State, more), 0)
	r.Slices, s.State, r.Cost = list, state, rise
	if back > 0 {
		d.giveBack(d.fell(back))
	}
	rise = d.lessen(rise + back)
	for _, b := range w.Buckets {
		if rise <= 0 {
			break
		}
		if _, ok := d.usable(b, t); !ok || b.RatedBy > 0 || b.Unit != tariff.Money {
			continue
		}
		n := min(rise, money.Amount(b.Available()))
		d.pay(b, int64(n))
		if rise -= n; b.Blocking {
			break
		}
	}
	if rise > 0 {
		r.Unpaid = max(u.Quantity, 1)
		return nil
	}
	r.Paid = u.Quantity
	return nil
}
