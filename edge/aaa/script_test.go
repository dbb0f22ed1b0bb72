package aaa

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
)

// stage plays a script of real RADIUS packets against a handler and a state machine with a clock of its own.
//
// A script has one step a line. A packet is its kind (login, refused, start, interim, stop, on, off) and
// attributes as name=value, with the names of scriptAttributes. The other steps are those of stage.direct and stage.networkStep.
type stage struct {
	*node
	t           *testing.T
	now         atomic.Int64
	vendor      string
	coa         bool
	step        string
	limit       int64           // volume or time that the NAS was last told
	disconnects map[string]bool // by Acct-Session-Id
	asked       []string        // the same, by NAS and id, each time
	failed      int             // Disconnects that could not be sent
	accepted    attr.List       // the last Access-Accept
	second      *radtest.NAS

	paced, timed bool // it plays at the real pace; a subscriber pays for time
	lastReport   []string
	logins       []string
}

// scriptOfferings cost 2.00 a GB on a line of 10 and 40 Mbit/s, 0.06 a minute, or nothing.
func scriptOfferings() []any {
	like := func(o *tariff.Offering, sessions int) *tariff.Offering {
		o.Profile = tariff.Profile{UpBps: 10_000_000, DownBps: 40_000_000, SessionLimit: sessions, InterimSeconds: 60}
		return o
	}
	volume := func(id string) *tariff.Offering { return prepaid(id, tariff.Bytes, 2*micros, 1e9, 25e6) }
	return []any{
		like(volume("prepaid-volume"), 1), like(volume("two"), 2),
		like(prepaid("minutes", tariff.Seconds, 60_000, 60, 30), 1), like(flat("flat", 3), 3),
	}
}

func newStage(t *testing.T, vendorName string, coa bool) *stage {
	t.Helper()
	return newPacedStage(t, vendorName, coa, false)
}

func newPacedStage(t *testing.T, vendorName string, coa, paced bool) *stage {
	t.Helper()
	s := &stage{t: t, vendor: vendorName, coa: coa, paced: paced, disconnects: map[string]bool{}}
	offerings := scriptOfferings()
	if paced {
		offerings = atRealPace(offerings)
	}
	s.now.Store(epoch1)
	cfg := testConfig()
	cfg.RegionTime = func(time.Time) (time.Time, bool) { return time.Unix(s.now.Load(), 0), true }
	s.node = newNodeWith(t, cfg, vendorName, offerings...)
	if coa {
		s.feed(s.region.nas(nasID, nasAddr, vendorName, nasAddr+":3799"))
		s.handler.Refresh()
	}
	return s
}

func (s *stage) number(v string) int64 {
	s.t.Helper()
	n, err := strconv.ParseInt(strings.NewReplacer("MB", "000000", "GB", "000000000").Replace(v), 10, 64)
	if err != nil {
		s.t.Fatalf("%s: %v", s.step, err)
	}
	return n
}

func (s *stage) money(v string) int64 {
	whole, part, _ := strings.Cut(v, ".")
	return s.number(whole + (part + "000000")[:6])
}

func (s *stage) want(got, want any) {
	s.t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		s.t.Fatalf("%s: got %v, want %v", s.step, got, want)
	}
}

// scriptAttributes are the standard attributes by their names in scripts and in radclient's input.
func scriptAttributes() map[string]attr.Type {
	byName := map[string]attr.Type{}
	for names, t := range map[string]attr.Type{
		"user User-Name": attr.UserName, "id Acct-Session-Id": attr.AcctSessionID, "mac Calling-Station-Id": attr.CallingStationID,
		"port NAS-Port": attr.NASPort, "portid NAS-Port-Id": attr.NASPortID, "nas NAS-Identifier": attr.NASIdentifier,
		"time Acct-Session-Time": attr.AcctSessionTime, "in Acct-Input-Octets": attr.AcctInputOctets, "out Acct-Output-Octets": attr.AcctOutputOctets,
		"clock Event-Timestamp": attr.EventTimestamp, "delay Acct-Delay-Time": attr.AcctDelayTime, "ip Framed-IP-Address": attr.FramedIPAddress,
		"multi Acct-Multi-Session-Id": attr.AcctMultiSessionID, "delegated Delegated-IPv6-Prefix": attr.DelegatedIPv6Prefix,
		"prefix": attr.FramedIPv6Prefix, "ip6": attr.FramedIPv6Address, "nasip NAS-IP-Address": attr.NASIPAddress, "class": attr.Class,
		"service": attr.ServiceType, "links": acctLinkCount, "porttype": attr.NASPortType, "called Called-Station-Id": attr.CalledStationID,
	} {
		for name := range strings.FieldsSeq(names) {
			byName[name] = t
		}
	}
	return byName
}

func (s *stage) attribute(b *attr.Builder, name, v string) {
	switch t := scriptAttributes()[name]; {
	case s.networkAttribute(b, name, v):
	case name == "clock": // seconds ahead of the region
		b.Time(t, time.Unix(s.now.Load()+s.number(v), 0))
	case name == "cisco", name == "Cisco-AVPair":
		b.VSAString(vendorCisco, ciscoAVPair, v)
	case name == "Cisco-Service-Info":
		b.VSAString(vendorCisco, 251, v)
	case name == "juniper":
		b.VSAString(vendorJuniper, juniperServiceSession, v)
	case name == "nokia":
		b.VSAString(vendorNokia, nokiaServiceActivate, v)
	case t == 0:
		s.t.Fatalf("%s: attribute %s is not known", s.step, name)
	case t == attr.FramedIPAddress, t == attr.NASIPAddress, t == attr.FramedIPv6Address:
		b.Addr(t, netip.MustParseAddr(v))
	case t == attr.DelegatedIPv6Prefix, t == attr.FramedIPv6Prefix:
		b.Prefix(t, netip.MustParsePrefix(v))
	case t == attr.NASPort, t == attr.AcctSessionTime, t == attr.AcctInputOctets, t == attr.AcctOutputOctets,
		t == attr.EventTimestamp, t == attr.AcctDelayTime, t == acctLinkCount, t == attr.NASPortType, t == attr.ServiceType:
		b.Uint32(t, uint32(s.number(v)))
	default:
		b.String(t, v)
	}
}

// send sends a packet and checks its answer. False if kind is not a packet.
func (s *stage) send(kind string, attributes []string) bool {
	status := map[string]attr.AcctStatus{
		"start": attr.AcctStart, "interim": attr.AcctInterim, "stop": attr.AcctStop, "on": attr.AcctOn, "off": attr.AcctOff,
	}[kind]
	code, to, want := radius.CodeAccountingRequest, s.server.AcctAddr(), radius.CodeAccountingResponse
	switch {
	case kind == "login":
		code, to, want = radius.CodeAccessRequest, s.server.AuthAddr(), radius.CodeAccessAccept
	case kind == "refused":
		code, to, want = radius.CodeAccessRequest, s.server.AuthAddr(), radius.CodeAccessReject
	case status == 0:
		return false
	}
	if first := s.nas; slices.Contains(attributes, "at=2") {
		s.nas = s.secondNAS()
		defer func() { s.nas = first }()
	}
	reply, err := s.exchange(code, to, func(b *attr.Builder, authenticator [16]byte) {
		if status == 0 {
			b.UserPassword([]byte("pw"), []byte(secret), authenticator)
		} else {
			b.Uint32(attr.AcctStatusType, uint32(status))
		}
		for _, a := range attributes {
			name, v, _ := strings.Cut(a, "=")
			s.attribute(b, name, v)
		}
	})
	s.want(err, nil)
	s.want(reply.Code, want)
	if kind == "login" {
		s.limit, s.accepted = s.limitOf(reply.Attributes), reply.Attributes
	}
	return true
}

// settle answers the queued effects as the NAS would, and checks that the state survives a dump.
func (s *stage) settle() {
	done := &command.EffectsDone{}
	s.View(func(st *fsm.State) {
		for _, e := range st.Effects(100) {
			outcome := command.EffectFailed
			if s.coa {
				outcome = command.EffectDone
				if e.Kind == fsm.EffectDisconnect {
					s.disconnects[e.Session.ID] = true
					s.asked = append(s.asked, e.Session.NAS+"/"+e.Session.ID)
				} else if e.Kind == fsm.EffectLimit && (e.Seconds || vendor.RaisesVolume(s.vendor)) {
					s.limit = e.Limit
				}
			} else if e.Kind == fsm.EffectDisconnect {
				s.failed++
			}
			done.Done = append(done.Done, command.EffectResult{ID: e.ID, Outcome: outcome})
		}
	})
	s.apply(done)
	s.mu.Lock()
	defer s.mu.Unlock()
	loaded, err := fsm.Load(s.state.Dump())
	s.want(err, nil)
	s.want(loaded.Hash(), s.state.Hash())
	s.state = loaded
}

func (s *stage) direct(op string, a []string) {
	var account fsm.AccountView
	var online []fsm.OnlineSession
	var owed int64
	s.View(func(st *fsm.State) {
		if owed = int64(st.OverrunSum); len(a) > 0 && len(st.Account("acc-"+a[0])) > 0 {
			account, online = st.Account("acc-" + a[0])[0], st.OnlineOf("sub-"+a[0])
		}
	})
	switch op {
	case "subscriber": // login, offering, money
		if a[1] == "unshaped" { // only on demand, because it takes the region's overrun bound away
			o := *scriptOfferings()[0].(*tariff.Offering)
			o.ID, o.Profile.UpBps, o.Profile.DownBps = a[1], 0, 0
			s.feed(&o)
		}
		s.logins = append(s.logins, a[0])
		s.feed(s.subscriberWith(a[0], "pw", a[1]), cash(a[0], s.money(a[2])))
		s.tick(s.now.Load())
	case "pays": // login, all money so far
		s.feed(cash(a[0], s.money(a[1])))
	case "bar":
		s.feed(&feed.Order{ID: "bar", Subscription: "sub-" + a[0], Action: feed.ActionBar})
	case "sleep":
		s.tick(s.now.Add(s.number(a[0])))
	case "charged":
		s.want(account.Spent+account.Uncut+owed, s.money(a[1]))
	case "owes":
		s.want(owed, s.money(a[1]))
	case "held":
		s.want(account.Held, s.money(a[1]))
	case "online":
		s.want(len(online), a[1])
	case "live":
		s.want(strings.Contains(show(online), a[1]), true)
	case "disconnects": // NAS, number of sessions
		s.want(len(s.disconnects), a[1])
	case "disconnected": // the only session
		s.want(s.disconnects, map[string]bool{a[0]: true})
	case "quarantined":
		s.want(s.handler.Stats().AcctQuarantined, a[0])
	case "limit": // from, to
		if s.limit < s.number(a[0]) || s.limit > s.number(a[1]) {
			s.t.Fatalf("%s: the limit is %d", s.step, s.limit)
		}
	default:
		if !s.networkStep(op, a, online) {
			s.t.Fatalf("%s: not a step", s.step)
		}
	}
}

func (s *stage) play(op string, arguments []string) {
	if s.paced {
		var kept bool
		if arguments, kept = s.stretch(op, arguments); !kept {
			return
		}
	}
	s.step = op + " " + strings.Join(arguments, " ")
	if !s.send(op, arguments) {
		s.direct(op, arguments)
	}
	s.settle()
}

// script is a named script for a NAS such as "mikrotik coa". Subscribers ann and bob have 20.00 on prepaid-volume unless
// the script begins with subscribers of its own. Steps are separated by new lines or semicolons.
type script struct{ name, nas, steps string }

func playScripts(t *testing.T, scripts []script) {
	t.Helper()
	for _, c := range scripts {
		atBothPaces(t, c.name, func(t *testing.T, paced bool) *stage {
			t.Helper()
			vendorName, coa := strings.CutSuffix(c.nas, " coa")
			s, steps := newPacedStage(t, vendorName, coa, paced), strings.TrimSpace(c.steps)
			if !strings.HasPrefix(steps, "subscriber") {
				steps = "subscriber ann prepaid-volume 20; subscriber bob prepaid-volume 20;" + steps
			}
			s.playAll(steps)
			return s
		})
	}
}

func (s *stage) playAll(steps string) {
	for step := range strings.FieldsFuncSeq(steps, func(r rune) bool { return r == '\n' || r == ';' }) {
		if words := strings.Fields(step); len(words) > 0 {
			s.play(words[0], words[1:])
		}
	}
}

// spentByAll is what the script's subscribers were charged.
func (s *stage) spentByAll() (sum int64) {
	s.View(func(st *fsm.State) {
		sum = int64(st.OverrunSum)
		for _, login := range s.logins {
			for _, b := range st.Account("acc-" + login) {
				sum += b.Spent + b.Uncut
			}
		}
	})
	return sum
}

// The files are radclient input; lines that begin with "#@" are the other steps.
func TestRecordedCases(t *testing.T) {
	files, err := filepath.Glob("testdata/cases/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	kinds := map[string]string{"Access-Request": "login", "Start": "start", "Interim-Update": "interim", "Stop": "stop", "Accounting-On": "on"}
	for _, file := range files {
		atBothPaces(t, filepath.Base(file), func(t *testing.T, paced bool) *stage {
			t.Helper()
			content, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			var s *stage
			var kind, secondAddress string
			var packet []string
			for line := range strings.SplitSeq(string(content)+"\n", "\n") {
				name, v, _ := strings.Cut(line, " = ")
				switch words := strings.Fields(line); {
				case line == "" && packet != nil:
					s.play(kind, packet)
					packet = nil
				case strings.HasPrefix(line, "#@ nas") && s != nil:
					secondAddress = words[3]
				case name == "Packet-Src-IP-Address" && v == secondAddress:
					packet = append(packet, "at=2")
				case strings.HasPrefix(line, "#@ nas"):
					s = newPacedStage(t, words[4], len(words) > 5, paced)
				case strings.HasPrefix(line, "#@"):
					s.play(words[1], words[2:])
				case name == "Packet-Type", name == "Acct-Status-Type":
					kind = kinds[v]
				case v != "" && line[0] != '#' && name != "Packet-Src-IP-Address" && name != "User-Password":
					packet = append(packet, name+"="+strings.Trim(v, `"`))
				}
			}
			return s
		})
	}
}
