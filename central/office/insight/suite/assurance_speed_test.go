package suite_test

import (
	"fmt"
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// The product no longer makes this mistake, so the test writes the records as 0.5.0 did. A gigabyte costs 1.00, and
// the line carries 100 Mbit/s each way: 45 GB in half an hour.
func TestAssuranceListsChargesBeyondALinesSpeed(t *testing.T) {
	t.Parallel()
	const gb = 1_000_000_000
	w := newAssuranceWorld(t)
	w.Post("/v1/offerings", `{id: hundred, name: Hundred, currency: EUR, service: internet, overrun: owed,
		usage: [{name: usage, unit: bytes, rates: [{price: 1.00 per GB}]}], profile: {interim: 60s, down: 100Mbit, up: 100Mbit}}`, nil)
	for name, halves := range map[string][2]uint64{
		"wild": {gb, 1_600_045 * gb}, "smaller": {gb, 145 * gb}, "burst": {gb, 90 * gb}, "stale": {0, 170 * gb},
	} {
		w.line(name, "hundred")
		w.pay(name, "10")
		e := w.session(name, "bng", 0, len(w.entries), halves[0]+halves[1])
		for _, bytes := range halves {
			e.Usage.Timeline = e.Usage.Timeline.Append(journal.Report{To: 1800, Seconds: 1800, Octets: bytes})
		}
		w.charge(e, money.Amount(e.Usage.OutOctets/1000)) //nolint:gosec // small
		e.Usage.Offering = "hundred"
	}
	w.line("refused", "hundred")
	w.quarantine(journal.Entry{
		At: w.day.UnixMicro(), Account: "refused", Subscription: "refused", Usage: &journal.UsageRecord{},
		Session: journal.SessionKey{NAS: "bng", ID: "refused", Start: w.day.Unix()},
	}, 1_600_000*gb)
	w.entries[len(w.entries)-1].Detail = journal.DetailBadCounters
	w.settle()
	found := map[string]string{}
	for _, c := range w.run() {
		if c.Rule == "beyond-speed" || c.Rule == "uncharged-usage" {
			found[c.Subject] = c.Amount
		}
	}
	if got := fmt.Sprint(found); got != "map[smaller:100.00 wild:1600000.00]" {
		t.Errorf("the cases are %s", got)
	}
}
