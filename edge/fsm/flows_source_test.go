package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// The source goes to RADIUS and back to flows before a report of the first time of flows arrives.
func TestLateReportOfAnEarlierTimeOfFlows(t *testing.T) {
	r := exporting(t, 100*money.Micro)
	start := r.now
	r.addressed(command.Start, "u", "100.64.0.7", start, 0, 0)
	r.tick(60)
	r.ok(r.batch(flow("world", r.now, 100_000)))
	for _, value := range []string{`{"charge":false}`, charged} {
		r.tick(10)
		r.putSetting(KindFlows, "nas", value)
	}
	r.reload()
	r.addressed(command.Stop, "u", "100.64.0.7", start, 60, 100_000)
	r.spent(10*oneCent, 0)
}

// The centre counts a record of flows as traffic of its own if it has an address.
func TestRoutedPrefixIsPartOfItsSession(t *testing.T) {
	r := exporting(t, 100*money.Micro)
	r.addressed(command.Start, "u", "100.64.0.7", r.now, 0, 0)
	r.tick(60)
	u := flow("world", r.now, 100_000)
	u.Fixed, u.Address = true, "198.18.0.0/29"
	r.ok(r.batch(u))
	r.spent(10*oneCent, 0)
	for i := range r.entries {
		if e := &r.entries[i]; e.Kind == journal.KindUsage {
			r.want("the record's address", e.Usage.FramedIP, "")
		}
	}
}
