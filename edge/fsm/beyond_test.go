package fsm

import (
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Usage whose price does not fit 64 bits, which only a NAS that counts wrongly reports, is in
// quarantine, where people see it; what comes before and after it is charged. By hand: 5000000.00
// for a GB, a report of 4 PiB between two of 1 and 3 octets.
func TestUsageBeyondAnyPriceIsQuarantined(t *testing.T) {
	const more = 1 << 52
	for name, change := range map[string]func(o *tariff.Offering){
		"by session": func(*tariff.Offering) {},
		"by period":  func(o *tariff.Offering) { o.Usage[0].Counted = tariff.ByPeriod },
		"two components": func(o *tariff.Offering) {
			u := o.Usage[0]
			u.Name, u.Rates = "cheap", []tariff.Rate{{Price: tariff.Price{Amount: 1, Per: 1e9}}}
			o.Usage = append([]tariff.Usage{u}, o.Usage...)
		},
	} {
		o := perGigabyte()
		o.Usage[0].Rates[0].Price.Amount *= 1_000_000
		change(o)
		if err := o.Publishable(); err != nil {
			t.Fatal(err)
		}
		r := newRegion(t, 100*eur, o)
		r.s.Level = command.LevelPlausible - 1 // from then on the line's speed refuses it first
		r.acct(command.Start, "s", t0, 0, 0)
		r.acct(command.Interim, "s", t0, 60, 1)
		r.acct(command.Interim, "s", t0, 120, 1+more)
		r.acct(command.Stop, "s", t0, 180, 4+more)
		r.want(name+": charged", r.sum(journal.KindCharge), money.Amount(4*5000))
		e := lastOf(r, journal.KindQuarantine)
		if e.Usage == nil || e.Usage.OutOctets != more || !strings.Contains(e.Detail, "64 bits") {
			t.Errorf("%s: in quarantine are %+v, %+v", name, e, e.Usage)
		}
		r.want(name+": noticed", r.s.Anomalies, 1)
		r.reloaded()
	}
}
