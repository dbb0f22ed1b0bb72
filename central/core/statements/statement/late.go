package statement

import (
	"strings"

	"meridian/central/core/regions"
	"meridian/internal/pure/journal"
)

// lateLine tells a late entry of an ended epoch as any other, as far as it counts, at the
// instant at which it was settled.
func lateLine(e *regions.LateEntry, unit journal.Unit) (Line, bool) {
	part := *e.Entry
	part.Amount = e.Counted
	if part.Unit != "" && part.Unit != unit || part.Kind == journal.KindRepaid {
		return Line{}, false
	}
	l, ok := line(&part)
	if l.Amount == 0 && l.Owed == 0 && l.Absorbed == 0 && (l.Kind != LineUsage || e.Why != "") {
		return l, false
	}
	l.At, l.Source = e.SettledAt, e.Source()
	l.Text = strings.TrimPrefix(l.Text+", late", ", ")
	return l, ok
}
