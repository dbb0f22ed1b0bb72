package charging

import (
	"math"
	"slices"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Session is the charging state of one session, call or event.
type Session struct {
	Context rating.Context
	State   rating.Tally
	Draws   []Draw  // what allowances with a factor have paid, so that it is rounded once
	Ledger          // who bears State.Charged, where the price may fall
	Others  []Other // by whose prices buckets have paid
}

// Draw is what a bucket has paid of a session: counts of usage, and what was taken
// for them.
type Draw struct {
	Bucket string
	Counts int64
	Taken  int64
}

// Clone copies the state: what is tried on the copy leaves the original as it is.
func (s *Session) Clone() Session {
	c := *s
	c.Draws, c.Ledger, c.Others = slices.Clone(s.Draws), s.Ledger.Clone(), slices.Clone(s.Others)
	return c
}

// Payment is what a debit took from a bucket, in the bucket's unit; negative is what
// it gave back to it: bucket "" is one that is made for money which has no other.
// Peak is the most that was taken at any time on the way.
type Payment struct {
	Bucket string
	Unit   tariff.Unit
	Amount int64
	Peak   int64
}

// Result is what a debit did.
type Result struct {
	Slices   []rating.Priced
	Asides   []Aside // what buckets paid at other components' prices; Slices says that they have covered it
	Payments []Payment
	Cost     money.Amount // price of what money pays for, overrun and promotions' part included
	Off      []Off        // of Cost: what promotions have paid
	Paid     int64        // quantity that buckets paid for, or that is free
	Unpaid   int64        // quantity that they could not
	Ended    bool         // of what was asked for: more would pass a maximum cost after which the session ends
	Overrun  money.Amount // of Cost: what no bucket could pay, a fee that none could included; negative is less than before
	Lapsed   []Payment    // would be given back to an allowance whose time is over: nobody gets it
}

// Reset empties a result and keeps its memory.
func (r *Result) Reset() {
	*r = Result{Slices: r.Slices[:0], Payments: r.Payments[:0], Lapsed: r.Lapsed[:0], Off: r.Off[:0]}
}

// Mode says what becomes of usage that the wallet cannot pay.
type Mode uint8

// Modes. Owe prices it in full and reports it as overrun: usage that has happened.
// Part leaves it unused: usage that is asked for. Whole takes all or nothing.
const (
	Owe Mode = iota
	Part
	Whole
)

// Debit charges usage to the wallet: it walks the buckets in order, lets each that
// may pay take whole steps, and goes on with the next where one ends. Each step of
// the price, and a fee, is paid by one bucket. Results go into r, which is reset.
// In mode Whole it returns ErrInsufficient, and nothing has changed, when the
// wallet does not suffice, and ErrMaximum when it would cost more than it may.
func Debit(p *rating.Plan, s *Session, w *Wallet, u rating.Use, mode Mode, r *Result) error {
	if mode == Whole {
		return whole(p, s, w, u, r)
	}
	r.Reset()
	d := debit{plan: p, s: s, w: w, use: u, r: r, mode: mode, falls: p.Falls(s.Context.Component)}
	d.keeps = d.falls || p.Weighted(s.Context.Component)
	if err := d.run(); err != nil {
		return err
	}
	if !d.keeps && !w.Before.LongTurns {
		r.Slices = gather(r.Slices)
		s.Draws = slices.DeleteFunc(s.Draws, onlyAsked)
	}
	return nil
}

func whole(p *rating.Plan, s *Session, w *Wallet, u rating.Use, r *Result) error {
	trial, probe := s.Clone(), w.Clone()
	var err error
	falls := p.Falls(s.Context.Component)
	if falls {
		err = once(p, &trial, probe, u, r)
	}
	if err == nil && (!falls || r.Unpaid > 0) { // what is free needs no money for a flat part that is due
		trial, probe = s.Clone(), w.Clone()
		err = Debit(p, &trial, probe, u, Part, r)
	}
	if err != nil {
		return err
	}
	if r.Unpaid > 0 || r.Overrun > 0 {
		err = ErrInsufficient
		if r.Ended {
			err = ErrMaximum
		}
		r.Reset()
		r.Unpaid = u.Quantity
		return err
	}
	*s = trial
	made := probe.Bucket("")
	if made != nil && w.Bucket("") != nil {
		made = nil
	}
	i := 0
	for _, b := range probe.Buckets {
		if b == made {
			continue
		}
		left := w.Buckets[i].Limit
		*w.Buckets[i] = *b
		if left != nil {
			left.Left = b.Limit.Left
			w.Buckets[i].Limit = left
		}
		i++
	}
	if made != nil {
		w.Add(made)
	}
	w.Promotions = probe.Promotions
	return nil
}

// debit is one walk.
type debit struct {
	plan *rating.Plan
	s    *Session
	w    *Wallet
	use  rating.Use
	r    *Result
	mode Mode

	left   int64 // of the usage
	turn   int64 // of that, what the next payer may take: see turn.go
	covers int64 // and where that is an allowance
	unpaid int64 // of what is done: it has a price that nothing paid
	falls  bool  // the price may fall: see fall.go
	keeps  bool  // who bears what is kept with the session, as what was charged may be given back
	waits  bool  // a flat part is due that nobody can pay: see ahead.go
}

func (d *debit) run() error {
	if d.use.Quantity < 0 {
		return d.lower()
	}
	d.left = d.use.Quantity
	start, bears, draws := d.s.State, Ledger{}, d.s.Draws
	if d.mode != Owe {
		bears, draws = d.s.Ledger.Clone(), slices.Clone(draws)
	}
	if d.use.New { // before anything is used of the step that the last event began
		d.s.State = d.plan.Begin(d.s.Context, d.s.State)
		d.s.Anew(d.plan)
		d.use.New = false
	}
	if err := d.ahead(); err != nil {
		d.s.State = start
		return err
	}
	if err := d.walk(); err != nil {
		return err
	}
	if d.left == d.use.Quantity && d.left > 0 && d.mode != Owe && d.r.Cost > 0 {
		d.undoFee(start)
		d.s.Ledger, d.s.Draws = bears, draws
	} else if d.left == d.use.Quantity && (d.left > 0 || d.waits) && d.mode != Owe {
		d.s.State, d.s.Draws = start, draws // the event did not take place
	}
	if d.left > 0 && d.mode != Owe {
		_, _, more, err := d.plan.Fit(d.r.Slices, d.s.Context, d.s.State, d.part(d.left), rating.Unlimited)
		d.r.Ended = err == nil && more == 0
	}
	d.r.Unpaid = d.left + d.unpaid
	d.r.Paid = d.use.Quantity - d.r.Unpaid
	if d.left > 0 && d.mode == Owe {
		return d.overrun(d.left)
	}
	return nil
}

// walk lets the buckets pay for as much as they can, then uses what costs nothing.
func (d *debit) walk() error {
	for d.left > 0 {
		if ok, err := d.fall(); err != nil || !ok || d.left == 0 {
			return err
		}
		progress, blocked, err := d.round()
		if blocked && d.mode != Owe && !d.plan.Priced(d.s.Context.Component) {
			return err // what costs nothing is the bucket's alone
		}
		if err == nil && (!progress || blocked) {
			progress, err = d.beyond()
		}
		if err == nil && progress && d.left > 0 && d.s.State.Ahead() > 0 && !d.w.Before.LongTurns {
			err = d.ahead() // a turn has ended within a step
		}
		if err != nil || !progress {
			return err
		}
	}
	return nil
}

// price rates n counts whose price has no payer.
func (d *debit) price(n int64) error {
	before := d.s.State.Charged
	var err error
	d.r.Slices, d.s.State, err = d.plan.Rate(d.r.Slices, d.s.Context, d.s.State, d.part(n))
	if err != nil {
		return err
	}
	d.left -= n
	d.r.Cost += d.s.State.Charged - before
	return nil
}

// part is the next n of the counts left.
func (d *debit) part(n int64) rating.Use { return d.use.Part(d.use.Quantity-d.left, n) }

// now is the time of the next count of usage.
func (d *debit) now() int64 {
	if d.plan.Unit(d.s.Context.Component) == tariff.Seconds {
		return d.s.Context.Start + d.s.State.Quantity - d.s.State.Base
	}
	return d.use.At(d.use.Quantity - d.left)
}

// round lets the first bucket that can pay, pay. It tells whether one did, and
// whether one that blocks stands in the way. Only a pack pays behind that.
func (d *debit) round() (progress, blocked bool, err error) {
	t, horizon, short := d.now(), int64(math.MaxInt64), false
	d.turn, d.covers = math.MaxInt64, math.MaxInt64
	for _, b := range d.w.Buckets {
		if d.left == 0 {
			break
		}
		if blocked && !b.Bought {
			continue
		}
		until, ok := d.usable(b, t)
		if !ok {
			horizon = min(horizon, until) // from then on it may pay before those behind it
			continue
		}
		until = min(until, horizon)
		left, cost, whole := d.left, d.r.Cost, false
		switch {
		case b.RatedBy > 0 && d.w.Before.LongTurns:
			err = d.rated(b, until-t)
		case b.RatedBy > 0: // buckets behind it may pay its price
			err = d.rated(b, d.lasting())
		case b.Unit == tariff.Money:
			whole, err = d.money(b, until-t, short)
			short = true
		default:
			d.units(b, until-t)
		}
		if err != nil {
			return false, false, err
		}
		paid := d.left < left
		if paid || d.r.Cost > cost { // what stands before may pay for what comes now
			return true, d.w.Before.LongTurns && b.Blocking && d.left > 0 && !whole && (until == math.MaxInt64 || !paid), nil
		}
		d.fellShort(b)
		blocked = blocked || b.Blocking
	}
	return false, blocked, nil
}

// usable tells whether the bucket may pay at t, and until when that is sure. An
// empty bucket may only if it blocks.
func (d *debit) usable(b *Bucket, t int64) (int64, bool) {
	until := int64(math.MaxInt64)
	if !d.allowed(b) || b.Available() == 0 && !b.Blocking {
		return until, false
	}
	if b.From > t {
		return b.From, false
	}
	if !b.Live(t) {
		return until, false
	}
	if b.Expires != 0 {
		until = b.Expires
	}
	if b.Windows == 0 {
		return until, true
	}
	in := false
	for i := 0; b.Windows>>i != 0; i++ {
		if b.Windows&(1<<i) == 0 {
			continue
		}
		yes, sure := d.plan.InWindow(i, t)
		in = in || yes
		until = min(until, sure)
	}
	return until, in
}

func (d *debit) allowed(b *Bucket) bool {
	if b.Components != 0 && b.Components&(1<<d.s.Context.Component) == 0 {
		return false
	}
	return b.Zones == nil || slices.Contains(b.Zones, d.plan.Called(d.s.Context.Component, d.s.Context.Zone))
}

// within bounds counts of usage by the seconds for which a bucket may pay: volume lies evenly
// over its time.
func (d *debit) within(n, seconds int64) int64 {
	if n = min(n, d.turn); d.plan.Unit(d.s.Context.Component) == tariff.Seconds {
		return min(n, seconds)
	}
	span := d.use.To - d.use.From
	if seconds >= span { // as nearly always
		return n
	}
	until, err := money.MulDiv(d.use.Quantity, d.now()+seconds-d.use.From, span, money.Ceil)
	if err != nil { // as many as there are
		return n
	}
	return min(n, until-(d.use.Quantity-d.left))
}

// units lets an allowance without prices pay.
func (d *debit) units(b *Bucket, seconds int64) {
	step := max(b.Step, 1)
	within := d.covering(seconds)
	want := within / step
	if within%step > 0 && want < math.MaxInt64/step { // a last step that int64 does not hold is left to others
		want++
	}
	n, take := d.draw(b, want, step)
	if n == 0 {
		return
	}
	used := min(n*step, d.left)
	d.s.State = d.plan.Skip(d.s.State, used, n*step, false)
	d.cover(b, used, n*step)
	d.left -= used
	d.pay(b, take)
}

// cover adds the slice of usage that an allowance pays.
func (d *debit) cover(b *Bucket, used, charged int64) {
	d.r.Slices = append(d.r.Slices, rating.Priced{Rule: b.Name, Kind: rating.KindCovered, Quantity: used, Charged: charged, Step: max(b.Step, 1)})
}

// draw takes up to want steps out of a bucket's counts and gives how many fit, and
// what is taken for them: the factor's cumulative product, rounded down once.
func (d *debit) draw(b *Bucket, want, step int64) (n, take int64) {
	if b.Factor == (tariff.Ratio{}) || b.Factor.Num == b.Factor.Den {
		n = min(want, b.Available()/step)
		return n, n * step
	}
	w := d.tally(b.ID)
	cost := func(n int64) int64 {
		counts := w.Counts + n*step
		if counts < 0 { // beyond int64
			return math.MaxInt64
		}
		sum, err := money.MulDiv(counts, b.Factor.Num, b.Factor.Den, money.Floor)
		if err != nil {
			return math.MaxInt64
		}
		return sum - w.Taken
	}
	lo, hi := int64(0), want // cost only rises
	if cost(hi) <= b.Available() {
		lo = hi
	}
	for lo < hi {
		mid := lo + (hi-lo+1)/2
		if cost(mid) <= b.Available() {
			lo = mid
		} else {
			hi = mid - 1
		}
	}
	if lo == 0 {
		return 0, 0
	}
	take = cost(lo)
	w.Counts += lo * step
	w.Taken += take
	return lo, take
}

func (d *debit) tally(bucket string) *Draw {
	for i := range d.s.Draws {
		if d.s.Draws[i].Bucket == bucket {
			return &d.s.Draws[i]
		}
	}
	d.s.Draws = append(d.s.Draws, Draw{Bucket: bucket})
	return &d.s.Draws[len(d.s.Draws)-1]
}

func (d *debit) pay(b *Bucket, amount int64) {
	if amount == 0 {
		return
	}
	b.take(amount)
	if d.keeps && b.Unit == tariff.Money {
		d.s.paid(b, money.Amount(amount))
	}
	d.note(b, amount)
}

// note adds to what a bucket has paid in this debit.
func (d *debit) note(b *Bucket, amount int64) {
	i := slices.IndexFunc(d.r.Payments, func(p Payment) bool { return p.Bucket == b.ID })
	if i < 0 {
		i = len(d.r.Payments)
		d.r.Payments = append(d.r.Payments, Payment{Bucket: b.ID, Unit: b.Unit})
	}
	p := &d.r.Payments[i]
	p.Amount += amount
	p.Peak = max(p.Peak, p.Amount)
}

// free uses what costs nothing, or what promotions pay in full, and needs no bucket.
func (d *debit) free(most int64) error {
	slices, state, n, err := d.plan.Fit(d.r.Slices, d.s.Context, d.s.State, d.part(most), d.gross(0))
	if err == nil && 0 < n && n < most && !d.keeps && !d.w.Before.LongTurns {
		return d.free(n) // without what is due with the count behind them
	}
	if err != nil || n == 0 {
		return err
	}
	rise := state.Charged - d.s.State.Charged
	d.r.Slices, d.s.State = slices, state
	d.left -= n
	d.r.Cost += rise
	d.lessen(rise)
	return nil
}

// overrun prices n counts in full; nobody pays them.
func (d *debit) overrun(n int64) error {
	before := d.r.Cost
	if err := d.price(n); err != nil {
		return err
	}
	rest := d.lessen(d.r.Cost - before)
	d.r.Overrun += rest
	if d.keeps {
		d.s.Owed += rest
	}
	return nil
}

// undoFee gives back a fee when no usage could follow it.
func (d *debit) undoFee(before rating.Tally) {
	for _, p := range d.r.Payments {
		b := d.w.Bucket(p.Bucket)
		if b == nil {
			continue // of a promotion
		}
		b.Value += p.Amount
		if b.Limit != nil {
			b.Limit.Left += p.Amount
		}
	}
	d.s.State = before
	d.r.Reset()
}
