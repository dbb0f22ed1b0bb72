package fsm

import (
	"fmt"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// hundred is a line of 100 Mbit/s at 1.00 a GB.
func hundred() *tariff.Offering {
	o := perGigabyte()
	o.Usage = tariff.PerUnit(tariff.Bytes, money.Micro, 1_000_000_000)
	o.Profile.UpBps, o.Profile.DownBps = 100_000_000, 100_000_000
	return o
}

// playRequests sends the dated requests of one session id. Each is "KIND at time MB": its kind, the second at which it
// arrives, its session time and its counter. The kind "late" is an Interim-Update that is dated by its session time, and
// "ahead" one of a clock that was set an hour forward.
func (r *region) playRequests(requests string) {
	r.t.Helper()
	start := r.now
	for text := range strings.SplitSeq(requests, ", ") {
		var kind string
		var at int64
		c := command.Accounting{NAS: "nas", SessionID: "s", Login: "u", Giga: true, Status: command.Interim}
		if _, err := fmt.Sscan(text, &kind, &at, &c.Seconds, &c.Out); err != nil {
			r.t.Fatalf("%q: %v", text, err)
		}
		r.tick(start + at - r.now)
		c.Out, c.Event, c.Details = c.Out*megabyte, r.now, command.Details{Present: true, Dated: true}
		switch kind {
		case "start":
			c.Status = command.Start
		case "stop":
			c.Status = command.Stop
		case "late":
			c.Event = start + c.Seconds
		case "ahead":
			c.Event = start + c.Seconds + 3600
		case "again": // a Stop that is sent again with its first date
			c.Status, c.Event = command.Stop, start+420
		}
		r.apply(&c)
		r.reloaded()
	}
}

// refused lists the megabytes and seconds of the entries of implausible usage.
func (r *region) refused() (list []string) {
	for i := range r.entries {
		if e := &r.entries[i]; e.IsImplausible() {
			list = append(list, fmt.Sprintf("%dMB %ds", (e.Usage.InOctets+e.Usage.OutOctets)/megabyte, e.Usage.Seconds))
		}
	}
	return list
}

func (r *region) chargedAll() money.Amount {
	r.ok(&command.CutAll{Limit: 100})
	return r.sum(journal.KindCharge) + r.sum(journal.KindOverrun)
}

func TestCountersBeyondTheLine(t *testing.T) {
	const begin = "start 0 0 0, interim 60 60 100, "
	unlimited := func(o *tariff.Offering) { o.Profile.UpBps, o.Profile.DownBps = 0, 0 }
	for _, c := range []struct {
		name, requests string
		plan           func(*tariff.Offering)
		charged        int64 // MB
		refused        string
	}{
		{"one wild report",
			begin + "interim 120 120 900000200, interim 180 180 300, stop 240 240 400", nil, 400, "[900000100MB 0s]"},
		{"it is repeated, also late",
			begin + "interim 120 120 900000200, late 125 120 900000200, interim 180 180 300, " +
				"late 190 120 900000200, stop 240 240 400", nil, 400, "[900000100MB 0s]"},
		{"two wild reports", begin + "interim 120 120 900000200, interim 180 180 900000300, stop 240 240 400",
			nil, 400, "[900000100MB 0s]"},
		{"a counter that jumps for good",
			begin + "interim 120 120 900000200, interim 180 180 900000300, stop 240 240 900000400",
			nil, 300, "[900000100MB 0s]"},
		{"all bits", begin + "interim 120 120 18446744073709, stop 180 180 300", nil, 300, "[1152921504606MB 0s]"},
		{"a spike that a port could carry",
			begin + "interim 120 120 4500, interim 180 180 300, stop 240 240 400", nil, 400, "[4200MB 0s]"},
		{"a spike before a Stop without counters",
			begin + "interim 120 120 4500, stop 180 180 0", nil, 100, "[4400MB 0s]"},
		{"a wild first report", "start 0 0 0, interim 60 60 900000100, stop 120 120 200", nil, 200, "[900000100MB 0s]"},
		{"the same without a Start", "interim 60 60 900000100, stop 120 120 200", nil, 200, "[900000100MB 0s]"},
		{"a wild Stop", begin + "stop 120 120 900000200, stop 121 120 900000200", nil, 100, "[900000100MB 0s]"},
		{"a Stop that a port could carry", begin + "stop 120 120 4500, stop 121 120 4500", nil, 1600, "[2900MB 0s]"},
		{"a wild report of a buried session",
			begin + "stop 120 120 200, late 9000 180 900000300", nil, 200, "[900000100MB 0s]"},
		{"no speed",
			begin + "interim 120 120 50000, interim 180 180 900000300, stop 240 240 400", unlimited, 400, "[900000200MB 0s]"},

		{"bursts", begin + "interim 120 120 1600, stop 180 180 3100", nil, 3100, "[]"},
		{"lost reports", begin + "stop 3660 3660 45100", nil, 45100, "[]"},
		{"counters that are refreshed rarely",
			begin + "interim 1800 1800 100, interim 3600 3600 100, stop 3660 3660 45100", nil, 45100, "[]"},
		{"counters only in the Stop", "start 0 0 0, interim 3600 3600 0, stop 3660 3660 45000", nil, 45000, "[]"},
		{"a session time that stands still", begin + "interim 660 60 7600, stop 1260 60 15100", nil, 15100, "[]"},
		{"a NAS that applies no speed",
			begin + "interim 120 120 7100, interim 180 180 7200, stop 240 240 14200", nil, 14200, "[]"},
		{"10 Gbit/s without a speed", begin + "interim 120 120 75100, stop 180 180 150100", unlimited, 150100, "[]"},
		{"a plan of 100 Gbit/s",
			begin + "stop 120 120 750100", func(o *tariff.Offering) { o.Profile.DownBps = 100e9 }, 750100, "[]"},
		{"a faster profile", begin + "stop 120 120 75100", func(o *tariff.Offering) {
			o.Profiles = []tariff.NamedProfile{{Name: "turbo", Profile: tariff.Profile{UpBps: 10e9, DownBps: 10e9}}}
		}, 75100, "[]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := hundred()
			if c.plan != nil {
				c.plan(o)
			}
			r := newRegion(t, 1000*eur, o)
			r.playRequests(c.requests)
			r.want("charged", r.chargedAll(), c.charged*1000)
			r.want("refused", r.refused(), c.refused)
		})
	}
}

func TestTheSpeedOfTheLoginStillCountsAfterADowngrade(t *testing.T) {
	fast, slow := hundred(), hundred()
	fast.ID, fast.Profile.DownBps = "fast", 10e9
	r := newRegion(t, 1000*eur, fast, slow)
	c := command.Accounting{NAS: "nas", SessionID: "s", Login: "u", Giga: true, Status: command.Start, Event: r.now}
	c.Details = command.Details{Present: true, Dated: true}
	r.ok(&c)
	r.tick(30)
	r.feed(feed.KindOrder, "down", &feed.Order{ID: "down", Subscription: "sub", Action: feed.ActionChange, Offering: slow.ID})
	r.tick(30)
	r.want("plan", r.s.subscriptions.get("sub").Offering, slow.ID)
	c.Status, c.Event, c.Seconds, c.Out = command.Stop, r.now, 60, 40_000*megabyte
	r.ok(&c)
	r.want("charged", r.chargedAll(), 40*eur)
}

func TestOneIDIsOneSession(t *testing.T) {
	const idle = "start 0 0 0, interim 120 120 500, interim 360 360 500, "
	for _, c := range []struct {
		name, requests     string
		megabytes, minutes int64
		refused            string
		open               int
	}{
		{"a Stop without the idle time", idle + "stop 420 120 500", 500, 6, "[]", 0},
		{"it is repeated, also days later",
			idle + "stop 420 120 500, again 425 120 500, again 200000 120 500", 500, 6, "[]", 0},
		{"it has no counters", idle + "stop 420 120 0, again 425 120 0", 500, 6, "[]", 0},
		{"the session has no counters", "start 0 0 0, interim 300 300 0, stop 600 120 0", 0, 5, "[]", 0},
		{"a time that begins again",
			idle + "interim 420 60 600, interim 480 120 700, stop 540 180 800", 800, 9, "[]", 0},
		{"a clock step and a late report",
			"start 0 0 0, interim 60 60 1000, ahead 230 120 2000, ahead 240 180 3000", 3000, 3, "[]", 1},
		{"an id that is given again", idle + "start 400 0 0, stop 520 120 500", 1000, 8, "[]", 0},
		{"the same, and its Start is lost", idle + "stop 520 120 200", 700, 8, "[]", 1},
		{"a wild time", idle + "interim 420 9000000 600, stop 480 480 700", 700, 8, "[0MB 8999580s]", 0},
		{"a time that jumps for good",
			idle + "interim 420 7620 600, interim 480 7680 700, stop 540 7740 800", 800, 9, "[0MB 7200s]", 0},
		{"a Stop with a wild time",
			idle + "stop 420 4000000000 600, again 425 4000000000 600", 600, 7, "[0MB 3999999580s]", 0},
		{"Stop and Start with each minute's bytes",
			"start 0 0 0, stop 60 60 100, start 60 0 0, stop 120 120 40, start 120 0 0, " +
				"stop 121 120 40, stop 180 180 160, start 180 0 0, stop 240 240 0", 300, 4, "[]", 0},
		{"Stop and Start with all bytes",
			"start 0 0 0, stop 60 60 100, start 60 0 0, stop 120 120 140, start 120 0 0, stop 180 180 300",
			300, 3, "[]", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			for o, want := range map[*tariff.Offering]int64{hundred(): c.megabytes * 1000, perMinute(): c.minutes * money.Micro} {
				r := newRegion(t, 1000*eur, o)
				r.playRequests(c.requests)
				r.want(o.ID, r.chargedAll(), want)
				r.want("refused", r.refused(), c.refused)
				r.want("open sessions", r.s.Count().Open, c.open)
			}
		})
	}
}

func TestAWildRecordOfAFileIsKeptForCorrection(t *testing.T) {
	r := newRegion(t, 1000*eur, hundred())
	r.tick(600)
	for _, c := range []struct {
		seconds   int64
		gigabytes uint64
		want      ImportCheck
	}{{60, 7, ImportOK}, {60, 100, ImportBadCounters}, {0, 100, ImportOK}, {0, 900_000, ImportBadCounters}} {
		stop := &command.Accounting{
			NAS: "nas", SessionID: fmt.Sprint(c), Login: "u", Status: command.Stop, Event: r.now, Seconds: c.seconds,
			Out: c.gigabytes * 1000 * megabyte, Giga: true,
		}
		r.want(stop.SessionID, r.s.CheckImport(stop, 86400), c.want)
		if c.want == ImportOK {
			r.ok(stop)
		}
	}
	r.want("charged", r.chargedAll(), 107*eur)
}

func TestWildFlowsAreNotCharged(t *testing.T) {
	r := exporting(t, 10*eur)
	for _, bytes := range []uint64{megabyte, 900_000_000 * megabyte, megabyte} {
		r.tick(60)
		r.ok(r.batch(flow("world", r.now, bytes)))
	}
	r.want("left", r.available(), 8*eur)
	r.want("refused", r.refused(), "[900000000MB 0s]")
}
