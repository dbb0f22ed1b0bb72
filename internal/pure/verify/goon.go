package verify

import (
	"cmp"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// partState is where a session stands by a component, and by which version it came there.
type partState struct {
	rating.State
	by offeringKey
	at position
}

// position is where the prices of usage stand among steps, tiers and free units.
type position struct {
	covered, free int64
	known         bool
}

// wentOn is where a session's first record by another version should go on by a component
// ("" = the one that meters it, which is not known): where the version before has left it,
// or, of another offering, at nothing.
func (w *walk) wentOn(s *ledgerSession, version offeringKey, component string, have rating.State) rating.State {
	if version.id != s.offering.id {
		return rating.State{}
	}
	last := partState{State: s.after, by: s.offering}
	if s.parts != nil {
		if component == "" && len(s.parts) == 1 {
			for name := range s.parts {
				component = name
			}
		}
		last = s.parts[component]
	} else if name := w.a.metering(s.offering); name != "" && component != "" && name != component {
		return rating.State{}
	}
	if have == (rating.State{}) && (last.by != s.offering || !w.a.same(last.by, version, component)) {
		return have // the one counts what the other does not
	}
	return last.State
}

// continuesElsewhere reports whether a record's session has moved here with its NAS, and so begins where another
// region's ledger has left its prices.
func continuesElsewhere(e *journal.Entry) bool { return e.Remarks().Origin.Records > 0 }

// metering names the component that meters sessions by a version; "" when that is not
// known, or none does.
func (a *audit) metering(version offeringKey) string {
	if p := a.prices[version]; p != nil && p.usage != nil {
		return p.usage.Name
	}
	return ""
}

// same tells whether two versions are known to count the same by a component.
func (a *audit) same(x, y offeringKey, component string) bool {
	p, q := a.prices[x], a.prices[y]
	if p == nil || q == nil {
		return false
	}
	if component == "" {
		return p.usage != nil && q.usage != nil && p.usage.Name == q.usage.Name && p.usage.Unit == q.usage.Unit
	}
	u, v := p.component(component), q.component(component)
	return u != nil && v != nil && u.Unit == v.Unit && counting(u) == counting(v) && p.asides[component] == q.asides[component]
}

func counting(u *tariff.Usage) tariff.Counting { return cmp.Or(u.Counted, tariff.BySession) }

// wentOnCounted is where a record goes on with what a subscription has counted in a
// period: where the last one ended, or at nothing by a version that counts otherwise.
func (w *walk) wentOnCounted(k countedKey, version offeringKey, last countedState, have rating.State) rating.State {
	if was := (offeringKey{k.offering, last.version}); was != version && have == (rating.State{}) && !w.a.same(was, version, k.component) {
		return have
	}
	if have != last.State && w.countedElsewhere(k, last, func(x countedState) bool { return have.Quantity > last.Quantity && have.Quantity <= x.Quantity }) {
		return have
	}
	return last.State
}

// countedElsewhere reports whether another offering has counted on in a period after last, to a state that fits.
func (w *walk) countedElsewhere(k countedKey, last countedState, fits func(countedState) bool) bool {
	if w.level < levelIncluded {
		return false
	}
	for version := range w.a.prices {
		x, known := w.counted[countedKey{k.subscription, k.component, version.id, k.period}]
		if known && version.id != k.offering && x.Quantity > last.Quantity && fits(x) {
			return true
		}
	}
	return false
}
