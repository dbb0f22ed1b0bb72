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

// package2 is internet without a price of use, and calls on the same money: 0.06 a minute at
// home, 0.60 far away. At zero balance far calls stop, at a negative one the internet slows.
func package2() *tariff.Offering {
	cents := func(n int64) tariff.Price { return tariff.Price{Amount: eur / 100 * money.Amount(n), Per: 60} }
	return &tariff.Offering{
		ID: "package", Version: 1, Name: "Home and talk", Currency: "EUR", Service: "internet", Services: []string{"voice", "tv"},
		Usage: []tariff.Usage{
			{Name: "data", Unit: tariff.Bytes, Rates: []tariff.Rate{{Price: tariff.Price{Per: 1}}}},
			{Name: "calls", Service: "voice", Unit: tariff.Seconds,
				Destinations: []tariff.Destination{{Zone: "home", Prefixes: []string{"+49"}}, {Zone: "far", Prefixes: []string{"+1"}}},
				Rates:        []tariff.Rate{{Zone: "home", Price: cents(6)}, {Zone: "far", Price: cents(60)}}},
		},
		Profile: tariff.Profile{SessionLimit: 1, InterimSeconds: 60, UpBps: 8_000_000, DownBps: 8_000_000},
		Profiles: []tariff.NamedProfile{
			{Name: "slow", Profile: tariff.Profile{UpBps: 1_000_000, DownBps: 1_000_000}},
			{Name: "near", Service: "voice", Profile: tariff.Profile{BarZones: []string{"far"}}},
			{Name: "two lines", Service: "voice", Profile: tariff.Profile{SessionLimit: 2}},
		},
		Switches: []tariff.Switch{
			{When: []tariff.Condition{{Kind: tariff.BalanceZero}}, Profile: "near"},
			{When: []tariff.Condition{{Kind: tariff.BalanceNegative}}, Profile: "slow"},
		},
		Reservation: tariff.Reservation{TTLSeconds: 180}, Overrun: tariff.Owed,
	}
}

// places registers a NAS of each sort beside "nas", which says nothing.
func (r *region) places() {
	for i, n := range []feed.NAS{{ID: "gateway", Service: "voice"}, {ID: "both", Calls: "voice"}, {ID: "cinema", Service: "cinema"}, {ID: "bng", Service: "internet"}, {ID: "head-end", Service: "tv"}} {
		n.Address, n.Vendor = fmt.Sprintf("127.0.3.%d", i+1), "generic"
		r.feed(feed.KindNAS, n.ID, &n)
	}
}

func (r *region) ask(nas, id, called string) command.Result {
	return r.apply(&command.Reserve{NAS: nas, Key: ReserveKey(nas, id, "100", "", "u"), SessionID: id, Login: "u", CallingStation: "100", Called: called})
}

func (r *region) tell(status command.Status, nas, id, called string, start int64, octets uint64) {
	r.t.Helper()
	r.apply(&command.Accounting{
		NAS: nas, SessionID: id, Login: "u", Status: status, Event: r.now, Seconds: r.now - start, Out: octets, Giga: true, CallingStation: "100", Called: called,
	})
}

// effects are what is queued, and takes it off.
func (r *region) effects() string {
	var out []string
	var done []command.EffectResult
	for _, e := range r.s.Effects(100) {
		what := fmt.Sprint("limit ", e.Limit)
		switch e.Kind {
		case EffectDisconnect:
			what = "end"
		case EffectProfile:
			what = fmt.Sprint(e.DownBps / 1000)
		}
		out = append(out, e.Session.ID+" "+what)
		done = append(done, command.EffectResult{ID: e.ID})
	}
	r.apply(&command.EffectsDone{Done: done})
	return strings.Join(out, ", ")
}

// records are what was used, by service and component.
func (r *region) records() string {
	var out []string
	for _, e := range r.entries {
		if u := e.Usage; u != nil {
			line := fmt.Sprintf("%s %s %ds", e.Session.ID, u.Service, u.Seconds)
			for _, p := range u.Parts {
				line += " " + p.Component + "/" + p.Zone
			}
			if e.Kind == journal.KindQuarantine {
				line += " (" + e.Detail + ")"
			}
			out = append(out, line)
		}
	}
	return strings.Join(out, "; ")
}

// Which service a session is of is the same at the login, with its reports, and where the
// Start was lost.
func TestTheServiceOfASession(t *testing.T) {
	if err := package2().Publishable(); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		nas, called string
		login       command.Reason
		record      string // of a session of 30 s
	}{
		{"nas", "", command.ReasonNone, "internet 30s"},
		{"nas", "+1555", command.ReasonNone, "internet 30s"}, // it never gives calls: a dialled-in line's own number, an address of digits
		{"bng", "", command.ReasonNone, "internet 30s"},
		{"both", "", command.ReasonNone, "internet 30s"},
		{"both", "+1555", command.ReasonNone, "voice 30s calls/far"},
		{"gateway", "+4930", command.ReasonNone, "voice 30s calls/home"},
		{"gateway", "", command.ReasonDestination, "voice 30s (no number is called)"},
		{"head-end", "", command.ReasonNone, "tv 30s"},
		{"cinema", "", command.ReasonService, "cinema 30s (the offering has no service cinema)"},
	} {
		for _, status := range []command.Status{command.Start, command.Interim, command.Stop} { // the first that arrives
			r := newRegion(t, 10*eur, package2())
			r.places()
			r.entries = nil
			at := fmt.Sprintf("%s, %q from %d on", c.nas, c.called, status)
			r.want(at, r.s.FindLogin("u", c.nas, c.called).Reason == command.ReasonService, c.login == command.ReasonService)
			r.want(at, r.ask(c.nas, "x", c.called).Reason, c.login)
			start := r.now
			if status == command.Start {
				r.tell(status, c.nas, "x", c.called, start, 0)
			}
			r.reloaded()
			r.tick(15)
			if status != command.Stop {
				r.tell(command.Interim, c.nas, "x", c.called, start, 1000)
			}
			cut := r.effects()
			r.reloaded()
			r.tick(15)
			r.tell(command.Stop, c.nas, "x", c.called, start, 2000)
			r.want(at, r.records(), "x "+c.record)
			r.want(at, cut == "x end", c.login != command.ReasonNone && status != command.Stop)
			r.want(at, r.s.Count().Reservations+len(r.s.subscriptions.get("sub").seldom().aside), 0)
		}
	}
}

// A gateway that names the number at the login only: what the login was answered for holds.
func TestTheLoginSaysTheService(t *testing.T) {
	r := newRegion(t, 10*eur, package2())
	r.places()
	r.ask("both", "x", "+1555")
	r.reloaded()
	start := r.now
	r.tick(30)
	r.tell(command.Stop, "both", "x", "", start, 0)
	r.want("record", r.records(), "x voice 30s calls/far")
	r.want("charged", r.sum(journal.KindCharge), 300_000)
}

// Each service has its own sessions: one line of internet, two calls, and no login ends one
// of another service on the same line.
func TestServicesBesideEachOther(t *testing.T) {
	r := newRegion(t, 10*eur, package2())
	r.places()
	for _, c := range []struct {
		id, called string
		want       command.Reason
		open       int
	}{
		{"net", "", command.ReasonNone, 1},
		{"c1", "+491", command.ReasonNone, 2},
		{"c2", "+492", command.ReasonNone, 3},
		{"again", "", command.ReasonNone, 3}, // the line logs in anew: its Stop was lost
	} {
		r.want(c.id, r.ask("both", c.id, c.called).Reason, c.want)
		r.reloaded()
		r.tell(command.Start, "both", c.id, c.called, r.now, 0)
		r.want("open after "+c.id, r.s.Count().Open, c.open)
	}
	// Reserved, not begun: both calls have ended, and two more are asked for at another line.
	start := r.now
	r.tick(1)
	r.tell(command.Stop, "both", "c1", "+491", start, 0)
	r.tell(command.Stop, "both", "c2", "+492", start, 0)
	for i, want := range []command.Reason{command.ReasonNone, command.ReasonNone, command.ReasonSessionLimit} {
		r.want(fmt.Sprint("call ", i), r.ask("gateway", fmt.Sprint("d", i), "+49").Reason, want)
		r.reloaded()
	}
	r.want("the replica knows it", r.s.FindLogin("u", "both", "").MustReserve, true)
	r.tick(300)
	r.want("after their time", r.ask("gateway", "e", "+49").Reason, command.ReasonNone)
}

// Worked by hand: 2.40 are 240 s of a far call at 0.01; the reservation lives 180 s, so that
// much is held. With nothing left far calls are refused and the one that runs is ended; the
// internet goes on as it is. Cut off, the region lends for a call at home: 60 s of it are
// 0.06 that the subscriber has not, and the internet, it alone, slows until he pays.
func TestAtZeroFarCallsStopAndBelowTheInternetSlows(t *testing.T) {
	r := newRegion(t, 2_400_000, package2())
	r.places()
	r.grant(2_400_000, 0, eur)
	start := r.now
	r.ask("nas", "net", "")
	r.tell(command.Start, "nas", "net", "", start, 0)
	r.want("a far call", r.ask("gateway", "far", "+1555").LimitUnits, 180)
	r.want("held", r.s.buckets.get("a/cash").H, 1_800_000)
	r.tell(command.Start, "gateway", "far", "+1555", start, 0)
	for _, c := range []struct {
		seconds int64
		effects string
	}{{60, ""}, {120, "far limit 240"}, {180, ""}, {240, "far end"}} {
		r.tick(60)
		r.reloaded()
		r.tell(command.Interim, "nas", "net", "", start, uint64(c.seconds)*1000)
		r.tell(command.Interim, "gateway", "far", "+1555", start, 0)
		r.want(fmt.Sprintf("told after %d s", c.seconds), r.effects(), c.effects)
	}
	r.tell(command.Stop, "gateway", "far", "+1555", start, 0)
	r.want("left", r.available(), 0)
	r.want("another far call", r.ask("gateway", "y", "+1555").Reason, command.ReasonBarredZone)
	r.want("a call at home", r.ask("gateway", "z", "+49").Reason, command.ReasonNoBalance)
	r.ok(&command.SetMode{Mode: command.Isolated})
	r.want("a far call on loan", r.ask("gateway", "y", "+1555").Reason, command.ReasonBarredZone)
	r.want("a call at home on loan", r.ask("gateway", "home", "+49").LimitUnits, 180)
	call := r.now
	r.tell(command.Start, "gateway", "home", "+49", call, 0)
	r.tell(command.Interim, "nas", "net", "", start, 300_000)
	r.want("told at zero", r.effects(), "")
	r.tick(60)
	r.tell(command.Interim, "gateway", "home", "+49", call, 0)
	r.tell(command.Interim, "nas", "net", "", start, 360_000)
	r.want("told below zero", r.effects(), "net 1000")
	r.grant(5*eur, 0, eur)
	r.tell(command.Interim, "gateway", "home", "+49", call, 0)
	r.tell(command.Interim, "nas", "net", "", start, 360_001)
	r.want("told with money", r.effects(), "net 8000")
	r.want("a far call with money", r.ask("gateway", "more", "+1555").Reason, command.ReasonNone)
	r.tell(command.Stop, "gateway", "home", "+49", call, 0)
	r.tell(command.Stop, "nas", "net", "", start, 360_001)
	r.want("paid", r.sum(journal.KindCharge), 2_460_000)
	r.want("overrun", r.sum(journal.KindOverrun), 0)
}

// A change to an offering without calls ends them: what was used before it has its price,
// what comes after is recorded and has none.
func TestAServiceThatIsGone(t *testing.T) {
	r := newRegion(t, 10*eur, package2(), perGigabyte())
	r.places()
	r.ask("gateway", "x", "+1555")
	start := r.now
	r.tell(command.Start, "gateway", "x", "+1555", start, 0)
	r.tick(60)
	r.tell(command.Interim, "gateway", "x", "+1555", start, 0)
	r.order("o", feed.Order{Action: feed.ActionChange, Offering: "volume"})
	r.reloaded()
	r.tick(60)
	r.tell(command.Interim, "gateway", "x", "+1555", start, 0)
	r.want("told", r.effects(), "x end")
	r.tick(20)
	r.tell(command.Stop, "gateway", "x", "+1555", start, 0)
	r.want("records", r.records(), "x voice 60s calls/far; x voice 80s (the offering has no service voice)")
	r.want("charged", r.sum(journal.KindCharge), 600_000)
	r.want("held", r.s.buckets.get("a/cash").H, 0)
}
