package verify

import (
	"cmp"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// priceParts checks a record that is rated by parts and returns what it charges in
// money. Each part continues the one before of its session, or of its
// subscription's period.
func (w *walk) priceParts(e *journal.Entry, s *ledgerSession) wide {
	v, u := &w.a.v2, e.Usage
	version := offeringKey{u.Offering, u.OfferingVersion}
	was := *s
	if s.parts == nil {
		s.parts = map[string]partState{}
	}
	s.offering, s.after = version, rating.State{}
	var due wide
	w.paidAside(e)
	for i := range u.Parts {
		p := &u.Parts[i]
		var quantity, amount, reported wide
		off, priced := p.Off()
		for _, x := range priced {
			quantity, amount = quantity.plus(x.Quantity), amount.plus(int64(x.Amount))
		}
		for _, x := range p.Uses {
			reported = reported.plus(x.Quantity)
		}
		if quantity != reported {
			v.fail("%s: usage record %d of session %s, component %s: its accounting requests sum to %s units, but its slices sum to %s: off by %s",
				w.here(), u.Number, e.Session, p.Component, reported, quantity, quantity.minus(reported))
		}
		due = due.sum(amount).minus(w.promoted(e, p, off, amount))
		before := was.parts[p.Component].State
		if version != was.offering {
			before = w.wentOn(&was, version, p.Component, p.Before.State)
		}
		if _, rated := was.parts[p.Component]; !rated && p.Period == 0 && continuesElsewhere(e) {
			before = p.Before.State
			n := wideOf(int64(before.Charged)) // who bore it is in the other ledger
			s.bore = borne{s.bore.paid.sum(n), s.bore.owed.sum(n)}
		}
		k := countedKey{e.Subscription, p.Component, u.Offering, p.Period}
		var stood position
		if last := was.parts[p.Component]; last.by == version {
			stood = last.at
		}
		if p.Period != 0 {
			before = p.Before.State // the first that the ledger has of the period
			if last, known := w.counted[k]; known {
				before = w.wentOnCounted(k, version, last, p.Before.State)
				if stood = (position{}); last.version == u.OfferingVersion && before == last.State {
					stood = last.at
				}
			} else if n := wideOf(int64(before.Charged)); !n.isZero() { // by another home: who bore it is in its ledger
				b := w.borneBy(e.Subscription)
				b.paid, b.owed = b.paid.sum(n), b.owed.sum(n)
			}
		}
		if p.Before.State != before {
			v.fail("%s: usage record %d of session %s, component %s, starts from %d units and %d micro-units, but the previous record ended at %d and %d",
				w.here(), u.Number, e.Session, p.Component, p.Before.Quantity, p.Before.Charged, before.Quantity, before.Charged)
		}
		after := rating.State{Quantity: before.Quantity + int64(quantity.lo), Charged: before.Charged + moneyOf(amount)}
		var at position
		if e.Kind == journal.KindUsage {
			at = w.repricePart(e, p, quantity, after, stood)
		}
		if p.Period != 0 {
			w.counted[k] = countedState{after, u.OfferingVersion, at}
		} else {
			s.parts[p.Component] = partState{after, version, at}
		}
	}
	return due
}

// repricePart compares a part with the catalog: what was used is what its unit counts of
// the session, and what it costs is what the version's prices make of it from where the
// last record by it stood. It tells where this one leaves it.
func (w *walk) repricePart(e *journal.Entry, p *journal.UsagePart, quantity wide, after rating.State, stood position) (at position) {
	v, u := &w.a.v2, e.Usage
	id, number, component := u.PricedBy(p)
	version := offeringKey{id, number}
	price := w.a.prices[version]
	switch {
	case price == nil:
		if len(w.a.prices) > 0 {
			w.a.naked++
		}
		return at
	case component == p.Component && price.hash != u.TariffHash:
		v.fail("%s: usage record %d of session %s was rated by %s with content %s, the catalog has %s", w.here(), u.Number, e.Session, version, short(u.TariffHash), short(price.hash))
		return at
	}
	usage := price.component(component)
	if usage == nil || component != p.Component && !price.asides[component] {
		v.fail("%s: usage record %d of session %s: %s has no component %q", w.here(), u.Number, e.Session, version, p.Component)
		return at
	}
	if of := cmp.Or(usage.Service, price.service); u.Service != "" && u.Service != of {
		v.fail("%s: usage record %d of session %s is of service %s, component %s of %s prices %s", w.here(), u.Number, e.Session, u.Service, p.Component, version, of)
	}
	used := wide{lo: u.InOctets}.sum(wide{lo: u.OutOctets})
	switch {
	case e.Session.NAS == journal.SoldNAS && usage.WeightScale > 0 && quantity.negative():
		used = wideOf(-e.Quantity)
	case e.Session.NAS == journal.SoldNAS:
		used = wideOf(e.Quantity)
	case usage.Unit == tariff.Seconds:
		used = wideOf(u.Seconds)
	}
	if price.asides[component] {
		used, stood = quantity, position{} // see paidAside
	}
	if quantity != used {
		v.fail("%s: usage record %d of session %s prices %s %s by component %s, it used %s: off by %s",
			w.here(), u.Number, e.Session, quantity, usage.Unit, p.Component, used, quantity.minus(used))
	}
	b := newBill(price.list(version, usage, p.Zone), p)
	if len(b.rates) == 0 {
		v.fail("%s: usage record %d of session %s: component %s of %s has no price in zone %q", w.here(), u.Number, e.Session, p.Component, version, p.Zone)
		return at
	}
	if begin := b.charged().String(); begin != wideOf(int64(p.Before.Charged)).String() || stood.known && stood != (position{p.Before.Covered, p.Before.Free, true}) {
		v.fail("%s: usage record %d of session %s, component %s: it starts from %s micro-units, %d units priced and %d free, but the previous record ended at %d, %d and %d",
			w.here(), u.Number, e.Session, p.Component, begin, p.Before.Covered, p.Before.Free, p.Before.Charged, stood.covered, stood.free)
	}
	if price.asides[component] {
		if total := b.aside(p).String(); b.odd != "" || total != wideOf(int64(after.Charged)).String() {
			v.fail("%s: usage record %d of session %s: allowance usage rated by component %s of %s costs %s micro-units, but %d are charged%s",
				w.here(), u.Number, e.Session, p.Component, version, total, after.Charged, b.odd)
		}
		return at
	}
	total := b.price(p).String()
	switch {
	case b.blind:
		return at
	case b.odd != "":
		v.fail("%s: usage record %d of session %s, component %s of %s: %s", w.here(), u.Number, e.Session, p.Component, version, b.odd)
	case total != wideOf(int64(after.Charged)).String():
		v.fail("%s: usage record %d of session %s: %d units cost %s micro-units by component %s of %s, %d are charged",
			w.here(), u.Number, e.Session, after.Quantity, total, p.Component, version, after.Charged)
	}
	return position{b.at.Covered, b.at.Free, true}
}

// compareParts holds a live session's parts against its last record and against
// what is pending.
func (w *walk) compareParts(r *report, s *EdgeSession, have *ledgerSession, version offeringKey, pending wide) {
	v := &w.a.v2
	var charged wide
	for i := range s.Parts {
		p := &s.Parts[i]
		part, recorded := have.parts[p.Component] // maybe by another version, which counted something else
		before, known := part.State, version == have.offering && have.parts != nil && (!recorded || part.by == version)
		if p.Period != 0 {
			k := countedKey{s.Subscription, p.Component, version.id, p.Period}
			var last countedState
			if last, known = w.counted[k]; known {
				before = w.wentOnCounted(k, version, last, p.CutBefore)
			}
		}
		if known && p.CutBefore != before {
			v.fail("session %s at %s, component %s, continues from %d units and %d micro-units, but the last record ended at %d and %d",
				s.Key, r.label, p.Component, p.CutBefore.Quantity, p.CutBefore.Charged, before.Quantity, before.Charged)
		}
		charged = charged.plus(int64(p.Rated.Charged)).minus(wideOf(int64(p.CutBefore.Charged)))
		if p.Rated.Quantity-p.CutBefore.Quantity != p.Uncut {
			v.fail("session %s at %s, component %s: %d units were rated since record %d, it used %d", s.Key, r.label, p.Component,
				p.Rated.Quantity-p.CutBefore.Quantity, s.Cuts, p.Uncut)
		}
	}
	if charged != pending {
		v.fail("session %s at %s was charged %s micro-units since record %d, %s are pending: off by %s", s.Key, r.label, charged, s.Cuts, pending, pending.minus(charged))
	}
}
