package charging

import (
	"math"
	"math/bits"
	"slices"
	"strings"

	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// Promotion pays a part of what money is to pay for usage: a percentage, and an amount once for
// a session or event, as far as its limits go. Each takes its part of what the ones before left.
// What it has taken follows from what the session has cost in all, whatever its reports.
type Promotion struct {
	ID, Name string
	Percent  tariff.Percent
	Amount   money.Amount
	Budget   *Bucket // it comes out of; nil = no limit
	Times    *Bucket // one is taken of it for each session; nil = no limit
	Limit    *Limit  // what the customer may still get of it; nil = no limit
}

// Off is what a promotion has taken off usage. First tells that the session has had nothing
// of it before.
type Off struct {
	rating.Reduction
	Percent tariff.Percent
	First   bool
}

// offMark begins the names under which a session's draws keep what promotions have done: Counts
// is the part of a micro-unit that is not taken yet, in parts of tariff.Hundred, inverted while the
// promotion does not hold, and Taken what is used of the amount; of a price that may fall all that
// was taken.
const offMark = "%"

func ofPromotion(d Draw) bool { return strings.HasPrefix(d.Bucket, offMark) }

// Had tells whether the session has had something of a promotion.
func (s *Session) Had(promotion string) bool {
	return slices.ContainsFunc(s.Draws, func(d Draw) bool { return d.Bucket == offMark+promotion })
}

// Kept are the draws with which a session goes on with a component by another version: those of
// promotions. Where a price may fall, what it was before stands, and what was taken off it.
func Kept(p *rating.Plan, component int, draws []Draw) (out []Draw) {
	for _, d := range draws {
		if !ofPromotion(d) {
			continue
		}
		if p.Falls(component) {
			d.Taken = 0
		}
		out = append(out, d)
	}
	return out
}

// Unborne is who bears what a session was charged of which that is not known: nobody has paid.
// What another version has charged is not given back.
func (s *Session) Unborne(p *rating.Plan) Ledger {
	l := Ledger{Owed: s.State.Charged - s.State.Floor}
	for _, d := range s.Draws {
		if ofPromotion(d) && p.Falls(s.Context.Component) {
			l.Owed -= money.Amount(d.Taken)
		}
	}
	return l
}

// Anew is for an event or session that begins in a period: promotions begin anew too, but for
// those of a price that may fall, which is one for the period.
func (s *Session) Anew(p *rating.Plan) {
	if !p.Falls(s.Context.Component) {
		s.Draws = slices.DeleteFunc(s.Draws, ofPromotion)
	}
}

// Hold tells which promotions hold for the session from now on, and whether one that had paid
// before does no more, or does again.
func (s *Session) Hold(list tariff.Promoted) (changed bool) {
	for i := range s.Draws {
		d := &s.Draws[i]
		if !ofPromotion(*d) {
			continue
		}
		holds := slices.ContainsFunc(list, func(x tariff.Less) bool { return offMark+x.ID == d.Bucket })
		if rests := d.Counts < 0; holds == rests {
			d.Counts, changed = ^d.Counts, true
		}
	}
	return changed
}

// left is how much a promotion may still take.
func (p *Promotion) left() money.Amount {
	n := int64(rating.Unlimited)
	if p.Budget != nil {
		n = p.Budget.Available()
	}
	if p.Limit != nil {
		n = min(n, max(p.Limit.Left, 0))
	}
	return money.Amount(n)
}

// part is what a promotion takes of a price that has risen by an amount, and what it keeps
// with the session then.
func (p *Promotion) part(d Draw, rise money.Amount) (money.Amount, Draw) {
	high, low := bits.Mul64(uint64(rise), uint64(p.Percent))
	low, carry := bits.Add64(low, uint64(d.Counts), 0)
	n, rest := bits.Div64(high+carry, low, uint64(tariff.Hundred)) // at most the rise: Percent is at most Hundred
	off := money.Amount(n)
	flat := min(max(p.Amount-money.Amount(d.Taken), 0), rise-off)
	d.Counts, d.Taken = int64(rest), d.Taken+int64(flat)
	return min(off+flat, p.left()), d
}

// whole is the greatest rise of a price of which no more than an amount is left when the
// promotion has taken its part.
func (p *Promotion) whole(d Draw, rest money.Amount) money.Amount {
	most := money.Amount(math.MaxInt64)
	if left := p.left(); left < most-rest {
		most = rest + left
	}
	if flat := max(p.Amount-money.Amount(d.Taken), 0); flat < math.MaxInt64-rest {
		rest += flat
	} else {
		return most
	}
	pays := uint64(tariff.Hundred - p.Percent)
	high, low := bits.Mul64(uint64(rest), uint64(tariff.Hundred))
	low, carry := bits.Add64(low, uint64(d.Counts), 0)
	if high += carry; high >= pays { // more than there is, or a promotion that pays all
		return most
	}
	n, _ := bits.Div64(high, low, pays)
	return money.Amount(min(n, uint64(most)))
}

// kept is what the session keeps of a promotion.
func (d *debit) kept(p *Promotion) Draw {
	for _, x := range d.s.Draws {
		if ofPromotion(x) && x.Bucket[len(offMark):] == p.ID {
			x.Counts = max(x.Counts, ^x.Counts)
			return x
		}
	}
	return Draw{}
}

// net is what is left to pay of a price that has risen by an amount.
func (d *debit) net(rise money.Amount) money.Amount {
	for i := range d.w.Promotions {
		if rise <= 0 {
			break
		}
		p := &d.w.Promotions[i]
		off, _ := p.part(d.kept(p), rise)
		rise -= off
	}
	return rise
}

// gross is the greatest price that an amount pays for.
func (d *debit) gross(amount money.Amount) money.Amount {
	for i := len(d.w.Promotions) - 1; i >= 0; i-- {
		p := &d.w.Promotions[i]
		amount = p.whole(d.kept(p), amount)
	}
	return amount
}

// lessen lets promotions pay their part of what a price has risen by, and gives the rest: see
// fell for a price that has fallen.
func (d *debit) lessen(rise money.Amount) money.Amount {
	for i := range d.w.Promotions {
		if rise <= 0 {
			break
		}
		p := &d.w.Promotions[i]
		first := !d.s.Had(p.ID)
		off, kept := p.part(d.kept(p), rise)
		t := d.tally(offMark + p.ID)
		t.Counts, t.Taken = kept.Counts, kept.Taken
		if d.falls {
			t.Taken += int64(off)
		}
		if first && p.Times != nil {
			p.Times.take(1)
			d.note(p.Times, 1)
		}
		if p.Limit != nil {
			p.Limit.Left -= int64(off)
		}
		if p.Budget != nil && off > 0 {
			p.Budget.take(int64(off))
			d.note(p.Budget, int64(off))
		}
		d.r.Took(Off{rating.Reduction{Promotion: p.ID, Name: p.Name, Amount: off}, p.Percent, first})
		rise -= off
	}
	return rise
}

// fell takes their part of what a price has fallen by back from promotions, which take a
// percentage of it alone, and gives the rest: that goes back to who has paid.
func (d *debit) fell(by money.Amount) money.Amount {
	for i := range d.w.Promotions {
		p := &d.w.Promotions[i]
		if by == 0 || !d.s.Had(p.ID) {
			continue
		}
		t := d.tally(offMark + p.ID)
		t.Counts = d.kept(p).Counts // in a record it may rest yet
		high, low := bits.Mul64(uint64(by), uint64(p.Percent))
		if high == 0 && low <= uint64(t.Counts) {
			t.Counts -= int64(low)
			continue
		}
		low, borrow := bits.Sub64(low, uint64(t.Counts), 0)
		n, rest := bits.Div64(high-borrow, low, uint64(tariff.Hundred))
		if t.Counts = 0; rest > 0 {
			n, t.Counts = n+1, int64(uint64(tariff.Hundred)-rest)
		}
		by -= d.undo(t, min(money.Amount(n), by), p.Name, p.Percent)
	}
	return by
}

// undo takes back of what a promotion has taken, as far as it has, and says how much.
func (d *debit) undo(t *Draw, n money.Amount, name string, percent tariff.Percent) money.Amount {
	n = min(n, money.Amount(t.Taken))
	if n > 0 {
		t.Taken -= int64(n)
		d.r.Took(Off{Reduction: rating.Reduction{Promotion: t.Bucket[len(offMark):], Name: name, Amount: -n}, Percent: percent})
	}
	return n
}

// Lessen lets promotions pay their part of a price that has risen for a session by an amount,
// whatever pays the rest. The price is of a component that never falls.
func Lessen(list []Promotion, s *Session, rise money.Amount) []Off {
	var r Result
	d := debit{s: s, w: &Wallet{Promotions: list}, r: &r}
	d.lessen(rise)
	return r.Off
}

// Took adds what a promotion has taken to what it took before.
func (r *Result) Took(x Off) {
	for i := range r.Off {
		if have := &r.Off[i]; have.Promotion == x.Promotion {
			have.Amount += x.Amount
			return
		}
	}
	r.Off = append(r.Off, x)
}

// Gave is what promotions have paid.
func (r *Result) Gave() (sum money.Amount) {
	for i := range r.Off {
		sum += r.Off[i].Amount
	}
	return sum
}

// clonePromotions copies what promotions may give.
func clonePromotions(list []Promotion) []Promotion {
	out := slices.Clone(list)
	for i := range out {
		p := &out[i]
		for _, b := range [...]**Bucket{&p.Budget, &p.Times} {
			if *b != nil {
				copied := **b
				*b = &copied
			}
		}
		if p.Limit != nil {
			limit := *p.Limit
			p.Limit = &limit
		}
	}
	return out
}
