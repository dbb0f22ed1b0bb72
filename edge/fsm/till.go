package fsm

import (
	"math"
	"slices"

	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// till is the memory in which a payment is worked out, kept from one to the next:
// a report of a plain session allocates nothing.
type till struct {
	wallet  charging.Wallet
	buckets []charging.Bucket
	limits  []charging.Limit
	session charging.Session
	result  charging.Result
	sized   version    // see State.sized
	paid    []paidPart // see notePaid
	free    int64      // units of its period that the last sale had free
	preview bool       // of PreviewReserve, which must ask the centre for nothing
}

// fill puts together what may pay for the usage of a subscription, in charging
// order: of each bucket what is available and what is in hold, which this session
// has, and what another component has given back in the same report; then, while the
// region is isolated, the offline allowance.
func (s *State) fill(sub *Subscription, o *version, hold []verify.Part, given []back) *charging.Wallet {
	t := &s.till
	all := s.bucketsOf(sub.Account)
	t.wallet.Buckets, t.buckets, t.limits = t.wallet.Buckets[:0], t.buckets[:0], t.limits[:0]
	t.wallet.Promotions, t.wallet.Before = nil, command.Before(s.Level)
	t.wallet.At(s.seconds())
	own := s.own[sub.ID]
	t.buckets = slices.Grow(t.buckets, 2*(len(all)+len(own))+1) // pointers into it are kept
	t.limits = slices.Grow(t.limits, len(all))
	for _, list := range [...][]*balance.Bucket{all, own} {
		for _, b := range list {
			free := of(given, b)
			x := t.next()
			if !s.purse(x, b, sub, o, free) {
				t.undo()
				continue
			}
			x.Value += free
			for _, h := range hold {
				if h.Bucket == b.ID {
					x.Value += h.Amount
				}
			}
			s.lends(x, b, o)
		}
	}
	if n := of(given, nil); n > 0 {
		*t.next() = charging.Bucket{Name: tariff.MoneyBalance, Unit: tariff.Money, Value: n}
		slices.SortFunc(t.wallet.Buckets, charging.Before)
	} else if len(own) > 0 {
		slices.SortFunc(t.wallet.Buckets, charging.Before)
	}
	if s.Mode != command.Isolated || s.moves(sub.Account) { // see borrow
		return &t.wallet
	}
	for _, b := range all {
		if loan := b.Allowance - b.Debt(); loan > 0 && b.Unit == journal.Unit(o.Currency) && b.Made == nil {
			*t.next() = charging.Bucket{ID: b.ID, Name: tariff.MoneyBalance, Unit: tariff.Money, Priority: math.MaxInt, Expires: b.Expires, Value: loan, Loan: true}
		}
	}
	return &t.wallet
}

// lends adds what an allowance that carries overage on lends of its next periods: it pays
// behind what others have, and a child of a pool has of both together what it may have. Which
// period makes up for it is not known, so what comes back of it is of any: see charging.Ledger.
func (s *State) lends(x *charging.Bucket, b *balance.Bucket, o *version) {
	if b.Made == nil || b.Allowance <= b.Debt() || s.moves(b.Account) {
		return
	}
	if a := o.Allowance(x.Name); a != nil && a.CarryOverage {
		y := s.till.next()
		*y = *x
		y.Value, y.Priority, y.Expires, y.Since, y.Loan = b.Allowance-b.Debt(), max(a.Priority, 0), 0, 0, true
	}
}

// next is room for another bucket, which the wallet has then.
func (t *till) next() *charging.Bucket {
	t.buckets = t.buckets[:len(t.buckets)+1]
	b := &t.buckets[len(t.buckets)-1]
	t.wallet.Buckets = append(t.wallet.Buckets, b)
	return b
}

// undo gives the newest room back.
func (t *till) undo() {
	t.buckets = t.buckets[:len(t.buckets)-1]
	t.wallet.Buckets = t.wallet.Buckets[:len(t.wallet.Buckets)-1]
}

// purse makes x how charging sees a bucket; false when it is not for this subscription
// or offering. A child that gave free back may use it again.
func (s *State) purse(x *charging.Bucket, b *balance.Bucket, sub *Subscription, o *version, free int64) bool {
	*x = charging.Bucket{ID: b.ID, Name: tariff.MoneyBalance, Unit: tariff.Money, Priority: b.Priority, Expires: b.Expires, Value: b.Available()}
	if b.Made == nil || b.Made.Allowance == "" {
		return b.Unit == journal.Unit(o.Currency)
	}
	if isClosedPool(b) {
		return false
	}
	for i := range o.Allowances {
		a := &o.Allowances[i]
		if a.Name != b.Made.Allowance && (a.Shared == nil || a.Shared.Pool != b.Made.Pool) || (a.Shared != nil) != (b.Made.Pool != "") || b.Unit != unitOf(o, a) {
			continue
		}
		x.Name, x.Unit, x.Terms, x.Given, x.Since = a.Name, a.Unit, o.terms[i], b.Made.Given, b.Made.From
		x.Bought = x.Bought && s.Level >= command.LevelIncluded
		if a.Shared != nil && a.Shared.PerChild > 0 {
			t := &s.till
			t.limits = append(t.limits, charging.Limit{Left: max(a.Shared.PerChild-b.Made.UsedBy(sub.ID)+free, 0)})
			x.Limit = &t.limits[len(t.limits)-1]
		}
		return true
	}
	if b.Available()+b.H+free == 0 {
		return false
	}
	seller, a := s.kept(sub, b)
	if a == nil {
		return false
	}
	x.Name, x.Unit, x.Given, x.Since = a.Name, a.Unit, b.Made.Given, b.Made.From
	x.Terms = charging.KeptTerms(seller.Offering, seller.plan, o.Offering, o.plan, a)
	return true
}

// sitting makes the charging state of a component of a session.
func (s *State) sitting(sess *Session, o *version, i int) (*charging.Session, error) {
	c := &s.till.session
	*c = charging.Session{Context: rating.Context{Component: o.meters[i], Start: sess.Key.Start}}
	if sess.rated != nil {
		p := &sess.rated.parts[i]
		c.Context.Start, c.Context.Zone, c.State, c.Draws = p.start, p.zone, p.tally, slices.Clone(p.draws)
		c.Ledger, c.Others = p.bears.Clone(), s.others(sess.rated, o)
		return c, nil
	}
	var err error
	c.State, err = o.plan.Resume(c.Context, sess.Rating)
	return c, err
}

// useBy rates what a report added by one component and lets the wallet pay. False
// when the numbers do not fit; then nothing has changed.
func (s *State) useBy(sess *Session, sub *Subscription, o *version, i int, from int64, d session.Delta) bool {
	u := rating.Use{Quantity: d.Seconds, From: from, To: max(sess.Meter.Event, from)}
	timed := o.plan.Unit(o.meters[i]) != tariff.Bytes
	if !timed {
		u.Quantity = int64(d.In + d.Out)
	}
	if s.payLinear(sess, sub, o, u) {
		return true
	}
	for used := sess.Meter.Seconds - d.Seconds; ; {
		rest, ok := s.usePart(sess, sub, o, i, u, used)
		if !ok || rest.Quantity == 0 {
			return ok
		}
		if timed {
			used += u.Quantity - rest.Quantity
		}
		u = rest
	}
}

// usePart does so for usage up to where other promotions may hold, when the session has used so
// many seconds, and gives the rest.
func (s *State) usePart(sess *Session, sub *Subscription, o *version, i int, u rating.Use, used int64) (rest rating.Use, ok bool) {
	from := u.From
	c, err := s.sitting(sess, o, i)
	if err != nil {
		return rest, false
	}
	if sess.rated != nil && o.byPeriod(i) {
		u.New = s.counting(c, sess, sub, o, i, used)
		c.Others = s.countedOthers(sub, o, o.meters[i], from)
	}
	if o.hours != nil && len(o.hours[o.meters[i]]) > 0 {
		whole := u
		if u, rest = c.Hours(o.plan, o.hours[o.meters[i]], u); rest.Quantity > 0 {
			if _, _, err := o.plan.Rate(nil, c.Context, c.State, whole); err != nil {
				return rest, false
			}
		}
		from = c.Begins(o.plan, u)
	}
	r := &s.till.result
	var given []back
	if sess.rated != nil {
		given = sess.rated.back
	}
	w := s.fill(sub, o, sess.Hold, given)
	if sess.rated == nil && len(w.Buckets) > 1 { // its records cannot name an allowance
		w.Buckets = slices.DeleteFunc(w.Buckets, func(b *charging.Bucket) bool { return b.Bought })
	}
	if u.New {
		c.Anew(o.plan)
	}
	if s.paying(w, sub, o, c, from, sess.Hold) {
		sess.Limit = 0 // what was held by other prices is held anew: see renewHold
	}
	if err := charging.Debit(o.plan, c, w, u, charging.Owe, r); err != nil {
		return rest, false
	}
	if sess.rated == nil {
		sess.Rating = c.State.State
		for j := range r.Slices { // all that is uncut is priced by one version: see switchVersion
			addSlice(&sess.Slices, r.Slices[j].Slice())
		}
	} else {
		s.aside(sess, sub, o, i, c, r, w, from)
		p := &sess.rated.parts[i]
		p.tally, p.draws, p.bears = c.State, c.Draws, c.Ledger
		p.note(u, r.Slices, w, o.byReport(o.meters[i]))
		s.gave(sub, o, p, w.Promotions, r.Off)
		if o.byPeriod(i) {
			s.keep(sess, sub, o, i)
			sub.countedOf(o, p.component).paidBy(r)
		}
	}
	s.settleUse(sess, o, o.meters[i], r)
	s.receipt.owed(sess, o, int64(r.Overrun))
	if r.Overrun > 0 {
		s.overrun(sess, o, o.meters[i], r.Unpaid, r.Overrun)
	}
	return rest, true
}

// settleUse moves what a debit of a component has taken from buckets, and given back.
func (s *State) settleUse(sess *Session, o *version, component int, r *charging.Result) {
	s.giveBack(sess, o, component, r)
	for _, x := range r.Payments {
		b := s.bucket(x.Bucket)
		s.receipt.paid(sess, b, x.Amount)
		if n := x.Amount - sess.rated.spend(b, x.Amount); n > 0 {
			s.pay(sess, b, n)
		}
	}
}

// hold makes what is held of the wallet what the quota ahead costs, or as much of
// it as can be paid, and returns for how many units that is. Who owes the step that he has
// begun has to pay for what comes behind it.
func (s *State) hold(sub *Subscription, o *version, c *charging.Session, owes bool, hold *[]verify.Part) int64 {
	now, r, quantity := s.seconds(), &s.till.result, o.quota
	if owes {
		quantity += c.State.Ahead()
	}
	trial := c.Clone()
	w := s.fill(sub, o, *hold, nil)
	s.paying(w, sub, o, &trial, now, *hold)
	if err := charging.Debit(o.plan, &trial, w, rating.Use{Quantity: quantity, From: now, To: now}, charging.Part, r); err != nil {
		return 0
	}
	for i := range *hold {
		h := &(*hold)[i]
		if extra := h.Amount - paidBy(r.Payments, h.Bucket); extra > 0 {
			b := s.bucket(h.Bucket)
			s.beforeBucket(b)
			b.Release(extra)
			h.Amount -= extra
			if feed.IsBudget(b.ID) { // which the end of the session does not come back to
				s.settle(b)
			}
		}
	}
	*hold = slices.DeleteFunc(*hold, func(h verify.Part) bool { return h.Amount == 0 })
	ahead := false
	for _, x := range r.Payments {
		b := s.bucket(x.Bucket) // "" has no peak
		if x.Peak == 0 {
			continue
		}
		more := x.Peak
		for _, h := range *hold {
			if h.Bucket == b.ID {
				more -= h.Amount
			}
		}
		s.beforeBucket(b)
		if lack := more - b.Available(); lack > 0 && b.Made == nil {
			s.borrow(b, lack)
		} else if lack > 0 { // what is carried on needs no hold
			ahead = true
		}
		addPart(hold, b.ID, b.Hold(more))
	}
	return heldUnits(c, r, owes, len(*hold) > 0 || ahead)
}

// heldUnits returns the units that a trial debit grants. held says that a balance stands behind them.
func heldUnits(c *charging.Session, r *charging.Result, owes, held bool) int64 {
	// What a minimum or a started block has paid for costs nothing more.
	paid := !owes && c.State.Prepaid() || r.Unpaid == 0 && c.State.Charged > 0
	if !paid && !held && r.Cost >= 0 && r.Gave() <= money.Amount(len(r.Off)) { // which may be for rounding
		return unpriced(r.Slices)
	}
	return r.Paid
}

// unpriced is how much of what was rated has no price: free, or by an allowance. A
// few units whose price rounds down to nothing are not meant.
func unpriced(slices []rating.Priced) (n int64) {
	for i := range slices {
		if x := &slices[i]; x.Price.Amount == 0 || x.Capped || x.Kind == rating.KindFree {
			n += slices[i].Quantity
		}
	}
	return n
}

func paidBy(payments []charging.Payment, bucket string) int64 {
	for _, x := range payments {
		if x.Bucket == bucket {
			return x.Peak
		}
	}
	return 0
}
