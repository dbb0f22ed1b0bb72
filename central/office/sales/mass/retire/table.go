package retire

import (
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/internal/pure/tariff"
)

// pair reads a row of the table of old and new plans.
func pair(row string) (old, next string) {
	old, next, _ = strings.Cut(row, "=")
	return strings.TrimSpace(old), strings.TrimSpace(next)
}

// table returns the new plans that staff have named, by old plan.
func (t *ForecastTerms) table() map[string]string {
	named := map[string]string{}
	for _, row := range t.Table {
		old, next := pair(row)
		named[old] = next
	}
	return named
}

func (t *ForecastTerms) checkTable(faults *fault.Collector) {
	named := t.table()
	for _, row := range t.Table {
		old, next := pair(row)
		faults.Need(slices.Contains(t.Plans, old) && slices.Contains(t.Targets, next), "table", row,
			"this is not a pair of an old and a new plan", "write OLD=NEW with the ids of two of the chosen plans")
		faults.Need(named[old] == next, "table", row, "this old plan has several new ones", "keep one of its rows")
	}
}

// targetsOf returns the plans that the rule may choose from.
func (e *engine) targetsOf(x *subject) []string {
	if next := e.named[x.Offering]; next != "" {
		return []string{next}
	}
	return e.Targets
}

// alike reports whether a plan may stand for another, as far as one can tell without staff. A price says nothing about
// what an add-on or a partner's service is, so it needs the same name.
func alike(old, next *tariff.Offering) bool {
	if !old.IsAddOn() && old.Service != tariff.PartnerService {
		return true
	}
	return strings.EqualFold(strings.TrimSpace(old.Name), strings.TrimSpace(next.Name))
}
