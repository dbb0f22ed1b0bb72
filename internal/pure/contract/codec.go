package contract

import (
	"slices"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/money"
)

// The first octet of an encoded state: 0 says that nothing follows.
const (
	format  = 1
	waiting = 2 // for its activation; only Since follows
	limited = 3 // as 1, and each use of a promotion says what it gave
	paused  = 4 // as 3, and each part has its interruption
	offered = 5 // the promotion that was sold follows, and then the state in another format
	carries = 6 // the state in another format follows, and then what feature level 8 adds
)

// Append writes the state in canonical form. A contract that was not activated is
// a single octet, unless tenure counts from before.
func (s *State) Append(w *canon.Writer) {
	if !s.Extended() {
		s.appendBase(w)
		return
	}
	w.Byte(carries)
	s.appendBase(w)
	s.appendExtension(w)
}

func (s *State) appendBase(w *canon.Writer) {
	if s.Promotion != "" {
		w.Byte(offered)
		w.String(s.Promotion)
	}
	switch {
	case s.Activated == 0 && s.Since == 0:
		w.Byte(0)
		return
	case s.Activated == 0:
		w.Byte(waiting)
		w.Varint(s.Since)
		return
	}
	given := slices.ContainsFunc(s.Uses, func(x Use) bool { return x.Given != 0 })
	interrupted := slices.ContainsFunc(s.Parts, func(x Part) bool { return x.Interrupted != Interruption{} })
	switch {
	case interrupted:
		given = true
		w.Byte(paused)
	case given:
		w.Byte(limited)
	default:
		w.Byte(format)
	}
	for _, v := range [...]int64{s.Activated, s.Since, s.Bought, int64(s.Once), s.Paused, s.Ended, s.Rest} {
		w.Varint(v)
	}
	w.Uvarint(uint64(len(s.Parts)))
	for i := range s.Parts {
		x := &s.Parts[i]
		w.String(x.Component)
		for _, v := range [...]int64{x.Anchor, x.Next, x.From, x.To, int64(x.Paid)} {
			w.Varint(v)
		}
		if interrupted {
			w.Byte(x.Interrupted.bits())
			w.Varint(int64(x.Interrupted.Refunded))
			w.Varint(x.Interrupted.instant())
		}
	}
	w.Uvarint(uint64(len(s.Uses)))
	for i := range s.Uses {
		x := &s.Uses[i]
		w.String(x.Promotion)
		w.String(x.Component)
		w.Varint(x.Periods)
		w.Varint(x.Times)
		if given {
			w.Varint(int64(x.Given))
		}
	}
}

// Read reads what Append wrote; text makes names that come again one.
func Read(r *canon.Reader, text func(string) string) State {
	f := r.Byte()
	if f != carries {
		return readBase(r, f, text)
	}
	s := readBase(r, r.Byte(), text)
	s.readExtension(r, text)
	return s
}

func readBase(r *canon.Reader, f byte, text func(string) string) State {
	var s State
	if f == offered {
		s.Promotion = text(r.String())
		if f = r.Byte(); s.Promotion == "" {
			r.Fail("the contract's promotion has no id")
		}
	}
	switch f {
	case 0:
		return s
	case waiting:
		s.Since = r.Varint()
		return s
	case format, limited, paused:
	default:
		r.Fail("contract format %d is not known", f)
		return s
	}
	once := int64(0)
	for _, p := range [...]*int64{&s.Activated, &s.Since, &s.Bought, &once, &s.Paused, &s.Ended, &s.Rest} {
		*p = r.Varint()
	}
	if s.Once = int(once); once < 0 || once > 1<<16 || s.Activated == 0 {
		r.Fail("contract activated at %d with %d one-time charges", s.Activated, once)
	}
	for n := r.Count(6); n > 0; n-- {
		x := Part{Component: text(r.String())}
		paid := int64(0)
		for _, p := range [...]*int64{&x.Anchor, &x.Next, &x.From, &x.To, &paid} {
			*p = r.Varint()
		}
		x.Paid = money.Amount(paid)
		if f == paused {
			bits := r.Byte()
			x.Interrupted = Interruption{ByDays: bits&byDaysBit != 0, Waived: bits&waivedBit != 0}
			if bits != x.Interrupted.bits() {
				r.Fail("the interruption of %s has the unknown flags %d", x.Component, bits)
			}
			x.Interrupted.Refunded = money.Amount(r.Varint())
			x.Interrupted.setInstant(r.Varint())
		}
		s.Parts = append(s.Parts, x)
	}
	n := r.Count(4)
	if n > MaxUses {
		r.Fail("%d uses of promotions, at most %d", n, MaxUses)
	}
	for ; n > 0 && r.Err() == nil; n-- {
		x := Use{Promotion: text(r.String()), Component: text(r.String()), Periods: r.Varint(), Times: r.Varint()}
		if f >= limited {
			x.Given = money.Amount(r.Varint())
		}
		s.Uses = append(s.Uses, x)
	}
	return s
}
