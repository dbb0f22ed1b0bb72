package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// packs is a line that is slow beyond 1000 octets a month, unless a pack of 500 is bought,
// which is good for 30 days.
func packs() *tariff.Offering {
	o := flat()
	o.ID, o.Recurring = "fair", nil
	o.Usage = []tariff.Usage{
		{Name: "data", Unit: tariff.Bytes, Rates: []tariff.Rate{{Price: tariff.Price{Per: 1}}}},
		{Name: "speed pack", Unit: tariff.Events, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 3 * eur, Per: 1}}}},
	}
	o.Allowances = []tariff.Allowance{
		{Name: "fair use", Unit: tariff.Bytes, Amount: 1000, Priority: -10, Every: &tariff.Period{Unit: tariff.Month, Count: 1}},
		{Name: "full speed", Unit: tariff.Bytes, Amount: 500, SoldBy: "speed pack", ValidFor: &tariff.Period{Unit: tariff.Day, Count: 30}},
	}
	o.Profile.UpBps, o.Profile.DownBps = 40_000_000, 100_000_000
	o.Profiles = []tariff.NamedProfile{{Name: "slow", Profile: tariff.Profile{UpBps: 2_000_000, DownBps: 2_000_000}}}
	o.Switches = []tariff.Switch{{When: []tariff.Condition{{Kind: tariff.AllowanceUsed, Allowance: "fair use"}, {Kind: tariff.AllowanceUsed, Allowance: "full speed"}}, Profile: "slow"}}
	return o
}

// A pack makes the line fast again for its volume, once for each sale, and pays when the rest
// is used up; what is left of it ends 30 days after the last one was bought.
func TestPacksAreBoughtByVolume(t *testing.T) {
	o := packs()
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 7*eur, o)
	r.login("s")
	start, used := r.now, uint64(0)
	r.acct(command.Start, "s", start, 0, 0)
	pack := func() int64 {
		if b := r.s.allowanceBucket(r.s.subscriptions.get("sub"), &o.Allowances[1]); b != nil {
			return b.Available()
		}
		return 0
	}
	for _, c := range []struct {
		buy     string
		refused command.Reason
		use     uint64
		left    int64 // of packs
		money   money.Amount
		profile string
	}{
		{"", 0, 900, 0, 7 * eur, ""},
		{"p1", 0, 0, 500, 4 * eur, ""},
		{"p1", 0, 300, 300, 4 * eur, ""}, // again: no second one
		{"", 0, 400, 0, 4 * eur, "slow"},
		{"p2", 0, 0, 500, 1 * eur, ""},
		{"p3", command.ReasonNoBalance, 100, 400, 1 * eur, ""},
	} {
		if c.buy != "" {
			r.want(c.buy, r.sell(c.buy, "speed pack", 1, "").Reason, c.refused)
		}
		used += c.use
		r.tick(60)
		r.acct(command.Interim, "s", start, r.now-start, used)
		r.want("left", pack(), c.left)
		r.want("money", r.available(), c.money)
		name, _ := r.s.profile(r.s.subscriptions.get("sub"), r.s.offeringAt("fair", r.now))
		r.want("profile", name, c.profile)
		r.want("the line's", r.s.sessions[journal.SessionKey{NAS: "nas", ID: "s", Start: start}].profile, c.profile)
		r.reloaded()
	}
	r.want("two at once", r.sell("p4", "speed pack", 2, "").Reason, command.ReasonOneByOne)
	r.want("given", r.sum(journal.KindGiven), 1000+2*500)
	r.acct(command.Stop, "s", start, r.now-start, used)
	r.tick(31 * 86400)
	r.acked()
	r.want("over", pack(), 0)
	r.grant(20*eur, 0, 0)
	r.want("bought anew", r.sell("p5", "speed pack", 1, "").Reason, command.ReasonNone)
	r.want("one", pack(), 500)
	b := r.s.allowanceBucket(r.s.subscriptions.get("sub"), &o.Allowances[1])
	b.T = charging.MaxValue - 499
	had := r.available()
	r.want("more than it can count", r.sell("p6", "speed pack", 1, "").Reason, command.ReasonFull)
	r.want("is not paid", r.available(), had)
}

// What is sold has no period, and is sold by events.
func TestPacksAreRefusedByName(t *testing.T) {
	for path, change := range map[string]func(a *tariff.Allowance){
		"allowances[1].sold_by": func(a *tariff.Allowance) { a.SoldBy = "data" },
		"allowances[1].every":   func(a *tariff.Allowance) { a.Every = &tariff.Period{Unit: tariff.Month, Count: 1} },
	} {
		o := packs()
		change(&o.Allowances[1])
		found := false
		for _, f := range append(tariff.Faults(o.Publishable()), tariff.Faults(o.Validate())...) {
			found = found || f.Path == path
		}
		if !found {
			t.Errorf("%s is not refused", path)
		}
	}
}
