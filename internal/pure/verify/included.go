package verify

import (
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// levelIncluded is the feature level from which an allowance has its fee's days, and counts outlast a plan change.
const levelIncluded = 10

// expectIncluded notes the allowances that a fee has paid for.
func (w *walk) expectIncluded(e *journal.Entry, version *tariff.Offering) {
	from, err := journal.PeriodOf(e.Ref)
	if err != nil || version == nil || w.level < levelIncluded || e.Kind != journal.KindRecurring {
		return
	}
	h := w.a.fees.of(e.Subscription)
	for i := range version.Allowances {
		a := &version.Allowances[i]
		fee := version.PayerOf(a)
		if fee == nil || fee.Name != e.Component() || fee.Every != *a.Every || fee.Due == tariff.Arrears {
			continue
		}
		h.events = append(h.events, feeEvent{kind: feeIncludes, strict: true, offering: version, component: a.Name,
			at: e.At, from: from, seconds: e.Quantity, place: entryPlace{e.Region, e.Epoch, e.Seq}})
	}
}

// followIncluded notes allocations, and the usage that shows a paid period to have been served.
func (w *walk) followIncluded(e *journal.Entry) {
	switch e.Kind {
	case journal.KindGiven:
		w.noteGrant(e)
	case journal.KindUsage:
		if h := w.a.fees[e.Subscription]; h != nil && w.level >= levelIncluded {
			h.noteUsage(e)
		}
	default:
	}
}

func (w *walk) noteGrant(e *journal.Entry) {
	g, ok := e.Grant()
	if !ok || g.Offering != "" || journal.ReadActed(e.Detail).Threshold != "" {
		return
	}
	x := feeEvent{kind: feeGranted, strict: true, component: e.Detail, at: e.At, from: g.From, seconds: g.Until - g.From}
	if g.Until == 0 {
		x.seconds = 0
	}
	h := w.a.fees.of(e.Subscription)
	h.events = append(h.events, x)
}

func (h *FeeHistory) noteUsage(e *journal.Entry) {
	u := e.Usage
	for i := range h.events {
		x := &h.events[i]
		if x.kind != feeIncludes && x.kind != feeUsed || x.offering == nil {
			continue
		}
		until := x.from + x.seconds
		paid := u.From >= max(x.from, x.at/microsPerSecond) && u.From < until
		if paid && x.offering.ID == u.Offering && x.offering.Version == u.OfferingVersion {
			x.kind, x.from, x.seconds = feeUsed, u.From, until-u.From
		}
	}
}

// checkIncluded finds the paid periods in which a service was used without its allowance. The events are in the order
// of their times.
func (h *FeeHistory) checkIncluded(r *FeeReview) {
	for _, x := range h.events {
		if x.kind == feeUsed && !h.granted(x.component, x.from) {
			r.fault(true, "%s has paid for allowance %q, but at %s it was not allocated", x.place, x.component, utc(x.from))
		}
	}
}

// granted reports whether an allowance was allocated for an instant. An allocation that names no end lasts until the
// next one.
func (h *FeeHistory) granted(allowance string, at int64) bool {
	open := false
	for _, x := range h.events {
		switch {
		case x.kind != feeGranted || x.component != allowance || x.from > at:
		case at < x.from+x.seconds:
			return true
		default:
			open = x.seconds == 0
		}
	}
	return open
}
