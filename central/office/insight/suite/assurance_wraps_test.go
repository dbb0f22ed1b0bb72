package suite_test

import (
	"fmt"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// The product no longer makes this mistake, so the test writes the records as 0.4.0 did. A gigabyte costs 1.00.
func TestAssuranceListsChargesForFalseWraps(t *testing.T) {
	t.Parallel()
	const wrap, mb = 1 << 32, 1_000_000
	w := newAssuranceWorld(t)
	for name, halves := range map[string][2]uint64{
		"zeros": {100 * mb, wrap - 100*mb}, "reset": {100 * mb, wrap - 95*mb},
		"wrapped": {4200 * mb, 200 * mb}, "download": {100 * mb, 5000 * mb},
	} {
		w.line(name, "metered")
		w.pay(name, "10")
		e := w.session(name, "bng", 0, len(w.entries), halves[0]+halves[1])
		for _, bytes := range halves {
			e.Usage.Timeline = e.Usage.Timeline.Append(journal.Report{To: 1800, Seconds: 1800, Octets: bytes})
		}
		w.charge(e, money.Amount(e.Usage.OutOctets/1000)) //nolint:gosec // small
	}
	w.run() // later runs look only at what has changed
	w.settle()
	for _, when := range []string{"with new sessions", "with nothing new"} {
		found := map[string]string{}
		for _, c := range w.run() {
			if c.Rule == "false-wrap" && c.Found {
				found[c.Subject] = c.Amount
			}
		}
		w.Equal("the findings "+when, fmt.Sprint(found), "map[reset:4.19 zeros:4.19]")
	}
}
