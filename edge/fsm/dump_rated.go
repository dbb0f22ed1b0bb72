package fsm

import (
	"meridian/edge/balance"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// appendRated writes how a session is rated that is not plain.
func appendRated(w *canon.Writer, x *rated) {
	w.Bool(x != nil)
	if x == nil {
		return
	}
	w.Uvarint(uint64(len(x.parts)))
	for i := range x.parts {
		p := &x.parts[i]
		w.String(p.component)
		w.Varint(p.start)
		w.String(p.zoneName)
		w.Varint(p.period)
		w.Byte(p.state())
		journal.AppendTally(w, &p.tally)
		journal.AppendTally(w, &p.before)
		appendLedger(w, &p.bears)
		journal.AppendDraws(w, drawsOf(p.draws))
		journal.AppendDraws(w, drawsOf(p.drawn))
		journal.AppendUses(w, p.uses)
		journal.AppendPaid(w, p.slices)
		if p.state()&partLeft != 0 {
			appendEvent(w, &p.left)
			w.Uvarint(uint64(p.terms))
		}
	}
}

// What is true of a part; partLeft has an event behind the part.
const (
	partBegun = 1 << iota
	partLeft
)

func (p *ratedPart) state() (flags byte) {
	if p.begun {
		flags |= partBegun
	}
	if p.left != (rating.Event{}) {
		flags |= partLeft
	}
	return flags
}

func appendEvent(w *canon.Writer, e *rating.Event) {
	for _, n := range [...]int64{int64(e.Whole), int64(e.TopUp), int64(e.Rem), e.Used, e.Ahead, int64(e.Rule)} {
		w.Varint(n)
	}
	w.Bool(e.Started)
	w.Bool(e.HasUsage)
}

func readEvent(r *canon.Reader) rating.Event {
	return rating.Event{Whole: money.Amount(r.Varint()), TopUp: money.Amount(r.Varint()), Rem: uint64(r.Varint()), Used: r.Varint(), Ahead: r.Varint(), Rule: int32(r.Varint()), Started: r.Bool(), HasUsage: r.Bool()}
}

func readRated(r *canon.Reader, t *texts) *rated {
	if !r.Bool() {
		return nil
	}
	x := &rated{}
	for n := r.Count(42); n > 0; n-- {
		p := ratedPart{component: t.one(r.String()), start: r.Varint(), zoneName: t.one(r.String()), period: r.Varint()}
		flags := r.Byte()
		p.begun, p.tally, p.before = flags&partBegun != 0, journal.ReadTally(r), journal.ReadTally(r)
		p.bears = readLedger(r)
		p.draws, p.drawn = readDraws(r), readDraws(r)
		p.uses, p.slices = journal.ReadUses(r), journal.ReadPaid(r)
		for i := range p.slices {
			p.slices[i].Rule = t.one(p.slices[i].Rule)
		}
		if flags&partLeft != 0 {
			p.left, p.terms = readEvent(r), uint32(r.Uvarint())
		}
		if p.state() != flags {
			r.Fail("part %s of a session has flags %d", p.component, flags)
		}
		x.parts = append(x.parts, p)
	}
	return x
}

func readDraws(r *canon.Reader) (out []charging.Draw) {
	for _, d := range journal.ReadDraws(r) {
		out = append(out, charging.Draw(d))
	}
	return out
}

// appendLedger writes who bears what a price that may fall has charged.
func appendLedger(w *canon.Writer, l *charging.Ledger) {
	w.Varint(int64(l.Owed))
	w.Uvarint(uint64(len(l.Payers)))
	for i := range l.Payers {
		p := &l.Payers[i]
		w.String(p.Bucket)
		w.Varint(int64(p.Amount))
		w.Bool(p.Given)
		w.Varint(p.Since)
		w.Bool(p.Loan)
	}
}

func readLedger(r *canon.Reader) (l charging.Ledger) {
	l.Owed = money.Amount(r.Varint())
	for n := r.Count(5); n > 0; n-- {
		l.Payers = append(l.Payers, charging.Payer{Bucket: r.String(), Amount: money.Amount(r.Varint()), Given: r.Bool(), Since: r.Varint(), Loan: r.Bool()})
	}
	return l
}

// The first byte of what appendMade writes.
const (
	notMade      = 0
	madeHere     = 1
	madeIncluded = 2 // balance.Included follows the rest
)

// appendMade writes what is known of a bucket that was made here.
func appendMade(w *canon.Writer, m *balance.Made) {
	if m == nil {
		w.Byte(notMade)
		return
	}
	form := byte(madeHere)
	if m.Included != (balance.Included{}) {
		form = madeIncluded
	}
	w.Byte(form)
	for _, v := range [...]string{m.Allowance, m.Subscription, m.Pool} {
		w.String(v)
	}
	for _, v := range [...]int64{m.First, m.From, m.Given} {
		w.Varint(v)
	}
	w.Uvarint(uint64(len(m.Fired)))
	for _, name := range m.Fired {
		w.String(name)
	}
	w.Uvarint(uint64(len(m.Children)))
	for _, c := range m.Children {
		w.String(c.Subscription)
		w.Varint(c.Used)
	}
	if form == madeIncluded {
		w.Bool(m.ByFee)
		w.String(m.Offering)
		w.Uvarint(uint64(m.Version))
		w.Varint(m.Overdrawn)
	}
}

func readMade(r *canon.Reader, t *texts) *balance.Made {
	form := r.Byte()
	if form == notMade {
		return nil
	}
	m := &balance.Made{Allowance: t.one(r.String()), Subscription: r.String(), Pool: t.one(r.String()), First: r.Varint(), From: r.Varint(), Given: r.Varint()}
	for n := r.Count(1); n > 0; n-- {
		m.Fired = append(m.Fired, t.one(r.String()))
	}
	for n := r.Count(2); n > 0; n-- {
		m.Children = append(m.Children, balance.Child{Subscription: r.String(), Used: r.Varint()})
	}
	if form == madeHere {
		return m
	}
	m.ByFee, m.Offering, m.Version, m.Overdrawn = r.Bool(), t.one(r.String()), r.Uint32(), r.Varint()
	if form != madeIncluded || m.Overdrawn < 0 || m.Included == (balance.Included{}) {
		r.Fail("allowance %q has the unknown form %d: upgrade this node", m.Allowance, form)
	}
	return m
}
