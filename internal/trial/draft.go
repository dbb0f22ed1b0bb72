package trial

import (
	"slices"
	"time"

	"meridian/internal/pure/tariff"
)

// Backdated is a draft as it is tried on usage of the past. Of an offering that has versions which begin
// after all of it, the first of these holds alone; promotions that do hold all the time. Moved says which.
func Backdated(draft []tariff.Offering, events []Event) (out []tariff.Offering, moved []string) {
	_, last := spanOf(events)
	next := map[string]int64{}
	for i := range draft {
		if o := &draft[i]; o.ValidFrom > last && (next[o.ID] == 0 || o.ValidFrom < next[o.ID]) {
			next[o.ID] = o.ValidFrom
		}
	}
	for _, o := range draft {
		if from := next[o.ID]; from != 0 && o.ValidFrom != from {
			continue
		} else if from != 0 { // an only version holds before its time
			moved = append(moved, o.ID+": the version from "+time.Unix(from, 0).UTC().Format(time.RFC3339))
		}
		o.Promotions = slices.Clone(o.Promotions)
		for i := range o.Promotions {
			if p := &o.Promotions[i]; p.From > last {
				p.From, moved = 0, append(moved, o.ID+": promotion "+p.ID)
			}
		}
		out = append(out, o)
	}
	return out, moved
}
