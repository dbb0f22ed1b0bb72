package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// By hand: of 600 s a day a call of 180 s has taken 180, and 60 come back: 480 are left.
// When they come in the next day, or for a day that is not told, they lapse, and that day
// has its 600.
func TestUnitsComeBackToTheirPeriodOnly(t *testing.T) {
	for _, c := range []struct {
		name        string
		late, blind bool
		left        int64
		expired     []int64
	}{
		{"in time", false, false, 480, nil},
		{"in the next period", true, false, 600, []int64{420, 60}},
		{"in the next one, for none", true, true, 600, []int64{420, 60}},
	} {
		o := perMinute()
		o.Allowances = []tariff.Allowance{{Name: "minutes", Unit: tariff.Seconds, Amount: 600, Priority: -1, Every: &tariff.Period{Unit: tariff.Day, Count: 1}}}
		r := newRegion(t, 100*eur, o)
		r.acct(command.Start, "s", t0, 0, 0)
		r.tick(180)
		r.acct(command.Stop, "s", t0, 180, 0)
		b := r.s.own["sub"][0]
		row := &feed.Lease{Bucket: b.ID, Account: "a", Unit: "seconds", Epoch: 1, Granted: 60, Period: b.Made.From}
		if c.blind {
			row.Period = 0
		}
		if c.late {
			r.tick(86400)
		}
		r.feed(feed.KindLease, b.ID, row)
		r.reloaded()
		if b = r.s.buckets.get(b.ID); b.Available() != c.left || b.G != 60 {
			t.Errorf("%s: %d are left, want %d; granted %d", c.name, b.Available(), c.left, b.G)
		}
		var expired []int64
		for _, e := range r.entries {
			if e.Kind == journal.KindExpired {
				expired = append(expired, e.Amount)
			}
		}
		if len(expired) != len(c.expired) || len(expired) > 0 && (expired[0] != c.expired[0] || expired[1] != c.expired[1]) {
			t.Errorf("%s: expired %v, want %v", c.name, expired, c.expired)
		}
	}
}
