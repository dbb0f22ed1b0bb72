package verify

import (
	"strings"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// least is what a period lacked of what it costs at least: entries of one reference, one
// for each bucket that pays, come to it.
type least struct {
	ref, here string
	due, paid wide
}

// minimum checks a fee that brings a period up to its minimum: that the version has it, that
// the usage is what the records of the period come to.
func (w *walk) minimum(e *journal.Entry) {
	l, ok := journal.ReadLeast(e.Detail)
	if !ok {
		return
	}
	v := &w.a.v2
	if w.least.ref == "" {
		w.least = least{ref: e.Ref, here: w.here(), due: wideOf(int64(l.Minimum)).minus(wideOf(int64(l.Usage)))}
		component, period := "", int64(0)
		if rest, ok := strings.CutPrefix(e.Ref, e.Subscription+"/"); ok {
			i := strings.LastIndexByte(rest, '/')
			component = rest[:max(i, 0)]
			for _, d := range rest[i+1:] {
				period = period*10 + int64(d-'0')
			}
		}
		if p := w.a.prices[offeringKey{l.Offering, l.Version}]; p != nil {
			if u := p.component(component); u == nil || !isShare(&l, u.MinPeriod, p) {
				v.fail("%s: %s version %d has no minimum of %s for component %q", w.here(), l.Offering, l.Version, l.Minimum, component)
			}
		}
		k := countedKey{e.Subscription, component, l.Offering, period}
		last, known := w.counted[k]
		if known && last.Charged != l.Usage && !w.countedElsewhere(k, last, func(x countedState) bool { return l.Usage <= x.Charged }) {
			v.fail("%s: %s states that usage of %s was charged %s, but its records sum to %s", w.here(), e.Ref, component, l.Usage, last.Charged)
		}
	}
	w.least.paid = w.least.paid.plus(e.Amount)
}

// isShare reports whether a stated minimum is its days' share of the whole one, within a minor unit.
func isShare(l *journal.Least, whole money.Amount, p *price) bool {
	if l.Days == l.Of {
		return l.Minimum == whole
	}
	exact, err := money.MulDiv(int64(whole), l.Days, l.Of, money.Floor)
	gap := l.Minimum - money.Amount(exact)
	return err == nil && max(gap, -gap) < p.offering.Currency.MinorUnit()
}

// closeLeast compares what was charged of a minimum with what was lacking, once an entry of
// something else comes.
func (w *walk) closeLeast(ref string) {
	if w.least.ref == "" || w.least.ref == ref {
		return
	}
	if x := &w.least; x.paid != x.due {
		w.a.v2.fail("%s: %s was %s micro-units short of its minimum, but %s are charged", x.here, x.ref, x.due, x.paid)
	}
	w.least = least{}
}
