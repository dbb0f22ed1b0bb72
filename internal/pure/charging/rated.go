package charging

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Other is where a session stands by the prices of another component, at which buckets have
// paid. Its Quantity is what it has priced: tiers and steps go by the usage's own count.
type Other struct {
	Component int
	State     rating.Tally
	Seller    *rating.Plan // see Terms
}

// prices is the Other, with no usage yet, at whose prices a bucket pays.
func (t *Terms) prices() Other { return Other{Component: t.RatedBy - 1, Seller: t.Seller} }

// pays reports whether a bucket pays at the prices of an Other.
func (t *Terms) pays(x Other) bool { return x.Component == t.RatedBy-1 && x.Seller == t.Seller }

// Aside is usage that a bucket paid at the prices of another component.
type Aside struct {
	Component, Zone int
	Use             rating.Use
	Slices          []rating.Priced
	Seller          *rating.Plan // see Terms
}

// by returns the plan and the context in which the other component prices the usage of ctx.
func (x Other) by(p *rating.Plan, ctx rating.Context) (*rating.Plan, rating.Context) {
	prices := cmp.Or(x.Seller, p)
	zone := prices.ZoneNamed(x.Component, p.Called(ctx.Component, ctx.Zone))
	return prices, rating.Context{Component: x.Component, Zone: zone, Start: ctx.Start}
}

// At prices usage by the other component, from where the usage's own count stands. Ahead is to
// where it is paid, in whole steps. Its flat parts are its own, each due once; with longTurns (see Wallet)
// those are left out that lie behind what the usage's own component has looked at.
func (x *Other) At(p *rating.Plan, own rating.Tally, ctx rating.Context, u rating.Use, budget money.Amount, longTurns bool) (a Aside, next Other, ahead int64, err error) {
	p, ctx = x.by(p, ctx)
	t := x.State
	t.Quantity, t.Free, t.Lost, t.Covered, t.Base = own.Quantity, own.Free, own.Lost, own.Covered, own.Base
	if t.Events, t.Started = max(own.Events, 1), true; longTurns {
		t.FlatTo = max(t.FlatTo, own.FlatTo)
	}
	a = Aside{Component: x.Component, Zone: ctx.Zone, Seller: x.Seller}
	a.Slices, next.State, a.Use.Quantity, err = p.Fit(nil, ctx, t, u, budget)
	a.Use.From, a.Use.To = u.At(0), u.At(a.Use.Quantity)
	ahead = next.State.Covered - t.Covered
	next.Component, next.Seller = x.Component, x.Seller
	next.State = standing(next.State, x.State.Quantity+a.Use.Quantity)
	return a, next, ahead, err
}

// standing leaves out of a tally by other prices what is the usage's own count.
func standing(t rating.Tally, priced int64) rating.Tally {
	t.Quantity, t.Free, t.Lost, t.Covered, t.Base, t.Rule = priced, 0, 0, 0, 0, 0
	return t
}

// Follow is the tally by which another version goes on with a component at whose prices
// buckets have paid: see rating.Plan.Continue.
func Follow(p *rating.Plan, component int, old *rating.Plan, t rating.Tally) rating.Tally {
	next := p.Continue(component, old, t)
	return standing(next, next.Quantity)
}

// rated lets a bucket pay whose prices are another component's: it gives the
// units, or the money when it is one of money, at those prices; a price that an
// allowance does not give is paid by the wallet's money. The fee stays that of the
// usage's own component.
func (d *debit) rated(b *Bucket, seconds int64) error {
	want := d.covering(seconds)
	if !d.s.State.Started {
		if a, _, _, err := d.aside(b, want, d.firstFee()); err != nil || a.Use.Quantity == 0 {
			return err // it has too little for a step: the fee waits for who pays
		}
	}
	if !d.ownFee() {
		return nil
	}
	if d.s.State.Ahead() > 0 { // of a step that others have paid for
		return d.ahead()
	}
	a, next, ahead, err := d.aside(b, want, fee{})
	if err == nil && d.turn < math.MaxInt64 && a.Use.Quantity > 1 && a.Slices[0].Kind == rating.KindFlat { // which may be what another fell short of
		a, next, ahead, err = d.aside(b, 1, fee{})
	}
	n := a.Use.Quantity
	if err != nil || n == 0 {
		return err
	}
	x, at := d.other(b), d.now()
	cost := int64(next.State.Charged - x.State.Charged)
	*x, d.s.State = next, d.plan.Skip(d.s.State, n, ahead, true)
	d.r.Asides = append(d.r.Asides, a)
	d.r.Cost += money.Amount(cost)
	if b.Seller == nil {
		cost = int64(d.lessen(money.Amount(cost)))
	}
	d.cover(b, n, ahead)
	if b.Unit == tariff.Money {
		d.pay(b, cost)
	} else {
		_, take := d.draw(b, ahead, 1)
		if d.w.Before.LongTurns {
			at = d.now()
		}
		d.spread(cost, at)
		d.pay(b, take)
	}
	d.left -= n
	return nil
}

// other is where the session stands by the prices at which a bucket pays.
func (d *debit) other(b *Bucket) *Other {
	k := slices.IndexFunc(d.s.Others, b.pays)
	if k < 0 {
		k = len(d.s.Others)
		d.s.Others = append(d.s.Others, b.prices())
	}
	return &d.s.Others[k]
}

// aside is what a bucket can pay of so many counts at the other component's prices, once a fee
// is paid.
func (d *debit) aside(b *Bucket, want int64, f fee) (a Aside, next Other, ahead int64, err error) {
	if promotions := d.w.Promotions; b.Seller != nil { // they are not for another version's prices
		d.w.Promotions = nil
		defer func() { d.w.Promotions = promotions }()
	}
	x, budget := b.prices(), b.Available()
	if k := slices.IndexFunc(d.s.Others, b.pays); k >= 0 {
		x = d.s.Others[k]
	}
	if b.Unit != tariff.Money {
		budget, want = d.moneyLeft(), min(want, d.most(b))
	}
	if f.by != nil && (f.by == b || b.Unit != tariff.Money && f.by.RatedBy == 0) {
		budget -= f.net
	}
	has := money.Amount(budget)
	at := func(n int64) (Aside, Other, int64, error) {
		return x.At(d.plan, d.s.State, d.s.Context, d.part(n), d.gross(has), d.w.Before.LongTurns)
	}
	a, next, ahead, err = at(want)
	if n := a.Use.Quantity; err == nil && n > 0 && !d.w.Before.LongTurns {
		spent := func(y Other) bool { return d.net(y.State.Charged-x.State.Charged) == has }
		if b.Unit == tariff.Money && has > 0 && spent(next) { // an empty bucket has no turn, also at price 0
			n = 1 + int64(sort.Search(int(n-1), func(k int) bool {
				_, y, _, _ := at(int64(k) + 1)
				return spent(y)
			}))
		}
		if n < want { // without what is due with the count behind them
			a, next, ahead, err = at(n)
		}
	}
	if err == nil && b.Unit != tariff.Money && ahead > d.most(b) { // the last step is more than the bucket has
		a, next, ahead, err = at(ahead - a.Slices[len(a.Slices)-1].Step)
	}
	return a, next, ahead, err
}

// most is how many counts of usage a bucket has.
func (d *debit) most(b *Bucket) int64 {
	if b.Factor == (tariff.Ratio{}) || b.Factor.Num == b.Factor.Den {
		return b.Available()
	}
	w := d.tally(b.ID)
	n, err := money.MulDiv(b.Available()+w.Taken+1, b.Factor.Den, b.Factor.Num, money.Ceil)
	if err != nil {
		return math.MaxInt64 / 2
	}
	return max(n-1-w.Counts, 0)
}

// moneyLeft is what the wallet's money can pay now.
func (d *debit) moneyLeft() int64 {
	t, sum := d.now(), int64(0)
	for _, b := range d.w.Buckets {
		if b.Unit != tariff.Money || b.RatedBy > 0 {
			continue
		}
		if _, ok := d.usable(b, t); ok {
			sum += b.Available()
			if b.Blocking {
				break
			}
		}
	}
	return min(sum, MaxValue)
}

// spread takes an amount out of the money that may pay at t, in order.
func (d *debit) spread(amount, t int64) {
	for _, b := range d.w.Buckets {
		if amount == 0 {
			return
		}
		if b.Unit != tariff.Money || b.RatedBy > 0 {
			continue
		}
		if _, ok := d.usable(b, t); ok {
			n := min(amount, b.Available())
			d.pay(b, n)
			amount -= n
		}
	}
}

// fee is that of the usage's own component, before another prices it.
type fee struct {
	slices []rating.Priced
	state  rating.Tally
	net    int64   // less what promotions pay
	by     *Bucket // the first money that has all of it; nil where none has, or nothing is due
	barred bool    // a bucket that blocks lacks it
}

func (d *debit) firstFee() (f fee) {
	f.slices, f.state = d.plan.Fee(d.r.Slices, d.s.Context, d.s.State, d.part(d.left))
	f.net = int64(d.net(f.state.Charged - d.s.State.Charged))
	t := d.now()
	for _, b := range d.w.Buckets {
		if f.net == 0 {
			break
		}
		if b.Unit != tariff.Money {
			continue
		}
		if _, ok := d.usable(b, t); !ok {
			continue
		}
		if b.Available() >= f.net {
			f.by = b
			break
		}
		if b.Blocking {
			f.barred = true
			break
		}
	}
	return f
}

// ownFee settles the fee, which is owed where no money has all of it. False when a bucket that
// blocks lacks it.
func (d *debit) ownFee() bool {
	if d.s.State.Started {
		return true
	}
	f := d.firstFee()
	if f.barred {
		return false
	}
	if f.by != nil {
		d.pay(f.by, f.net)
	} else {
		d.r.Overrun += money.Amount(f.net)
	}
	rise := f.state.Charged - d.s.State.Charged
	d.r.Slices, d.s.State = f.slices, f.state
	d.s.State.Started = d.s.State.Started || !d.w.Before.LongTurns // what begins at a time without a rate has no fee
	d.r.Cost += rise
	d.lessen(rise)
	return true
}
