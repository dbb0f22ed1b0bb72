package charging

import (
	"math"
	"slices"

	"meridian/internal/pure/invariant"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Ledger is who bears what a session, or a period, was charged by a component whose price may
// fall (rating.Plan.Falls): Owed and the payers' amounts sum to Tally.Charged, less what
// promotions have taken. When the price falls, promotions get back their part of that, what
// nothing has paid shrinks, and then the payers get back what they paid, the last one first.
type Ledger struct {
	Owed   money.Amount // overrun
	Payers []Payer      // in the order of paying
}

// Payer is a bucket that has paid.
type Payer struct {
	Bucket string
	Amount money.Amount
	Given  bool  // an allowance of money, a bonus: it never becomes the subscriber's money
	Since  int64 // of an allowance: when it was given; 0 of other money
	Loan   bool  // what may be borrowed on the bucket
}

// Empty tells whether nobody bears anything.
func (l *Ledger) Empty() bool { return l.Owed == 0 && len(l.Payers) == 0 }

// Clone copies the ledger.
func (l *Ledger) Clone() Ledger { return Ledger{l.Owed, slices.Clone(l.Payers)} }

// mostPayers is how many payments in turns a ledger keeps apart; beyond it those of
// one bucket are put together where the first stands, and a bucket that has not paid
// yet stands with the last one of its kind: with other money of the subscriber's, or with
// another bonus.
const mostPayers = 64

// paid notes a payment.
func (l *Ledger) paid(b *Bucket, n money.Amount) {
	p := Payer{Bucket: b.ID, Amount: n, Given: b.Name != tariff.MoneyBalance, Since: b.Since, Loan: b.Loan}
	same := func(x Payer) bool {
		x.Amount = p.Amount
		return x == p
	}
	at := len(l.Payers) - 1
	if at >= mostPayers {
		l.over(&p)
		at = slices.IndexFunc(l.Payers, same)
	}
	if at >= 0 && same(l.Payers[at]) {
		l.Payers[at].Amount += n
		return
	}
	if len(l.Payers) > mostPayers {
		for i := len(l.Payers) - 1; i >= 0; i-- {
			if x := &l.Payers[i]; x.Given == p.Given && x.Loan == p.Loan {
				x.Amount += n
				return
			}
		}
	}
	l.Payers = append(l.Payers, p)
}

// over puts together what the bucket that pays had paid before it was given anew: none of
// it comes back, see restore.
func (l *Ledger) over(p *Payer) {
	first := -1
	for i := 0; i < len(l.Payers); i++ {
		switch x := l.Payers[i]; {
		case x.Bucket != p.Bucket || x.Since == p.Since || x.Loan != p.Loan:
		case first < 0:
			first = i
		default:
			l.Payers[first].Amount += x.Amount
			l.Payers = slices.Delete(l.Payers, i, i+1)
			i--
		}
	}
}

// rising is how much of the usage left is priced without a fall on the way: what
// remains of the tier, or the count that begins the next. That one, and the first of
// all, may cost a flat part or a minimum: who cannot pay it may pay what follows.
func (d *debit) rising() int64 {
	if !d.falls {
		return d.left
	}
	free, n := d.plan.TierLeft(d.s.Context, d.s.State)
	if n == 0 || !d.s.State.HasUsage {
		n = 1
	}
	return min(d.left, free+min(n, math.MaxInt64-free))
}

// fall goes into the tiers by which all usage becomes cheaper. What was charged too much for
// that before is given back, then the tier's first count is paid as any other: who has paid
// before may not pay any more. False when nobody can pay it.
func (d *debit) fall() (ok bool, err error) {
	for d.falls && d.left > 0 {
		if free, priced := d.plan.TierLeft(d.s.Context, d.s.State); free > 0 || priced > 0 {
			return true, nil
		}
		before := d.s.State.Charged
		back := before - d.plan.Repriced(d.s.Context, d.s.State, 1)
		if back <= 0 {
			return true, nil
		}
		if d.mode != Owe {
			probe, s := *d, d.s.Clone()
			probe.w, probe.s, probe.r, probe.mode = d.w.Clone(), &s, &Result{}, Owe
			if err := probe.fallBy(back); err != nil || probe.unpaid > d.unpaid {
				return false, err
			}
		}
		if err := d.fallBy(back); err != nil {
			return false, err
		}
	}
	return true, nil
}

// fallBy uses the first count of a tier that makes those before it cheaper by an amount.
func (d *debit) fallBy(back money.Amount) error {
	before := d.s.State.Charged
	list, state, err := d.plan.Rate(d.r.Slices, d.s.Context, d.s.State, d.part(1))
	if err != nil {
		return err
	}
	d.giveBack(d.fell(back))
	d.r.Slices, d.s.State = list, state
	d.left--
	d.r.Cost += state.Charged - before
	rise := d.lessen(state.Charged - (before - back))
	if payer := d.payer(rise); payer != nil {
		d.pay(payer, int64(rise))
	} else if rise > 0 {
		d.r.Overrun += rise
		d.s.Owed += rise
		d.unpaid++
	}
	return nil
}

// giveBack returns an amount that the price has fallen by to those who bore it.
func (d *debit) giveBack(n money.Amount) {
	l := &d.s.Ledger
	owed := min(n, l.Owed)
	l.Owed -= owed
	d.r.Overrun -= owed
	n -= owed
	for n > 0 {
		last := len(l.Payers) - 1
		if last < 0 {
			n -= d.ended(n)
			invariant.Check(n == 0, "%d more is given back than was paid", n)
			return
		}
		p := &l.Payers[last]
		part := min(n, p.Amount)
		p.Amount -= part
		n -= part
		d.restore(p, part)
		if p.Amount == 0 {
			l.Payers = l.Payers[:last]
		}
	}
}

// ended takes back from promotions, the last one first, what a price has fallen by beyond all
// that others have paid: they held once, and pay no more.
func (d *debit) ended(n money.Amount) (back money.Amount) {
	for i := len(d.s.Draws) - 1; i >= 0 && back < n; i-- {
		if t := &d.s.Draws[i]; ofPromotion(*t) {
			back += d.undo(t, n-back, "", 0)
		}
	}
	return back
}

// restore gives a payer money back: to its bucket while that is the one that paid
// and lives; of an allowance that is over nobody gets it; of other money the
// account's money without end gets it, and where there is none, a bucket of it without
// a name, which the caller makes or lets go on.
func (d *debit) restore(p *Payer, n money.Amount) {
	t := max(d.now(), d.w.now)
	for _, loan := range [...]bool{p.Loan, false} { // what was borrowed and may not be any more was repaid since, or is the first to be
		for _, b := range d.w.Buckets {
			if b.ID == p.Bucket && b.Loan == loan && (b.Since == p.Since || p.Loan) && b.Live(t) {
				d.refill(b, int64(n))
				return
			}
		}
	}
	if p.Given {
		d.r.Lapsed = append(d.r.Lapsed, Payment{Bucket: p.Bucket, Unit: tariff.Money, Amount: int64(n)})
		return
	}
	for _, b := range d.w.Buckets {
		if b.Unit == tariff.Money && b.Name == tariff.MoneyBalance && b.Expires == 0 && !b.Loan && b.Live(t) {
			d.refill(b, int64(n))
			return
		}
	}
	b := d.w.Bucket("")
	if b == nil {
		b = &Bucket{Name: tariff.MoneyBalance, Unit: tariff.Money}
		d.w.Add(b)
	}
	d.refill(b, int64(n))
}

func (d *debit) refill(b *Bucket, n int64) {
	b.Value += min(n, MaxValue-b.Value)
	if b.Limit != nil {
		b.Limit.Left += n
	}
	b.check()
	d.note(b, -n)
}

// Ends tells whether the ledger bears what the tally charged: what must hold after
// every debit of a component whose price may fall.
func (l *Ledger) Ends(charged money.Amount) bool {
	sum := l.Owed
	for i := range l.Payers {
		if l.Payers[i].Amount <= 0 || sum > math.MaxInt64-l.Payers[i].Amount {
			return false
		}
		sum += l.Payers[i].Amount
	}
	return sum == charged && l.Owed >= 0
}
