package contract

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// An invoice has only a fee's start and end, and must print the days that were charged.
func TestDaysAreThoseThatAFeeCharges(t *testing.T) {
	for _, name := range []string{"UTC", "Europe/Berlin", "America/Santiago", "Australia/Lord_Howe"} {
		zone, err := zones.Load(zones.Latest, name)
		if err != nil {
			t.Fatal(err)
		}
		for _, anchor := range []tariff.Anchor{tariff.Calendar, tariff.Anniversary} {
			r := with(fee("31.00"), func(r *tariff.Recurring) { r.Anchor, r.Due = anchor, tariff.Arrears })
			p := plan(t, tariff.Offering{Zone: name, TZData: zones.Latest, Recurring: []tariff.Recurring{r}})
			p.Before.DaysByHour = true // Days cannot tell the hour of an action from that of an anniversary
			rapid.Check(t, func(t *rapid.T) {
				s, start := &State{}, 1_798_000_000+rapid.Int64Range(0, 365*24).Draw(t, "start")*3600
				p.Activate(s, start)
				end := p.Cancel
				if rapid.Bool().Draw(t, "suspended") {
					end = p.Suspend
				}
				charges, err := end(s, nil, start+rapid.Int64Range(25, 70*24).Draw(t, "hours")*3600+60)
				if err != nil || len(charges) == 0 {
					t.Fatal(charges, err)
				}
				for _, c := range charges {
					if got := Days(time.Unix(c.From, 0).In(zone), time.Unix(c.To, 0), anchor); got != c.Days {
						t.Fatalf("%s, %s: %d days for %s", name, anchor, got, line(p, &c))
					}
				}
			})
		}
	}
}
