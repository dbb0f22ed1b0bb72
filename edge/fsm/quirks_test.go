package fsm

import (
	"fmt"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// quirky is a request of now from a NAS that sends no date. in and out are megabytes.
func (r *region) quirky(q command.Quirks, status command.Status, seconds int64, in, out uint64) {
	r.t.Helper()
	r.apply(&command.Accounting{
		NAS: "nas", SessionID: "s", Login: "u", Giga: true, Status: status, Event: r.now, Seconds: seconds,
		In: in * megabyte, Out: out * megabyte, Details: command.Details{Present: true, Quirks: q},
	})
	r.reloaded()
}

func TestANASThatCountsFromZeroAfterEachStop(t *testing.T) {
	const first = "start 0 0 0, stop 60 60 100, "
	for _, c := range []struct {
		name, requests     string // as in playRequests
		megabytes, minutes int64
	}{
		{"rising minutes", first + "start 60 0 0, stop 120 120 140, start 120 0 0, stop 180 180 300", 540, 3},
		{"equal minutes", first + "start 60 0 0, stop 120 120 100, start 120 0 0, stop 180 180 100", 300, 3},
		{"an idle minute", first + "start 60 0 0, stop 120 120 0, start 120 0 0, stop 180 180 150", 250, 3},
		{"repeated Stops",
			first + "stop 61 60 100, start 61 0 0, stop 120 120 140, start 120 0 0, stop 121 120 140, stop 180 180 10", 250, 3},
		{"a lost Start", first + "stop 120 120 140, start 120 0 0, stop 180 180 200", 440, 3},
		{"a lost Stop", first + "start 60 0 0, start 120 0 0, stop 180 180 200", 300, 3},
		{"a last Stop without the idle time",
			first + "start 60 0 0, stop 120 120 140, start 120 0 0, stop 180 180 0, start 180 0 0, " +
				"stop 240 240 0, start 240 0 0, stop 300 120 0", 240, 5},
		{"each Stop has the time since its Start",
			first + "start 61 0 0, stop 121 60 100, start 122 0 0, stop 182 60 300", 500, 3},
		{"Interim-Updates", "start 0 0 0, interim 60 60 100, interim 120 120 140, stop 180 180 300", 300, 3},
		{"Interim-Updates, and a Stop without the idle time",
			"start 0 0 0, interim 120 120 500, interim 360 360 500, stop 420 120 500", 500, 6},
	} {
		t.Run(c.name, func(t *testing.T) {
			statuses := map[string]command.Status{"start": command.Start, "interim": command.Interim, "stop": command.Stop}
			for o, want := range map[*tariff.Offering]int64{hundred(): c.megabytes * 1000, perMinute(): c.minutes * money.Micro} {
				r := newRegion(t, 1000*eur, o)
				start := r.now
				for text := range strings.SplitSeq(c.requests, ", ") {
					var kind string
					var at, seconds int64
					var out uint64
					if _, err := fmt.Sscan(text, &kind, &at, &seconds, &out); err != nil {
						t.Fatal(err)
					}
					r.tick(start + at - r.now)
					r.quirky(command.Quirks{StopResets: true}, statuses[kind], seconds, 0, out)
				}
				r.want(o.ID, r.chargedAll(), want)
				r.want("refused", r.refused(), "[]")
			}
		})
	}
}

func TestASessionKeepsItsDirections(t *testing.T) {
	for _, c := range []struct {
		name         string
		first, later bool // the NAS is said to reverse them
		up, down     uint64
	}{
		{"reversed", true, true, 20, 200},
		{"the setting comes during the session", false, true, 200, 20},
		{"the setting goes during the session", true, false, 20, 200},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRegion(t, 1000*eur, hundred())
			r.quirky(command.Quirks{Reversed: c.first}, command.Start, 0, 0, 0)
			r.tick(60)
			r.quirky(command.Quirks{Reversed: c.first}, command.Interim, 60, 100, 10)
			r.tick(60)
			r.quirky(command.Quirks{Reversed: c.later}, command.Stop, 120, 200, 20)
			m := r.s.bySessionID.first("nas", "s").Meter
			r.want("up", m.In, c.up*megabyte)
			r.want("down", m.Out, c.down*megabyte)
			r.want("charged", r.chargedAll(), 220_000)
		})
	}
}

func TestANewProfileHasTheSpeedsThatItReplaces(t *testing.T) {
	o := hundred()
	o.Usage[0].Rates[0].Price = tariff.Price{Amount: 0, Per: 1}
	r := newRegion(t, 0, o)
	report := func(status command.Status) { r.quirky(command.Quirks{NamesSpeeds: true}, status, r.now-t0, 0, 0) }
	capAt := func(mbit int64) {
		r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: o.ID, SpeedCap: mbit * 1e6})
		r.reloaded()
	}
	settle := func(outcome command.EffectOutcome, from, to int64) {
		t.Helper()
		queued := r.s.Effects(10)
		if len(queued) != 1 || queued[0].OldUpBps != from*1e6 || queued[0].OldDownBps != from*1e6 || queued[0].DownBps != to*1e6 {
			t.Fatalf("queued %+v, want one from %d to %d Mbit/s", queued, from, to)
		}
		r.ok(&command.EffectsDone{Done: []command.EffectResult{{ID: queued[0].ID, Outcome: outcome}}})
	}
	report(command.Start)
	capAt(5)
	capAt(2) // it waits for the first
	settle(command.EffectDone, 100, 5)
	settle(command.EffectFailed, 5, 2)
	r.tick(60)
	report(command.Interim)
	settle(command.EffectDone, 5, 2)
	capAt(0)
	settle(command.EffectDone, 2, 100)
	r.want("queued at the end", r.s.EffectsQueued(), 0)
}

func TestRecordsHaveTheBlocksOfANetmaskAndOfTheNAS(t *testing.T) {
	for _, c := range []struct {
		name string
		kind feed.SettingKind
		line string
		ppp  bool
		want []string
	}{
		{"a netmask on PPP", kindSubscription, "Framed-IP-Netmask = 255.255.255.248", true, []string{"203.0.113.32/29"}},
		{"on IPoE it is the shared network", kindSubscription, "Framed-IP-Netmask = 255.255.255.248", false, nil},
		{"so is a short one", kindSubscription, "Framed-IP-Netmask = 255.255.255.0", true, nil},
		{"one address", kindSubscription, "Framed-IP-Netmask = 255.255.255.255", true, nil},
		{"a route of the NAS", kindNAS, "Framed-Route = 198.51.100.0/24", false, []string{"198.51.100.0/24"}},
		{"a vendor's address", kindSubscription, "Alc-Ipv6-Address = 2001:db8::7", false, []string{"2001:db8::7/128"}},
	} {
		r := newRegion(t, 10*eur, perGigabyte())
		r.putSetting(c.kind, map[feed.SettingKind]string{kindSubscription: "sub", kindNAS: "nas"}[c.kind], `{"attributes":["`+c.line+`"]}`)
		start := r.now
		for _, status := range []command.Status{command.Start, command.Stop} {
			report := datedReport(status, start, r.now)
			report.FramedIP, report.Details.PPP = "203.0.113.33", c.ppp
			r.ok(report)
			r.tick(60)
		}
		remarks := r.lastRemarks()
		r.want(c.name, remarks.Networks(), c.want)
	}
}
