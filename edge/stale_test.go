package edge

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/testkit/loopback"
	"meridian/radius/radtest"
)

// door is the way to a node's raft: while it is shut, nobody's words get there.
type door struct {
	to   string
	l    net.Listener
	mu   sync.Mutex
	shut bool
	open map[net.Conn]bool
	wg   sync.WaitGroup
}

func newDoor(t *testing.T, to string) *door {
	l, err := net.Listen("tcp", loopback.Free(t))
	if err != nil {
		t.Fatal(err)
	}
	d := &door{to: to, l: l, open: map[net.Conn]bool{}}
	d.wg.Add(1)
	go d.accept()
	t.Cleanup(func() { l.Close(); d.set(true); d.wg.Wait() })
	return d
}

func (d *door) set(shut bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.shut = shut; shut {
		for c := range d.open {
			c.Close()
		}
		clear(d.open)
	}
}

// keep tells whether a connection may stay.
func (d *door) keep(c net.Conn) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.shut {
		c.Close()
		return false
	}
	d.open[c] = true
	return true
}

func (d *door) accept() {
	defer d.wg.Done()
	for {
		in, err := d.l.Accept()
		if err != nil {
			return
		}
		if !d.keep(in) {
			continue
		}
		out, err := net.Dial("tcp", d.to)
		if err != nil || !d.keep(out) {
			in.Close()
			continue
		}
		for _, way := range [][2]net.Conn{{in, out}, {out, in}} {
			d.wg.Add(1)
			go func() {
				defer d.wg.Done()
				_, _ = io.Copy(way[0], way[1]) // it ends with either connection
				way[0].Close()
				way[1].Close()
			}()
		}
	}
}

// nasOf is the region's NAS, which asks one node for 3 s.
func nasOf(t *testing.T, n *Node, nasAddr netip.Addr) *radtest.NAS {
	t.Helper()
	c := radtest.DefaultNASConfig()
	c.Identifier, c.Addr, c.Secret, c.Timeout, c.Tries = "nas", nasAddr, []byte("nas-secret"), 300*time.Millisecond, 10
	c.Auth, c.Acct = []netip.AddrPort{n.cfg.RadiusAuth}, []netip.AddrPort{n.cfg.RadiusAcct}
	nas, err := radtest.NewNAS(c, slog.New(slog.DiscardHandler))
	if err == nil {
		err = nas.Start(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	return nas
}

// login says what a node answered: accepted, rejected or nothing.
func login(t *testing.T, n *Node, nasAddr netip.Addr, user string) string {
	t.Helper()
	nas := nasOf(t, n, nasAddr)
	defer nas.Close()
	_, err := nas.Login(t.Context(), radtest.Login{User: user, Password: "pw", SessionID: user, Port: 1})
	var no *radtest.RejectError
	switch {
	case err == nil:
		return "accepted"
	case errors.As(err, &no):
		return "rejected"
	case errors.Is(err, radtest.ErrTimeout):
		return "nothing"
	}
	t.Fatal(err)
	return ""
}

// Of three nodes one is cut off from the two others. Who is barred at the majority is
// out there at once. The third does not hear of it, and within its time it is stale: what
// it does with new sessions then is the offering's policy. A session that runs there goes
// on, and its Disconnect waits at the majority.
//
//meridian:deep
func TestABarredSubscriberAtAMinority(t *testing.T) {
	r := bareRegion(t, 3)
	var doors []*door
	for i := range r.cfgs {
		r.cfgs[i].StaleAfter = 2 * time.Second
		d := newDoor(t, r.cfgs[i].Raft)
		doors = append(doors, d)
		r.cfgs[0].Peers[i].Raft = d.l.Addr().String() // all configurations have these peers
	}
	r.begin()
	nasAddr := netip.MustParseAddrPort(loopback.Free(t)).Addr()
	ring := r.cfgs[0].Ring
	offering := func(id string, when tariff.Stale) *tariff.Offering {
		return &tariff.Offering{ID: id, Version: 1, Name: id, Currency: "EUR", Service: "internet", Recurring: tariff.EachDays(money.Micro, 30),
			Profile: tariff.Profile{SessionLimit: 9, InterimSeconds: 60}, Overrun: tariff.Owed, WhenStale: when}
	}
	subscriber := func(id, offering string) *feed.Subscription {
		return &feed.Subscription{ID: id, Account: "a", Login: id, Offering: offering, Password: ring.Seal(nil, []byte("pw"), []byte(feed.PasswordAAD(id)))}
	}
	bring := r.feeder()
	bring(feed.KindNAS, "nas", r.nas(nasAddr))
	bring(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 1, Granted: int64(100 * money.Micro)})
	bring(feed.KindOffering, "home@1", offering("home", ""))
	bring(feed.KindOffering, "company@1", offering("company", tariff.StaleRefuse))
	bring(feed.KindSubscription, "ann", subscriber("ann", "home"))
	bring(feed.KindSubscription, "clerk", subscriber("clerk", "company"))
	third := r.followers()[0]
	for _, user := range []string{"ann", "clerk"} {
		r.until(user+" is paid for everywhere", func() bool { return login(t, third, nasAddr, user) == "accepted" })
		r.do(&command.Accounting{Meta: r.leader().meta(), NAS: "nas", SessionID: user, Login: user, Status: command.Start, Event: time.Now().Unix()})
	}
	open := func(n *Node) (c fsm.Counts) {
		n.store.View(func(s *fsm.State) { c = s.Count() })
		return c
	}
	r.until("both sessions run", func() bool { return open(third).Open == 2 })
	for i, n := range r.nodes {
		if n == third {
			doors[i].set(true)
		}
	}
	bring(feed.KindOrder, "o1", &feed.Order{ID: "o1", Subscription: "ann", Action: feed.ActionBar})
	bring(feed.KindOrder, "o2", &feed.Order{ID: "o2", Subscription: "clerk", Action: feed.ActionBar})
	lead := r.leader()
	for _, user := range []string{"ann", "clerk"} {
		if got := login(t, lead, nasAddr, user); got != "rejected" {
			t.Errorf("%s at the majority: %s", user, got)
		}
	}
	r.until("the third misses its leader", func() bool { id, _ := third.store.Raft().Leader(); return id == "" })
	missed := time.Now()
	r.until("its time is over", func() bool { return time.Since(missed) > third.cfg.StaleAfter })
	if third.aaa.Ready() {
		t.Errorf("it is not stale, and takes itself for current as of %s after it missed its leader", third.store.CurrentAt().Sub(missed))
	}
	for user, want := range map[string]string{"ann": "accepted", "clerk": "nothing"} {
		if got := login(t, third, nasAddr, user); got != want {
			t.Errorf("%s at the minority: %s, want %s", user, got, want)
		}
	}
	if code, body := get(t, "GET", "http://"+third.cfg.HTTP+"/v1/members", "a-token-of-just-now"); code != http.StatusServiceUnavailable {
		t.Errorf("a token that the minority does not know: %d %s", code, body)
	}
	if here, there := open(third), open(lead); here.Open != 2 || here.Effects != 0 || there.Effects != 2 {
		t.Errorf("%+v at the minority, %+v at the majority, want 2 sessions and 2 Disconnects", here, there)
	}
	for _, d := range doors {
		d.set(false)
	}
	for _, user := range []string{"ann", "clerk"} {
		r.until(user+" is refused everywhere", func() bool { return login(t, third, nasAddr, user) == "rejected" })
	}
}

// A node that hears its leader and does not apply the log is as stale as one that is cut off.
func TestANodeThatIsBehindIsNotReady(t *testing.T) {
	r := bareRegion(t, 3)
	for i := range r.cfgs {
		r.cfgs[i].StaleAfter = 2 * time.Second
	}
	r.begin()
	slow := r.followers()[0]
	ready := func() (int, string) { return get(t, "GET", "http://"+slow.cfg.HTTP+"/readyz", "") }
	r.until("it is ready", slow.aaa.Ready)
	slow.store.View(func(*fsm.State) { // nothing is applied meanwhile, and the leader's ticks go on
		for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); <-time.After(20 * time.Millisecond) {
			if code, body := ready(); code == http.StatusServiceUnavailable && strings.Contains(body, "catching up") && !slow.aaa.Ready() {
				return
			}
		}
		t.Error("a minute behind, it does not say so")
	})
	r.until("it is ready again", func() bool { code, _ := ready(); return code == http.StatusOK && slow.aaa.Ready() })
}
