package fsm

import (
	"bytes"
	"os"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// details are random details for the commands of TestReplicasAgreeWhateverComes.
func (w *twins) details() command.Details {
	if w.a.Level < command.LevelIdentity || w.rng.IntN(4) == 0 {
		return command.Details{}
	}
	class, _ := w.sub()
	return command.Details{
		Present: true, Attributes: command.Attributes{NASIdentifier: pick(w, "", "ap-a", "ap-a", "ap-b")},
		Subscription: pick(w, "", "", "", class), Parent: pick(w, "", "", "", "", "", "x", "p"), IsService: w.rng.IntN(2) == 0,
		Delay: pick[uint32](w, 0, 0, 0, 40), Dated: w.rng.IntN(2) == 0, HasDelay: w.rng.IntN(2) == 0,
		RaisesVolume: w.rng.IntN(2) == 0, RaisesTime: w.rng.IntN(2) == 0,
	}
}

func (w *twins) endSession() command.Command {
	c := &command.EndSession{Clear: w.rng.IntN(2) == 0}
	if keys := w.a.sessionKeys(); len(keys) > 0 {
		c.Session = pick(w, keys...)
	}
	return c
}

func dualStack() command.Details {
	return command.Details{Present: true, RaisesVolume: true, Attributes: command.Attributes{
		NASIdentifier: "BRAS One", NASIP: "192.0.2.1", NASIPv6: "2001:db8::1", NASPort: "7", NASPortID: "eth0",
		FramedIPv6: "2001:db8:1::2", FramedPrefix: "2001:db8:1::/64", DelegatedPrefix: "2001:db8:100::/56",
	}}
}

// onlineNow logs "u" in and starts a session whose accounting has another User-Name.
func (r *region) onlineNow(id string) journal.SessionKey {
	r.t.Helper()
	r.apply(&command.Reserve{NAS: "nas", Key: ReserveKey("nas", id, "", "", "u"), SessionID: id, Login: "u", CallingStation: "aa", Details: dualStack()})
	r.apply(&command.Accounting{NAS: "nas", SessionID: id, Login: "U@isp", Status: command.Start, Event: r.now, CallingStation: "aa", Details: dualStack()})
	return journal.SessionKey{NAS: "nas", ID: id, Start: r.now}
}

func TestStaffDisconnectAndClearASession(t *testing.T) {
	r := newRegion(t, 10*eur, perGigabyte())
	key := r.onlineNow("s")
	want := Sent{Attributes: dualStack().Attributes, UserName: "U@isp", Known: true}
	r.want("the view", r.s.OnlineOf("sub")[0].Sent, want)

	r.ok(&command.EndSession{Session: key})
	r.want("asked twice", r.apply(&command.EndSession{Session: key}).Code, command.Repeated)
	effects := r.s.Effects(9)
	r.want("effects", effects, []Effect{{ID: 1, Kind: EffectDisconnect, Session: key, Login: "u", Sent: want, CallingStation: "aa"}})
	r.want("open until its Stop", r.s.Count().Open, 1)

	r.ok(&command.EndSession{Session: key, Clear: true})
	r.want("open after it is cleared", r.s.Count().Open, 0)
	r.want("available", r.available(), 10*eur)
	r.want("cleared twice", r.apply(&command.EndSession{Session: key, Clear: true}).Reason, command.ReasonUnknown)
}

// Format 9 has the details of a session, a reservation and an effect. Format 10 adds credit limits and pauses.
func TestDumpWithDetails(t *testing.T) {
	r := newRegion(t, 10*eur, perGigabyte())
	r.lowerLevel(command.LevelIdentity)
	r.ok(&command.EndSession{Session: r.onlineNow("s")})
	r.ok(&command.Reserve{NAS: "nas", Key: ReserveKey("nas", "t", "", "", "u"), SessionID: "t", Login: "u", CallingStation: "aa", Details: dualStack()})
	old, err := os.ReadFile("testdata/dump-9.golden")
	r.want("format 9 is read", err, nil)
	loaded, err := Load(old)
	r.want("format 9 is loaded", err, nil)
	r.want("format 9 has the same state", loaded.Hash(), r.s.Hash())
	r.lease(feed.Lease{Granted: 10 * eur, CreditLimit: 4 * eur, Postpaid: true})
	r.pause("trip", 0, r.now+86400)
	r.tick(1)
	const path = "testdata/dump-10.golden"
	if *rewrite {
		r.want("written", os.WriteFile(path, r.s.Dump(), 0o600), nil)
	}
	golden, err := os.ReadFile(path)
	if err != nil || !bytes.Equal(golden, r.s.Dump()) {
		t.Fatalf("the dump is not %s (%v): see TestDumpGolden", path, err)
	}
	effects := r.s.Effects(9)
	r.s, err = Load(golden)
	r.want("loaded", err, nil)
	r.want("dumped again", bytes.Equal(r.s.Dump(), golden), true)
	r.want("effects", r.s.Effects(9), effects)
	r.apply(&command.Accounting{NAS: "nas", SessionID: "t", Status: command.Start, Event: r.now, Details: dualStack()})
	r.want("sessions that found their login", len(r.s.OnlineOf("sub")), 1)
}

func TestStationKey(t *testing.T) {
	for station, want := range map[string]string{
		"02:AB:00:00:00:01": "02ab00000001", "02-ab-00-00-00-01": "02ab00000001", "02ab.0000.0001": "02ab00000001", "02AB00000001": "02ab00000001",
		"192.0.2.1": "192.0.2.1", "192.0.2.1[4500]": "192.0.2.1", "192.0.2.1=1194": "192.0.2.1", "192.0.2.1:1194": "192.0.2.1",
		"[2001:db8::1]:1194": "2001:db8::1", "2001:DB8::1[500]": "2001:db8::1", "::ffff:192.0.2.1": "192.0.2.1",
		"192.168.100.200": "192.168.100.200", "+4930123": "+4930123", "olt-1 pon 3=7": "olt-1 pon 3=7", "": "",
	} {
		if got := stationKey(station); got != want {
			t.Errorf("%q: got %q, want %q", station, got, want)
		}
	}
}

// BenchmarkInterimWithDetails is BenchmarkInterim as edge/aaa proposes it.
func BenchmarkInterimWithDetails(b *testing.B) {
	r := newRegion(b, 900_000_000*eur, perGigabyte())
	r.onlineNow("s1")
	c := &command.Accounting{NAS: "nas", SessionID: "s1", Login: "u", Status: command.Interim, Giga: true, CallingStation: "aa", Details: dualStack()}
	b.ReportAllocs()
	for b.Loop() {
		c.Seconds += 60
		c.Event, c.Out = t0+c.Seconds, c.Out+10_000_000
		r.s.Apply(c)
	}
}
