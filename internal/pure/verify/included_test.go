package verify

import (
	"testing"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// A fee pays for days 50 to 80, and the service is used on day 65.
func TestPaidPeriodNeedsItsAllowance(t *testing.T) {
	const day = secondsPerDay
	o := &tariff.Offering{ID: "plan", Version: 1, Recurring: tariff.EachDays(1, 30)}
	o.Allowances = []tariff.Allowance{{Name: "data", Unit: tariff.Bytes, Amount: 1, Every: &o.Recurring[0].Every}}
	for _, c := range []struct {
		name   string
		level  uint64
		grant  journal.Grant
		faults int
	}{
		{"the fee's days", levelIncluded, journal.Grant{From: 50 * day, Until: 80 * day}, 0},
		{"other days", levelIncluded, journal.Grant{From: 30 * day, Until: 60 * day}, 1},
		{"a period from before the level", levelIncluded, journal.Grant{From: 40 * day}, 0},
		{"below the level", levelIncluded - 1, journal.Grant{From: 30 * day, Until: 60 * day}, 0},
	} {
		w := &walk{a: &audit{fees: feeHistories{}, prices: map[offeringKey]*price{{"plan", 1}: {offering: o}}}, level: c.level}
		fee := journal.Entry{Kind: journal.KindRecurring, At: 50 * day * microsPerSecond, Offering: "plan", Version: 1}
		fee.Ref, fee.Quantity = "s/"+o.Recurring[0].Name+"/4320000", 30*day
		for _, e := range []journal.Entry{
			{Kind: journal.KindGiven, At: c.grant.From * microsPerSecond, Detail: "data", Ref: c.grant.Ref("s")},
			fee,
			{Kind: journal.KindUsage, Usage: &journal.UsageRecord{From: 65 * day, Offering: "plan", OfferingVersion: 1}},
		} {
			e.Subscription = "s"
			w.followFees(&e)
		}
		r := w.a.fees["s"].Review()
		if w.a.fees["s"].checkIncluded(r); len(r.faults) != c.faults {
			t.Errorf("%s: the faults are %v, want %d", c.name, r.faults, c.faults)
		}
	}
}
