package contract

import (
	"slices"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Extended reports whether the state holds something that only regions of feature level 8 can read.
func (s *State) Extended() bool {
	return s.Version != 0 || s.Carry != 0 || len(s.Former) > 0 ||
		slices.ContainsFunc(s.Parts, func(x Part) bool { return x.Counted != 0 || x.Listed != 0 }) ||
		slices.ContainsFunc(s.Uses, func(x Use) bool { return x.Ends != 0 })
}

func (s *State) appendExtension(w *canon.Writer) {
	w.Uvarint(uint64(s.Version))
	w.Varint(int64(s.Carry))
	if s.Activated == 0 { // neither parts nor uses were written
		return
	}
	for i := range s.Parts {
		w.Varint(int64(s.Parts[i].Counted))
		w.Varint(int64(s.Parts[i].Listed))
	}
	for i := range s.Uses {
		w.Varint(s.Uses[i].Ends)
	}
	w.Uvarint(uint64(len(s.Former)))
	for i := range s.Former {
		s.Former[i].append(w)
	}
}

func (s *State) readExtension(r *canon.Reader, text func(string) string) {
	s.Version, s.Carry = r.Uint32(), money.Amount(r.Varint())
	if s.Activated != 0 {
		for i := range s.Parts {
			s.Parts[i].Counted, s.Parts[i].Listed = money.Amount(r.Varint()), money.Amount(r.Varint())
		}
		for i := range s.Uses {
			s.Uses[i].Ends = r.Varint()
		}
		for n := r.Count(formerFields); n > 0 && r.Err() == nil; n-- {
			s.Former = append(s.Former, readFormer(r, text))
		}
	}
	if s.Carry < 0 || !s.Extended() {
		r.Fail("the contract's extension is empty, or carries %d over", s.Carry)
	}
}

// formerFields is the number of fields that append writes, each of at least one byte.
const formerFields = 20

func (x *Former) append(w *canon.Writer) {
	fee := &x.Fee
	for _, v := range [...]string{
		x.Offering, x.Component, string(fee.Every.Unit), string(fee.Anchor), string(fee.Proration), string(fee.Cancel),
	} {
		w.String(v)
	}
	w.Uvarint(uint64(x.Version))
	for _, v := range [...]int{fee.Every.Count, fee.Day, fee.Month} {
		w.Varint(int64(v))
	}
	for _, v := range [...]int64{x.Anchor, x.Next, x.From, x.To, x.Interrupted.instant()} {
		w.Varint(v)
	}
	for _, v := range [...]money.Amount{fee.Price, x.Paid, x.Counted, x.Interrupted.Refunded} {
		w.Varint(int64(v))
	}
	w.Bool(x.Interrupted.ByDays)
}

func readFormer(r *canon.Reader, text func(string) string) (x Former) {
	fee := &x.Fee
	x.Offering, x.Component = text(r.String()), text(r.String())
	fee.Name, fee.Every.Unit, fee.Anchor = x.Component, tariff.PeriodUnit(r.String()), tariff.Anchor(r.String())
	fee.Proration, fee.Cancel = tariff.Proration(r.String()), tariff.CancelCredit(r.String())
	x.Version = r.Uint32()
	for _, v := range [...]*int{&fee.Every.Count, &fee.Day, &fee.Month} {
		*v = int(r.Varint())
	}
	for _, v := range [...]*int64{&x.Anchor, &x.Next, &x.From, &x.To} {
		*v = r.Varint()
	}
	x.Interrupted.setInstant(r.Varint())
	for _, v := range [...]*money.Amount{&fee.Price, &x.Paid, &x.Counted, &x.Interrupted.Refunded} {
		*v = money.Amount(r.Varint())
	}
	x.Interrupted.ByDays = r.Bool()
	if fee.Every.Count < 1 || x.Counted < 0 || x.Paid < x.Counted {
		r.Fail("the former fee %s has no period, or %d counted of %d paid", x.Component, x.Counted, x.Paid)
	}
	return x
}
