package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func TestAnOfflineRegionCarriesOutAScheduledOrder(t *testing.T) {
	const lastEvening = 1801435500 // 31 January 2027, 23:45 in Berlin
	end := feed.Standby{ID: "order", At: lastEvening, Cause: "customer"}
	change := feed.Standby{ID: "order", At: lastEvening, Offering: "small"}
	mode := func(m command.Mode) func(*region) { return func(r *region) { r.apply(&command.SetMode{Mode: m}) } }
	until := func(at string) func(*region) { return func(r *region) { r.until(at) } }
	send := func(c feed.Standby) func(*region) {
		return func(r *region) { r.setJSON(feed.StandbySetting, "sub", c) }
	}
	withdraw := func(r *region) {
		ref := feed.SettingRef{Kind: feed.StandbySetting, Region: "north", Key: "sub"}
		r.feed(feed.KindOperator, ref.ID(), ref.Row(""))
	}
	level := func(n uint64) func(*region) { return func(r *region) { r.s.Level = n } }
	rise := func(r *region) { r.ok(&command.SetLevel{Level: command.LevelStandby}) }
	centre := func(r *region) { r.feed(feed.KindOrder, change.ID, new(change.Order("sub"))) }
	isolated, due := mode(command.Isolated), until("2027-01-31T22:45:00Z")
	offline := func(r *region) {
		if r.s.seconds() < lastEvening-6*86400 {
			r.until("2027-01-25T22:45:00Z")
		}
		isolated(r)
	}
	unknown, later := change, end
	unknown.Offering, later.At = "unknown", lastEvening+28*86400

	type steps = []func(*region)
	for name, c := range map[string]struct {
		steps    steps
		results  string
		february money.Amount
	}{
		"an end":                       {steps{send(end), offline, (*region).reload, due}, "order ", 0},
		"a change, which then arrives": {steps{send(change), offline, due, centre}, "order ", 31 * eur},
		"online, the centre decides":   {steps{send(end), due}, "", 62 * eur},
		"the link is lost just then":   {steps{send(end), due, mode(command.Degraded), until("2027-01-31T22:46:00Z")}, "order ", 0},
		"a later outage":               {steps{send(end), until("2027-02-01T02:00:00Z"), offline}, "", 62 * eur},
		"an outage of over a week":     {steps{send(end), until("2027-01-24T22:00:00Z"), isolated, due}, "", 62 * eur},
		"withdrawn":                    {steps{send(end), withdraw, offline, due}, "", 62 * eur},
		"postponed":                    {steps{send(end), send(later), offline, due}, "", 62 * eur},
		"a copy that arrives late":     {steps{offline, due, send(end)}, "", 62 * eur},
		"a refusal is not reported":    {steps{send(unknown), offline, due}, "", 62 * eur},
		"level 9":                      {steps{level(9), send(end), offline, due}, "", 62 * eur},
		"the level rises meanwhile":    {steps{level(9), send(end), offline, rise, due}, "order ", 0},
	} {
		t.Run(name, func(t *testing.T) {
			big, small := threeFees("big", 62*eur), threeFees("small", 31*eur)
			big.Recurring, big.Promotions, big.OneTime = big.Recurring[:1], nil, nil
			small.Recurring, small.Promotions, small.OneTime = small.Recurring[:1], nil, nil
			r := newRegion(t, 300*eur, big, small)
			r.apply(&command.SetMode{Mode: command.Connected})
			r.entries = nil
			for _, step := range c.steps {
				step(r)
			}
			r.until("2027-02-03T09:00:00Z")
			r.want("results", r.answers(), c.results)
			r.want("February's fee", r.sum(journal.KindRecurring), c.february)
		})
	}
}

func TestAnUnpaidServiceChangesAtMidnightInAnOfflineRegion(t *testing.T) {
	const lastEvening = 1801435500 // 31 January 2027, 23:45 in Berlin
	big, small := threeFees("big", 6200*eur), threeFees("small", 31*eur)
	big.Recurring, big.Promotions, big.OneTime = big.Recurring[:1], nil, nil
	small.Recurring, small.Promotions, small.OneTime = small.Recurring[:1], nil, nil
	r := newRegion(t, 40*eur, big, small)
	r.apply(&command.SetMode{Mode: command.Connected})
	r.entries = nil
	r.setJSON(feed.StandbySetting, "sub", feed.Standby{ID: "order", At: lastEvening, Offering: "small"})
	r.until("2027-01-25T22:45:00Z")
	r.apply(&command.SetMode{Mode: command.Isolated})
	r.until("2027-01-31T22:45:00Z")
	r.until("2027-01-31T22:59:00Z")
	r.want("results before midnight", r.answers(), "")
	r.reload()
	r.until("2027-01-31T23:00:00Z")
	r.want("results at midnight", r.answers(), "order ")
	r.until("2027-02-03T09:00:00Z")
	r.want("February's fee, and none for January", r.sum(journal.KindRecurring), 31*eur)
}

// Both plans cost 1.00 or 2.00 a day, by the year and without a refund. The first is paid until 15 January 2028.
func TestAPlanChangeAtEitherEndOfAPauseIsInThePause(t *testing.T) {
	const day = 86400
	const start, end = january + 375*day, january + 385*day
	for name, c := range map[string]struct {
		at      int64
		mode    command.Mode
		charged string
	}{
		"at its start, offline": {start, command.Isolated, ""},
		"at its end, offline":   {end, command.Isolated, "large"},
		"at its end, online":    {end, command.Connected, "large"},
	} {
		small, large := including("small", "", 0), including("large", "", 0)
		small.Recurring, large.Recurring = tariff.EachDays(365*eur, 365), tariff.EachDays(730*eur, 365)
		r := newRegion(t, 2000*eur, small, large)
		r.apply(&command.SetMode{Mode: command.Connected})
		r.reach(start - day)
		change := feed.Standby{ID: "order", At: c.at, Offering: "large"}
		r.pause("trip", start, end)
		r.setJSON(feed.StandbySetting, "sub", change)
		r.reach(c.at - day)
		r.apply(&command.SetMode{Mode: c.mode})
		r.entries = nil
		r.reach(c.at)
		r.tick(2)
		r.feed(feed.KindOrder, change.ID, new(change.Order("sub")))
		r.tick(2)
		var charged string
		for _, e := range r.entries {
			if e.Kind == journal.KindRecurring {
				charged += e.Offering
			}
		}
		r.want(name, charged, c.charged)
	}
}
