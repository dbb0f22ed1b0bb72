package charging

// What the models of charging do beside debits: hold money ahead, as edge/fsm does (till.go),
// give it back, and move it between buckets.

import (
	"fmt"
	"math"

	"meridian/internal/pure/invariant"
	"meridian/internal/pure/rating"
)

// Reservation is what a session holds ahead, for Quantity counts of usage.
type Reservation struct {
	Parts    []Payment
	Quantity int64
	Until    int64 // Unix seconds
}

// Reserve holds what the usage would cost: as much of it as the wallet pays for.
// Nothing that one reservation holds is there for another.
func Reserve(p *rating.Plan, s *Session, w *Wallet, u rating.Use, until int64, r *Result) (Reservation, error) {
	n, err := Allowed(p, s, w, u, r)
	if err != nil {
		return Reservation{}, err
	}
	out := Reservation{Quantity: n, Until: until}
	for _, x := range r.Payments { // what a price that falls gives back on the way is not there before
		if x.Peak > 0 {
			out.Parts = append(out.Parts, Payment{Bucket: x.Bucket, Unit: x.Unit, Amount: x.Peak})
		}
	}
	for _, part := range out.Parts {
		b := w.Bucket(part.Bucket)
		b.Held += part.Amount
		if b.Limit != nil {
			b.Limit.Left -= part.Amount
		}
		b.check()
	}
	return out, nil
}

// Release gives back what a reservation holds. What was held of a bucket that has
// expired since expires now; it is returned.
func (w *Wallet) Release(t int64, r *Reservation) (expired []Payment) {
	for _, part := range r.Parts {
		b := w.Bucket(part.Bucket)
		invariant.Check(b != nil && b.Held >= part.Amount, "release of %d that bucket %s does not hold", part.Amount, part.Bucket)
		b.Held -= part.Amount
		if b.Limit != nil {
			b.Limit.Left += part.Amount
		}
		if !b.Live(t) && b.From <= t {
			n := min(part.Amount, b.Value)
			b.Value -= n
			expired = append(expired, Payment{Bucket: b.ID, Unit: b.Unit, Amount: n})
		}
		b.check()
	}
	r.Parts, r.Quantity = nil, 0
	return expired
}

// Capture charges usage that has happened against a reservation, and ends it: what
// it holds is free for this usage first, the rest of the wallet pays what is
// beyond, and what nothing pays is overrun. A bucket that has expired since the
// reservation still pays what was held of it.
func Capture(p *rating.Plan, s *Session, w *Wallet, u rating.Use, t int64, res *Reservation, r *Result) (expired []Payment, err error) {
	type life struct {
		b       *Bucket
		expires int64
	}
	var gone []life
	for _, part := range res.Parts {
		b := w.Bucket(part.Bucket)
		b.Held -= part.Amount
		if b.Limit != nil {
			b.Limit.Left += part.Amount
		}
		if !b.Live(t) {
			gone = append(gone, life{b, b.Expires})
			b.Expires = math.MaxInt64
		}
	}
	err = Debit(p, s, w, u, Owe, r)
	for _, g := range gone {
		g.b.Expires = g.expires
		if g.b.Value > g.b.Held {
			expired = append(expired, Payment{Bucket: g.b.ID, Unit: g.b.Unit, Amount: g.b.Value - g.b.Held})
			g.b.Value = g.b.Held
		}
	}
	res.Parts, res.Quantity = nil, 0
	return expired, err
}

// Allowed is how much of the usage the wallet would pay for, without a change to
// it: the longest session, the largest volume.
func Allowed(p *rating.Plan, s *Session, w *Wallet, u rating.Use, r *Result) (int64, error) {
	trial := s.Clone()
	if err := Debit(p, &trial, w.Clone(), u, Part, r); err != nil {
		return 0, err
	}
	return r.Paid, nil
}

// Refund gives payments back, in the order given, to buckets that still live at t.
// What would go to one that is gone, and money that would, is returned: the caller
// gives it elsewhere or not, but never to an expired bucket.
func (w *Wallet) Refund(t int64, payments []Payment) (back []Payment, err error) {
	for _, p := range payments {
		if b := w.Bucket(p.Bucket); p.Amount < 0 || b != nil && p.Amount > MaxValue-b.Value {
			return nil, fmt.Errorf("refund %d to bucket %s: %w", p.Amount, p.Bucket, ErrAmount)
		}
	}
	for _, p := range payments {
		b := w.Bucket(p.Bucket)
		if b == nil || !b.Live(t) {
			back = append(back, p)
			continue
		}
		if err := b.Credit(p.Amount); err != nil {
			return back, err
		}
		if b.Limit != nil {
			b.Limit.Left += p.Amount
		}
	}
	return back, nil
}

// Transfer moves an amount between two living buckets of one unit.
func (w *Wallet) Transfer(t int64, from, to string, amount int64) error {
	a, b := w.Bucket(from), w.Bucket(to)
	switch {
	case a == nil || b == nil || a == b || a.Unit != b.Unit || !a.Live(t) || !b.Live(t):
		return fmt.Errorf("transfer from %s to %s: %w: name two buckets of one unit that have not expired", from, to, ErrBucket)
	case amount < 0 || amount > a.Value-a.Held || amount > MaxValue-b.Value:
		return fmt.Errorf("transfer %d from %s: %w: at most %d is there", amount, from, ErrAmount, min(a.Value-a.Held, MaxValue-b.Value))
	}
	a.Value -= amount
	b.Value += amount
	a.check()
	b.check()
	return nil
}
