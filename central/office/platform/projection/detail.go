package projection

import (
	"cmp"
	"context"

	"meridian/central/base/store"
	"strings"
	"time"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// maxTimeline is the size in bytes at which a row's timeline stops growing: about 250 usage records.
// Later charges of that day go on the same invoice as the row's first one.
const maxTimeline = 4000

// piece is what one usage record, fee or correction adds to a row of daily_charges.
type piece struct {
	at               int64 // when the record began or the fee fell due, Unix seconds
	amount, discount money.Amount
	quantity         int64
}

// detail is what a batch adds to a row of daily_charges besides its amount.
type detail struct {
	unit, taxCode string
	from, to      int64 // the period that is charged for, Unix seconds
	pieces        []piece
}

// charge adds a piece for the period from..to to a row.
func (b *batch) charge(key Charge, t *terms, p piece, from, to int64) {
	if p == (piece{at: p.at}) {
		return
	}
	b.charges[key] += p.amount
	d := b.details[key]
	if d == nil {
		d = &detail{from: from, to: to}
		b.details[key] = d
	}
	d.from, d.to, d.taxCode = min(d.from, from), max(d.to, to), t.tax[key.Component]
	if key.Kind == Usage {
		d.unit = t.unit[key.Component]
	}
	if n := len(d.pieces); n > 0 && d.pieces[n-1].at == p.at {
		last := &d.pieces[n-1]
		last.amount, last.discount, last.quantity = last.amount+p.amount, last.discount+p.discount, last.quantity+p.quantity
		return
	}
	d.pieces = append(d.pieces, p)
}

// chargeUsage adds to the row of a usage record.
func (b *batch) chargeUsage(key Charge, t *terms, u *journal.UsageRecord, p piece) {
	p.at = u.From
	b.charge(key, t, p, u.From, max(u.From, u.To))
}

// addSellers reads the terms of the other versions that a record's parts name. u may be nil.
func (c *tariffs) addSellers(ctx context.Context, tx store.Tx, b *batch, u *journal.UsageRecord) (err error) {
	for i := 0; u != nil && i < len(u.Parts) && err == nil; i++ {
		if offering, version, _, kept := journal.Seller(u.Parts[i].Component); kept {
			id := versionID{offering, version}
			b.sellers[id], err = c.of(ctx, tx, id)
		}
	}
	return err
}

// partKey returns the row and the terms of a record's part, given those of its first. The prices of a kept pack stay
// with the offering that sold it, and so keep their tax.
func (b *batch) partKey(key Charge, t *terms, part string) (Charge, *terms) {
	if offering, version, component, kept := journal.Seller(part); kept {
		key.Offering, key.Component = offering, component
		return key, b.sellers[versionID{offering, version}]
	}
	key.Component = cmp.Or(part, key.Component)
	return key, t
}

// addQuantities books how much of each component a record used, and what promotions took off its price.
func (b *batch) addQuantities(e *journal.Entry, t *terms) {
	if t.currency == "" {
		return
	}
	key := usageKey(e, e.Usage, t)
	key.Currency = t.currency
	for _, part := range e.Usage.Components() {
		var p piece
		off, priced := part.Off()
		p.discount = -bounded(journal.SumOf(off))
		for i := range off {
			b.addPromotion(key, off[i].Rule, promotionCost{discount: -bounded(off[i].Amount)})
		}
		for _, use := range part.Uses {
			p.quantity += bounded(use.Quantity)
		}
		for i := 0; len(part.Uses) == 0 && i < len(priced); i++ {
			p.quantity += bounded(priced[i].Quantity)
		}
		row, by := b.partKey(key, t, part.Component)
		b.chargeUsage(row, by, e.Usage, p)
	}
}

func bounded[T ~int64](n T) T { return min(max(n, -maxCounter), maxCounter) }

// feeDiscount is an entry's share of what promotions took off its fee. A fee that several buckets
// pay has several entries, and each repeats the whole price and discount in its detail.
func feeDiscount(e *journal.Entry, amount money.Amount) money.Amount {
	var price, off money.Amount
	for part := range strings.SplitSeq(e.Detail, "; ") {
		if r, ok := journal.Off(part); ok {
			off += bounded(r.Amount)
		} else if text, ok := strings.CutPrefix(part, "price "); ok && price == 0 {
			price, _ = money.Parse(text) // an unreadable price leaves the discount undivided
		}
	}
	if off += bounded(e.Counted()); off <= 0 || price <= off {
		return max(off, 0)
	}
	share, err := money.MulDiv(int64(off), int64(amount), int64(price-off), money.HalfUp)
	if err != nil {
		return 0
	}
	return min(money.Amount(share), off)
}

// total sums the pieces, and returns the times of the first and the last.
func (d *detail) total() (sum Share) {
	for _, p := range d.pieces {
		sum.add(p)
	}
	return sum
}

func (d *detail) timeline() []byte {
	w := canon.Writer{B: []byte{}}
	for _, p := range d.pieces {
		if len(w.B) < maxTimeline {
			p.write(&w)
		}
	}
	return w.B
}

func (p piece) write(w *canon.Writer) {
	for _, n := range [...]int64{p.at, int64(p.amount), int64(p.discount), p.quantity} {
		w.Varint(n)
	}
}

// Share is a part of a row of daily_charges.
type Share struct {
	Amount, Discount money.Amount
	Quantity         int64
	FirstAt, LastAt  time.Time
	Timeline         []byte
}

func (s *Share) add(p piece) {
	at := Instant(p.at)
	if s.FirstAt.IsZero() {
		s.FirstAt = at
	}
	s.FirstAt, s.LastAt = earliest(s.FirstAt, at), latest(s.LastAt, at)
	s.Amount, s.Discount, s.Quantity = s.Amount+p.amount, s.Discount+p.discount, s.Quantity+p.quantity
}

// Billable reports whether a charge of this kind and time belongs on an invoice that ends at until.
// Usage must begin before that instant. Everything else may also fall on it, so a fee in advance
// is billed at the start of its period.
func (k ChargeKind) Billable(at, until time.Time) bool {
	return at.Before(until) || k != Usage && at.Equal(until)
}

// shareAfter returns the part of a timeline that is not billable at until, and whether there is any.
func shareAfter(kind ChargeKind, timeline []byte, until time.Time) (rest Share, found bool) {
	var w canon.Writer
	for r := canon.NewReader(timeline); r.Len() > 0; {
		p := piece{at: r.Varint(), amount: money.Amount(r.Varint()), discount: money.Amount(r.Varint()), quantity: r.Varint()}
		if r.Err() != nil {
			break
		}
		if !kind.Billable(Instant(p.at), until) {
			rest.add(p)
			p.write(&w)
		}
	}
	rest.Timeline = w.B
	return rest, len(w.B) > 0
}
