package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// boosted is a line of 10 Mbit/s that is 200 fast for half an hour at 0.50, at most 2.00 a
// day.
func boosted() *tariff.Offering {
	o := flat()
	o.ID, o.Recurring, o.Services = "turbo", nil, []string{"turbo"}
	o.Usage = []tariff.Usage{
		{Name: "data", Unit: tariff.Bytes, Rates: []tariff.Rate{{Price: tariff.Price{Per: 1}}}},
		{Name: "turbo time", Service: "turbo", Unit: tariff.Seconds, Counted: tariff.ByPeriod, Every: &tariff.Period{Unit: tariff.Day, Count: 1}, MaxPeriod: 2 * eur,
			Rates: []tariff.Rate{{Price: tariff.Price{Amount: 500_000, Per: 1800}, Next: 1800}}},
	}
	o.Profile.UpBps, o.Profile.DownBps = 2_000_000, 10_000_000
	o.Profiles = []tariff.NamedProfile{{Name: "fast", Profile: tariff.Profile{UpBps: 40_000_000, DownBps: 200_000_000}}}
	o.Switches = []tariff.Switch{{When: []tariff.Condition{{Kind: tariff.Turbo}}, Profile: "fast"}}
	return o
}

// Turbo is bought by time and paid at once, by hand: 40 min are two half hours, 1.00; 2 h
// more are 2.00, of which the day leaves 1.00; a sale that money is lacking for puts nothing
// on. It begins at the sale, or where what was bought before ends, and the line is told
// both ways. What was sold twice is put on once.
func TestTurboIsBoughtByTime(t *testing.T) {
	if err := boosted().Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 2_400_000, boosted())
	r.acct(command.Start, "s", r.now, 0, 0)
	profile := func() string {
		name, _ := r.s.profile(r.s.subscriptions.get("sub"), r.s.offeringAt("turbo", r.now))
		if told := r.s.sessions[journal.SessionKey{NAS: "nas", ID: "s", Start: t0 + 1}].profile; told != name {
			t.Errorf("at %d the line has profile %q, it was told %q", r.now, name, told)
		}
		return name
	}
	r.want("before", profile(), "")
	for _, c := range []struct {
		id      string
		seconds int64 // bought; 0 = none
		wait    int64 // before
		refused command.Reason
		charged money.Amount
		profile string
	}{
		{"t1", 2400, 60, 0, 1_000_000, "fast"},
		{"t1", 2400, 60, 0, 1_000_000, "fast"}, // again: not longer
		{"", 0, 2339, 0, 1_000_000, "fast"},
		{"", 0, 1, 0, 1_000_000, ""},
		{"t2", 7200, 60, 0, 2_000_000, "fast"},
		{"t3", 60, 7199, 0, 2_000_000, "fast"}, // the day's most is paid
		{"", 0, 60, 0, 2_000_000, "fast"},
		{"", 0, 1, 0, 2_000_000, ""},
		{"t4", 1800, 86400, command.ReasonNoBalance, 2_000_000, ""},
		{"t5", 1_000_001, 0, command.ReasonNoOffering, 2_000_000, ""},
	} {
		for left := c.wait; left > 0; left -= 600 { // the line lives
			r.tick(min(left, 600))
			r.acct(command.Interim, "s", t0+1, r.now-t0-1, 0)
		}
		if c.seconds > 0 {
			r.want(c.id+" refused", r.sell(c.id, "turbo time", c.seconds, "").Reason, c.refused)
		}
		r.want("charged after "+c.id, r.sold(), c.charged)
		r.want("profile after "+c.id, profile(), c.profile)
		r.reloaded()
	}
	for _, e := range r.entries {
		if e.Kind == journal.KindUsage && e.Usage.Service == "turbo" && (e.Quantity != 2400 && e.Quantity != 7200 && e.Quantity != 60 || e.Usage.Seconds != 0) {
			t.Errorf("a record of %d s", e.Quantity)
		}
	}
}

// Turbo that nobody could buy, that does nothing, or is bought by volume is refused.
func TestTurboIsRefusedByName(t *testing.T) {
	for path, change := range map[string]func(o *tariff.Offering){
		"switches[0].when[0].kind": func(o *tariff.Offering) { o.Usage = o.Usage[:1] },
		"usage[1].service":         func(o *tariff.Offering) { o.Switches = nil },
		"usage[1].unit":            func(o *tariff.Offering) { o.Usage[1].Unit = tariff.Bytes },
		"service":                  func(o *tariff.Offering) { o.Service = "turbo" },
	} {
		o := boosted()
		change(o)
		found := false
		for _, f := range tariff.Faults(o.Publishable()) {
			found = found || f.Path == path || path == "usage[1].unit" && f.Path == "usage[1].service"
		}
		if !found {
			t.Errorf("%s is not refused: %v", path, o.Publishable())
		}
	}
}
