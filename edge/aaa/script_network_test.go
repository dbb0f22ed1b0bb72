package aaa

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/dictionary"
	"meridian/radius/nasprofile"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
)

// secondNAS registers another NAS like the first when a packet with at=2 needs it.
func (s *stage) secondNAS() *radtest.NAS {
	if s.second != nil {
		return s.second
	}
	const address = "127.0.4.2"
	s.feed(s.region.nas("bras-2", address, s.vendor, map[bool]string{true: address + ":3799"}[s.coa]))
	s.handler.Refresh()
	cfg := radtest.DefaultNASConfig()
	cfg.Identifier, cfg.Addr, cfg.Secret = "bras-2", netip.MustParseAddr(address), []byte(secret)
	cfg.Auth, cfg.Acct = []netip.AddrPort{s.server.AuthAddr()}, []netip.AddrPort{s.server.AcctAddr()}
	cfg.Timeout, cfg.Tries, cfg.Rounds = waitLong, 1, 1
	nas, err := radtest.NewNAS(cfg, quiet())
	s.want(err, nil)
	s.want(nas.Start(s.t.Context()), nil)
	s.t.Cleanup(func() { _ = nas.Close() })
	s.second = nas
	return nas
}

// networkAttribute appends the attributes that only these scripts have. False if it is none of them.
func (s *stage) networkAttribute(b *attr.Builder, name, v string) bool {
	number, nokia := strings.CutPrefix(name, "alc")
	switch {
	case name == "at", name == "Service-Type":
	case name == "ppp", name == "Framed-Protocol":
		b.Uint32(attr.FramedProtocol, attr.ProtocolPPP)
	case name == "NAS-Port-Type":
		b.Uint32(attr.NASPortType, map[string]uint32{"Wireless-802.11": portTypeWireless, "Ethernet": attr.PortEthernet}[v])
	case name == "viewpoint":
		b.VSA(vendorChilli, chilliViewPoint, binary.BigEndian.AppendUint32(nil, uint32(s.number(v)))) //nolint:gosec // 1 or 2
	case nokia:
		b.VSA(vendorNokia, uint8(s.number(number)), binary.BigEndian.AppendUint64([]byte{0, 1}, uint64(s.number(v))))
	default:
		return false
	}
	return true
}

// networkStep plays the steps that only these scripts have. False if it is none of them.
func (s *stage) networkStep(op string, a []string, online []fsm.OnlineSession) bool {
	switch op {
	case "eap": // login, outer identity, attributes: the log's part of a login by EAP
		var b attr.Builder
		for _, x := range a[2:] {
			name, v, _ := strings.Cut(x, "=")
			s.attribute(&b, name, v)
		}
		list, err := b.List()
		s.want(err, nil)
		client, _ := s.handler.Client(netip.MustParseAddr(nasAddr))
		req := &radius.Request{Client: client, Attributes: list, Received: time.Now()}
		s.apply(s.handler.reserveCommand(req, &candidate{user: a[0], outer: a[1], tunnelled: true}))
	case "setting": // kind, key, JSON
		s.putSetting(feed.SettingKind(a[0]), a[1], a[2])
	case "end", "clear":
		s.apply(&command.EndSession{Session: online[0].Key, Clear: op == "clear"})
	case "asked": // the Disconnects since the last such step
		slices.Sort(s.asked)
		s.want(s.asked, a)
		s.asked = nil
	case "failed": // the Disconnects so far that a NAS without CoA could not be sent
		s.want(s.failed, a[0])
	case "ignoring":
		s.View(func(st *fsm.State) { n, _ := st.IgnoredDisconnects(); s.want(n, a[0]) })
	case "doubts":
		s.View(func(st *fsm.State) { s.want(st.DoubtfulCounters(nasID), a[0]) })
	case "conflict": // the shared address, or -
		s.View(func(st *fsm.State) { s.want(cmp.Or(st.AddressConflict(), "-"), a[0]) })
	case "sent": // the number of an attribute of the last Access-Accept, from, to
		n, _ := s.accepted.Uint32(attr.Type(s.number(a[0]))) //nolint:gosec // the script's
		s.want(fmt.Sprint(n, int64(n) >= s.number(a[1]) && int64(n) <= s.number(a[2])), fmt.Sprint(n, true))
	case "bound":
		s.View(func(st *fsm.State) { s.want(st.OverrunBound(), s.money(a[0])) })
	case "interval": // from, to
		n, _ := s.accepted.Uint32(attr.AcctInterimInterval)
		s.want(fmt.Sprint(n, int64(n) >= s.number(a[0]) && int64(n) <= s.number(a[1])), fmt.Sprint(n, true))
	case "given": // the only address or prefix of its kind in the last Access-Accept
		var b attr.Builder
		kind := attr.FramedIPAddress
		if p, err := netip.ParsePrefix(a[0]); err == nil {
			kind = attr.DelegatedIPv6Prefix
			b.Prefix(kind, p)
		} else {
			b.Addr(kind, netip.MustParseAddr(a[0]))
		}
		list, _ := b.List()
		s.want(slices.Collect(s.accepted.Values(kind)), [][]byte{list.Bytes(kind)})
	default:
		return false
	}
	return true
}

// limitOf reads the volume or time limit of an Access-Accept.
func (s *stage) limitOf(l attr.List) int64 {
	if seconds, ok := l.Uint32(attr.SessionTimeout); ok || vendor.Check(s.vendor) != nil {
		return int64(seconds)
	}
	p, err := vendor.Decode(s.vendor, l)
	s.want(err, nil)
	return p.VolumeLimitBytes
}

// The state machine has its own copy of these values.
func TestBuiltInProfilesAndTheLogAgreeOnIntervals(t *testing.T) {
	for _, name := range nasprofile.Vendors() {
		s, spec := newStage(t, name, false), nasprofile.Builtin(name).Spec()
		s.play("subscriber", []string{"ann", "flat", "0"})
		s.View(func(st *fsm.State) {
			found := st.FindLogin("ann", nasID, "")
			s.want(fmt.Sprint(name, found.Interim, found.InterimExact), fmt.Sprint(name, max(spec.MinInterim, 60), spec.InterimStep > 0))
		})
	}
}

func TestADisconnectHasServiceTypeOnlyWhereTheProfileAsks(t *testing.T) {
	spec := nasprofile.Builtin("generic").Spec()
	for want, identify := range [][]string{spec.Identify, {"User-Name", "Acct-Session-Id", "Service-Type"}} {
		spec.Identify = identify
		p, err := nasprofile.Compile(dictionary.Builtin(), "controller", spec)
		if err != nil {
			t.Fatal(err)
		}
		list, err := effectAttributes(&fsm.Effect{Kind: fsm.EffectDisconnect, Login: "ann"}, p, authorized{})
		if got, _ := list.Uint32(attr.ServiceType); err != nil || int(got) != want {
			t.Errorf("%v: Service-Type %d, %v", identify, got, err)
		}
	}
}
