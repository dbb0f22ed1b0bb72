package creditcontrol

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fiorix/go-diameter/v4/diam"
	"github.com/fiorix/go-diameter/v4/diam/avp"
	"github.com/fiorix/go-diameter/v4/diam/datatype"
	"github.com/fiorix/go-diameter/v4/diam/dict"

	"meridian/edge/aaa"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/format/diameter"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/setting/diameter/peer"
)

const (
	patience = time.Minute
	plan     = `id: mobile
name: Mobile
currency: EUR
service: internet
services: [voice, sms]
usage:
  - {name: data, unit: bytes, rates: [{price: 0.01 per MB}]}
  - {name: messages, service: sms, unit: events, rates: [{price: "0.03"}]}
  - {name: calls, service: voice, unit: seconds, destinations: [{zone: uk, prefixes: ["+44"]}], rates: [{zone: uk, price: 0.60 per minute, next: 1s}]}
profile: {session_limit: 2, interim: 60s}
reservation: {quota: 10MB, ttl: 180s}
overrun: owed
`
)

// region is a real state machine and registry, with a Server on ports of the kernel's choice.
type region struct {
	*Server
	t        *testing.T
	aaa      *aaa.Handler
	mu       sync.Mutex
	state    *fsm.State
	rows     uint64
	noQuorum atomic.Bool
}

func (r *region) Propose(c command.Command, done func(command.Result, error)) {
	if r.noQuorum.Load() {
		done(command.Result{}, errors.New("no leader"))
		return
	}
	r.mu.Lock()
	res := r.state.Apply(c)
	r.mu.Unlock()
	done(res, nil)
}

func (r *region) View(fn func(*fsm.State)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fn(r.state)
}

func (*region) CurrentAt() time.Time                         { return time.Now() }
func (*region) IsLeader() bool                               { return true }
func (*region) Open(sealed []byte, _ string) ([]byte, error) { return sealed, nil }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func meta() command.Meta { return command.Meta{At: 1_800_000_000_000_000, Node: "n1"} }

func (r *region) apply(c command.Command) {
	r.t.Helper()
	r.Propose(c, func(res command.Result, err error) {
		if err != nil || res.Code != command.OK {
			r.t.Fatalf("%T: %+v, %v", c, res, err)
		}
	})
}

func (r *region) feed(kind feed.Kind, id string, entity any) {
	body, err := feed.Encode(entity)
	must(r.t, err)
	r.rows++
	r.apply(&command.Feed{Meta: meta(), Rows: []feed.Row{{Number: r.rows, Kind: kind, ID: id, Version: r.rows, Body: body}}})
	r.aaa.Refresh()
	r.Refresh()
}

// set stores a setting, or deletes it if value is nil.
func (r *region) set(kind feed.SettingKind, key string, value any) {
	text, err := json.Marshal(value)
	must(r.t, err)
	ref := feed.SettingRef{Kind: kind, Region: "north", Key: key}
	r.feed(feed.KindOperator, ref.ID(), ref.Row(strings.TrimPrefix(string(text), "null")))
}

func (r *region) subscribe(login string, cents int64) {
	r.feed(feed.KindSubscription, login, &feed.Subscription{ID: login, Account: login, Login: login, Offering: "mobile", Password: []byte("x")})
	r.feed(feed.KindLease, login+"/cash", &feed.Lease{
		Bucket: login + "/cash", Account: login, Unit: "EUR", Epoch: 1, Granted: cents * int64(money.Micro) / 100,
	})
}

// newRegion has the NAS pgw on loopback, which is no peer yet, and anna with an IMSI and 3.00.
func newRegion(t *testing.T, watchdog time.Duration) *region {
	t.Parallel()
	r, logger := &region{t: t, state: fsm.New()}, slog.New(slog.DiscardHandler)
	cfg := aaa.DefaultConfig()
	cfg.Node = "n1"
	var err error
	r.aaa, err = aaa.New(cfg, r, r, logger)
	must(t, err)
	r.Server = New(Config{Listener: peer.Listener{Host: "n1.test", Realm: "test"}, Addr: netip.MustParseAddr("127.0.0.1"), Watchdog: watchdog,
		Meta: meta, Ready: func() bool { return true }, Full: func() bool { return false }, Logger: logger}, r, r.aaa)
	must(t, errors.Join(r.aaa.Start(t.Context()), r.Start(t.Context())))
	t.Cleanup(func() {
		r.Close()
		must(t, r.aaa.Close())
	})
	r.apply(&command.Configure{Meta: meta(), Region: "north", Policy: command.DefaultPolicy(), Level: command.Level})
	r.apply(&command.OpenEpoch{Meta: meta(), Epoch: 1})
	r.apply(&command.Tick{Meta: meta(), Clocks: []int64{meta().At}})
	offerings, err := sheet.Read("mobile.yaml", []byte(plan), nil)
	must(t, err)
	offerings[0].Version = 1
	r.feed(feed.KindOffering, "mobile@1", &offerings[0])
	r.feed(feed.KindNAS, "pgw", &feed.NAS{ID: "pgw", Address: "127.0.0.1", Secret: []byte("a secret"), Calls: "voice"})
	r.subscribe("anna", 300)
	r.set(loginrule.KindIdentifier, loginrule.Identifier{Type: loginrule.IMSI, Value: "001010000000001"}.Key(), "anna")
	return r
}

// port returns the address of a listener, or "" if it is closed.
func (r *region) port(l *net.Listener) string {
	r.Server.mu.Lock()
	defer r.Server.mu.Unlock()
	if *l == nil {
		return ""
	}
	return (*l).Addr().String()
}

// client talks through go-diameter's codec, which shares no code with the server's.
type client struct {
	net.Conn
	t *testing.T
}

func (r *region) dial(from string, l *net.Listener) *client {
	conn, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}).DialContext(r.t.Context(), "tcp", r.port(l))
	must(r.t, err)
	must(r.t, conn.SetDeadline(time.Now().Add(patience)))
	r.t.Cleanup(func() { conn.Close() })
	return &client{conn, r.t}
}

// connect makes pgw a peer and exchanges capabilities.
func (r *region) connect() *client {
	r.set(peer.Kind, "pgw", peer.Peer{Events: "sms", RatingGroups: []peer.RatingGroup{{Group: 99, Service: "television"}}})
	c := r.dial("127.0.0.1", &r.plain)
	c.expect(hello(), "2001")
	return c
}

func one(code diameter.Code, value any) *diam.AVP {
	var data datatype.Type
	switch v := value.(type) {
	case int:
		data = datatype.Unsigned32(v)
	case int64:
		data = datatype.Unsigned64(v)
	case string:
		data = datatype.OctetString(v)
	case []*diam.AVP:
		data = &diam.GroupedAVP{AVP: v}
	}
	return diam.NewAVP(uint32(code), avp.Mbit, code.Vendor(), data)
}

func group(code diameter.Code, members ...*diam.AVP) *diam.AVP { return one(code, members) }

func message(code, application uint32, avps ...*diam.AVP) *diam.Message {
	m := diam.NewRequest(code, application, dict.Default)
	for _, a := range append(avps, one(avp.OriginHost, "pgw.test"), one(avp.OriginRealm, "test")) {
		m.AddAVP(a)
	}
	return m
}

func hello() *diam.Message {
	return message(diam.CapabilitiesExchange, 0, one(avp.AuthApplicationID, 4))
}

func ccr(session string, kind, number int, avps ...*diam.AVP) *diam.Message {
	return message(diam.CreditControl, 4,
		append([]*diam.AVP{one(avp.SessionID, session), one(avp.CCRequestType, kind), one(avp.CCRequestNumber, number)},
			avps...)...)
}

func wire(t testing.TB, m *diam.Message) []byte {
	b, err := m.Serialize()
	must(t, err)
	return b
}

func (c *client) send(b []byte) {
	c.t.Helper()
	_, err := c.Write(b)
	must(c.t, err)
}

func (c *client) next() *diam.Message {
	c.t.Helper()
	m, err := diam.ReadMessage(c, dict.Default)
	if m == nil {
		c.t.Fatal(err)
	}
	return m // a Failed-AVP need not decode
}

// summary lists the result and the AVPs of credit control, in their order.
func summary(avps []*diam.AVP) string {
	var parts []string
	for _, a := range avps {
		members, isGroup := a.Data.(*diam.GroupedAVP)
		switch {
		case a.Code == avp.ResultCode:
			parts = append(parts, fmt.Sprintf("%d", a.Data))
		case a.Code == avp.FailedAVP:
			parts = append(parts, fmt.Sprintf("failed=%d", diameter.Uint32(a.Data.Serialize()[:4])))
		case a.Code <= avp.CCSessionFailover && a.Code != avp.CCServiceSpecificUnits || a.Code == avp.RefundInformation:
		case isGroup:
			parts = append(parts, fmt.Sprintf("%d{%s}", a.Code, summary(members.AVP)))
		default:
			parts = append(parts, fmt.Sprintf("%d=%d", a.Code, a.Data))
		}
	}
	return strings.Join(parts, " ")
}

// receive wants an answer with this summary, after an E if it has the error flag.
func (c *client) receive(want string) *diam.Message {
	c.t.Helper()
	m := c.next()
	got := summary(m.AVP)
	if m.Header.CommandFlags&diam.ErrorFlag != 0 {
		got = "E " + got
	}
	if got != want {
		c.t.Errorf("got  %s\nwant %s", got, want)
	}
	return m
}

func (c *client) expect(m *diam.Message, want string) *diam.Message {
	c.t.Helper()
	c.send(wire(c.t, m))
	return c.receive(want)
}

// ends wants the server to close the connection after these commands.
func (c *client) ends(commands ...uint32) {
	c.t.Helper()
	for _, want := range commands {
		if m := c.next(); m.Header.CommandCode != want {
			c.t.Fatalf("got %s, want command %d", m, want)
		}
	}
	var timeout net.Error
	if n, err := c.Read(make([]byte, 1)); n > 0 || errors.As(err, &timeout) && timeout.Timeout() {
		c.t.Fatalf("the connection is open: %d, %v", n, err)
	}
}
