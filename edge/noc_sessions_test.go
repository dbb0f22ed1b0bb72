package edge

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/ops/alarm"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/coa"
	"meridian/radius/radtest"
	"meridian/replication/link"
)

// strictNAS registers a NAS that calls itself "BRAS One" and, like accel-ppp and hostapd, refuses a request with another
// name. It passes on the requests that it accepts.
func (r *nocRegion) strictNAS() <-chan attr.List {
	r.t.Helper()
	accepted := make(chan attr.List, 16)
	srv, err := coa.NewServer(coa.ServerConfig{Addr: netip.AddrPortFrom(r.source, 0), Secret: []byte(nocSecret)}, func(q coa.Request) coa.Answer {
		if q.Attributes.Text(attr.NASIdentifier) != "BRAS One" {
			return coa.Answer{Cause: coa.CauseNASMismatch}
		}
		accepted <- slices.Clone(q.Attributes)
		return coa.Answer{ACK: true}
	}, slog.New(slog.DiscardHandler))
	if err == nil {
		err = srv.Start(r.t.Context())
	}
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { _ = srv.Close() })
	nas := r.nas(r.source)
	nas.CoA = srv.Addr().String()
	r.put(feed.KindNAS, "nas", nas)
	r.until("the region is at this version's level", func() bool {
		return !slices.ContainsFunc(r.running(), func(n *Node) (behind bool) {
			n.store.View(func(s *fsm.State) { behind = s.Level < command.Level })
			return behind
		})
	})
	return accepted
}

// account sends an accounting request of a session that has run for a minute and downloaded out octets.
func (r *nocRegion) account(status attr.AcctStatus, user, id string, out uint32, more func(*attr.Builder)) {
	r.t.Helper()
	r.exchange(time.Second, 60, radtest.Exchange{Code: radius.CodeAccountingRequest, To: r.cfgs[0].RadiusAcct, Secret: []byte(nocSecret),
		Fill: func(b *attr.Builder, _ [16]byte) {
			b.Uint32(attr.AcctStatusType, uint32(status))
			b.String(attr.UserName, user)
			b.String(attr.AcctSessionID, id)
			b.String(attr.NASIdentifier, "BRAS One")
			b.Addr(attr.NASIPAddress, netip.MustParseAddr("192.0.2.1"))
			b.Uint32(attr.AcctSessionTime, 60)
			b.Uint32(attr.AcctOutputOctets, out)
			if more != nil {
				more(b)
			}
		}})
}

// expectSessions waits until the last node lists the sessions with these ids.
func (r *nocRegion) expectSessions(query, want string) (list SessionList) {
	r.t.Helper()
	r.until(fmt.Sprintf("sessions?%s lists %q", query, want), func() bool {
		list = SessionList{}
		r.get(len(r.cfgs)-1, "/v1/sessions?"+query, &list)
		var ids []string
		for i := range list.Sessions {
			ids = append(ids, list.Sessions[i].ID)
		}
		slices.Sort(ids)
		return strings.Join(ids, " ") == want
	})
	return list
}

func (r *nocRegion) expectEnd(n *Node, how, body string, code int, want string) {
	r.t.Helper()
	if got, text := send(r.t, "POST", "http://"+n.cfg.HTTP+"/v1/sessions/"+how, nocToken, body); got != code || !strings.Contains(text, want) {
		r.t.Errorf("%s %s: %d %s, want %d with %s", how, body, got, text, code, want)
	}
}

func dualStack(b *attr.Builder) {
	b.String(attr.CallingStationID, "02:00:5E:00:53:0A")
	b.Addr(attr.FramedIPAddress, netip.MustParseAddr("198.51.100.8"))
	b.Bytes(attr.DelegatedIPv6Prefix, []byte{0, 56, 0x20, 0x01, 0x0d, 0xb8, 0x01, 0x00, 0x00})
}

func TestSessionsAreFoundAndEndedWithoutTheCentre(t *testing.T) {
	r := newNOCRegion(t, 3)
	disconnects := r.strictNAS()
	r.account(attr.AcctInterim, "ann", "a1", 1000, dualStack)
	r.account(attr.AcctInterim, "bob", "b1", 2000, nil)
	for _, c := range [][2]string{
		{"", "a1 b1"}, {"nas=nas", "a1 b1"}, {"nas=other", ""}, {"login=Bob", "b1"}, {"id=a1", "a1"}, {"ip=198.51.100.8", "a1"},
		{"ip=2001:db8:100:ff::1", "a1"}, {"ip=2001:db8:200::1", ""}, {"mac=0200.5e00.530a", "a1"}, {"login=bob&mac=0200.5e00.530a", ""},
	} {
		r.expectSessions(c[0], c[1])
	}
	if s := r.expectSessions("login=ann", "a1").Sessions[0]; s.Out != 1000 || s.Subscription != "sub-ann" ||
		fmt.Sprint(s.IPv6Prefixes) != "[2001:db8:100::/56]" {
		t.Errorf("session %+v", s)
	}
	if live := r.nodes[2].uplink.Answer(link.Query{Kind: feed.QueryLive, Subject: "sub-ann"}); !strings.Contains(
		string(live), `"ipv6_prefixes":"2001:db8:100::/56"`) {
		t.Errorf("live view %s", live)
	}

	for query, want := range map[string]string{"?login=ann": `"ID":"sub-ann"`, "?login=nobody": "has the login", "": "login is missing"} {
		if _, text := send(t, "GET", "http://"+r.cfgs[2].HTTP+"/v1/subscriptions"+query, nocToken, ""); !strings.Contains(text, want) {
			t.Errorf("subscriptions%s: %s", query, text)
		}
	}

	follower := r.followers()[0]
	r.until("every node has both sessions", func() bool { return follower.findSessions(search{Limit: 1}).Total == 2 })
	r.expectEnd(follower, "disconnect", `{"nas":"nas","id":"a1"}`, http.StatusOK, `"login":"ann"`)
	got := <-disconnects
	if ip, _ := got.Addr(attr.NASIPAddress); got.Text(attr.AcctSessionID) != "a1" || got.Text(attr.UserName) != "ann" || ip.String() != "192.0.2.1" {
		t.Errorf("Disconnect %v", got)
	}
	key := r.expectSessions("id=a1", "a1").Sessions[0].key()
	r.until("the acknowledgement is seen", func() bool { return follower.awaitDisconnect(t.Context(), key) == EndAcknowledged })
	r.account(attr.AcctStop, "ann", "a1", 1000, nil)
	r.expectSessions("", "b1")

	r.expectEnd(follower, "clear", `{"nas":"nas","id":"b1","since":"2020-01-01T00:00:00Z"}`, http.StatusNotFound, "no open session")
	r.expectEnd(follower, "clear", `{"nas":"nas"}`, http.StatusBadRequest, "id is missing")
	withoutCoA := r.nas(r.source)
	withoutCoA.CoA = ""
	r.put(feed.KindNAS, "nas", withoutCoA)
	r.expectEnd(follower, "disconnect", `{"nas":"nas","id":"b1"}`, http.StatusConflict, "no CoA address")
	r.expectEnd(follower, "clear", `{"nas":"nas","id":"b1"}`, http.StatusOK, `"status":"cleared"`)
	r.expectSessions("", "")
	if len(disconnects) != 0 {
		t.Errorf("clearing sent %v", <-disconnects)
	}
}

func TestBarringDisconnectsByTheNASOwnIdentifier(t *testing.T) {
	r := newNOCRegion(t, 1)
	disconnects := r.strictNAS()
	r.account(attr.AcctInterim, "ann", "a1", 0, nil)
	r.put(feed.KindOrder, "bar", &feed.Order{ID: "bar", Subscription: "sub-ann", Action: feed.ActionBar})
	r.until("the NAS accepts the Disconnect", func() bool { return len(disconnects) > 0 })
	if got := <-disconnects; got.Text(attr.AcctSessionID) != "a1" {
		t.Errorf("Disconnect %v", got)
	}
}

func TestAnIgnoredDisconnectIsRepeatedAndRaisesAnAlarm(t *testing.T) {
	r := newNOCRegion(t, 1)
	disconnects := r.strictNAS()
	raised := func() bool {
		return slices.ContainsFunc(r.nodes[0].Status().Alarms, func(a alarm.Alarm) bool { return a.Name == "disconnects_ignored" })
	}
	r.account(attr.AcctInterim, "ann", "a1", 0, nil)
	r.put(feed.KindOrder, "bar", &feed.Order{ID: "bar", Subscription: "sub-ann", Action: feed.ActionBar})
	var out uint32
	r.until("the alarm", func() bool {
		out++
		r.account(attr.AcctInterim, "ann", "a1", out, nil)
		return raised()
	})
	r.until("the second Disconnect", func() bool { return len(disconnects) > 1 })
	r.account(attr.AcctStop, "ann", "a1", out, nil)
	r.until("the alarm ends", func() bool { return !raised() })
}

func TestUnchargedUsageIsListedAndRaisesAnAlarm(t *testing.T) {
	r := newNOCRegion(t, 1)
	r.strictNAS()
	raised := func() bool {
		return slices.ContainsFunc(r.nodes[0].Status().Alarms, func(a alarm.Alarm) bool { return a.Name == "usage_uncharged" })
	}
	expect := func(query string, out uint64, inLedger bool) {
		t.Helper()
		var list UnchargedList
		r.get(0, "/v1/uncharged?"+query, &list)
		if len(list.Uncharged) != 1 {
			t.Fatalf("list %+v", list)
		}
		if u := list.Uncharged[0]; u.Login != "stranger" || u.Reason != "unknown_login" || u.NAS != "nas" ||
			u.ID != "s1" || u.Out != out || (u.Entry != "") != inLedger {
			t.Errorf("uncharged %+v", u)
		}
	}
	r.account(attr.AcctStop, "ann", "a1", 1000, nil)
	if _, body := get(t, "GET", "http://"+r.cfgs[0].HTTP+"/v1/uncharged", nocToken); !json.Valid([]byte(body)) ||
		!strings.Contains(body, `"uncharged":[]`) || raised() {
		t.Errorf("charged usage is listed or raises the alarm: %s", body)
	}
	r.account(attr.AcctInterim, "stranger", "s1", 5000, nil)
	expect("", 5000, false)
	r.until("an open session raises the alarm", raised)
	r.account(attr.AcctStop, "stranger", "s1", 7000, nil)
	expect("login=stranger", 7000, true)
	if err := r.nodes[0].store.Snapshot(t.Context()); err != nil { // the restart will not replay the entry
		t.Fatal(err)
	}

	r.stop(0)
	r.start(0)
	r.until("the node is up to date", r.nodes[0].aaa.Ready)
	expect("nas=nas", 7000, true)
	r.until("the entry raises the alarm", raised)
	r.do(&command.Tick{Meta: r.leader().meta(), Clocks: []int64{time.Now().Add(eventHold + time.Minute).UnixMicro()}})
	r.until("the alarm ends", func() bool { return !raised() })
}

func TestNewestKeepsTheFirstOfMany(t *testing.T) {
	k := newest[int]{limit: 3, order: func(a, b int) int { return b - a }}
	for i := range 100 {
		k.add(i * 37 % 100)
	}
	if got := k.sorted(); !slices.Equal(got, []int{99, 98, 97}) || k.total != 100 {
		t.Errorf("%v of %d", got, k.total)
	}
}
