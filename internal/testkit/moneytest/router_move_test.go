package moneytest

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/md5" //nolint:gosec // RADIUS uses it
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"layeh.com/radius"

	"meridian/internal/testkit/loopback"
)

var routerLines = flag.Int("router-lines", 8, "how many `lines` move with their router")

const byVolume = `{id: volume, name: Volume, currency: EUR, profile: {session_limit: 1, interim: 60s},
usage: [{name: data, unit: bytes, rates: [{price: 0.01 per MB}]}]}`

const unheard = "accounts move only after the router has sent the new region a login and accounting: " +
	"start the change, then make that region its first RADIUS server"

// twoRegionRouter asks its RADIUS servers in turn until one answers.
type twoRegionRouter struct {
	site    *sandbox
	address string
	servers *atomic.Pointer[[]*sandbox]
}

func newRouter(site *sandbox, servers ...*sandbox) twoRegionRouter {
	address, _, _ := net.SplitHostPort(loopback.Free(site.t))
	r := twoRegionRouter{site, address, new(atomic.Pointer[[]*sandbox])}
	r.lists(servers...)
	return r
}

func (r twoRegionRouter) lists(servers ...*sandbox) { r.servers.Store(&servers) }

func (r twoRegionRouter) ask(code radius.Code, port int, attributes map[radius.Type]any) (*radius.Packet, error) {
	client := radius.Client{Dialer: net.Dialer{LocalAddr: &net.UDPAddr{IP: net.ParseIP(r.address)}}}
	for try, began := 0, time.Now(); time.Since(began) < patience/5 && r.site.t.Context().Err() == nil; try++ {
		if code == radius.CodeAccountingRequest {
			attributes[41] = uint32(time.Now().Unix() - began.Unix()) // Acct-Delay-Time
		}
		request := radius.New(code, []byte(forecastSecret))
		for kind, value := range attributes {
			request.Add(kind, wire(value))
		}
		if code == radius.CodeAccessRequest {
			password, err := radius.NewUserPassword([]byte("secret"), request.Secret, request.Authenticator[:])
			request.Add(2, password)
			request.Add(80, make([]byte, 16)) // Message-Authenticator
			packet, unencoded := request.Encode()
			if err := errors.Join(err, unencoded); err != nil {
				return nil, err
			}
			mac := hmac.New(md5.New, request.Secret)
			mac.Write(packet)
			request.Set(80, mac.Sum(nil))
		}
		ctx, cancel := context.WithTimeout(r.site.t.Context(), 300*time.Millisecond)
		servers := *r.servers.Load()
		reply, err := client.Exchange(ctx, request, servers[try%len(servers)].radiusAddress(port))
		if err == nil {
			cancel()
			return reply, nil
		}
		<-ctx.Done() // a closed port fails at once
		cancel()
	}
	return nil, errors.New("neither region answers")
}

// movingLine is a subscriber's line. It fails if it gets another address than at first.
type movingLine struct {
	router          twoRegionRouter
	login, account  string
	number, dials   int
	address         net.IP
	link, delegated []byte // IPv6 prefixes, as RADIUS encodes them
	since           time.Time
	megabytes, used uint32 // of the session, and in all
	longestDial     time.Duration
}

func (l *movingLine) attributes() map[radius.Type]any {
	return map[radius.Type]any{1: []byte(l.login), 31: fmt.Appendf(nil, "02:00:00:00:%02x:%02x", l.number>>8, l.number&0xff),
		44: fmt.Append(nil, l.login, "-", l.dials), 87: fmt.Append(nil, "eth0.", l.number)}
}

func (l *movingLine) dial() error {
	l.dials++
	began := time.Now()
	reply, err := l.router.ask(radius.CodeAccessRequest, 1812, l.attributes())
	if err != nil {
		return fmt.Errorf("%s: %w", l.login, err)
	}
	if reply.Code != radius.CodeAccessAccept {
		return fmt.Errorf("%s is refused: %s", l.login, reply.Get(18))
	}
	given := net.IP(reply.Get(8))
	if l.address != nil && !l.address.Equal(given) {
		return fmt.Errorf("%s had %s, and gets %s", l.login, l.address, given)
	}
	link, delegated := reply.Get(97), reply.Get(123)
	if l.link != nil && (!bytes.Equal(l.link, link) || !bytes.Equal(l.delegated, delegated)) {
		return fmt.Errorf("%s had the prefixes %x and %x, and gets %x and %x", l.login, l.link, l.delegated, link, delegated)
	}
	l.link, l.delegated = link, delegated
	l.address, l.since, l.megabytes, l.longestDial = given, time.Now(), 0, max(l.longestDial, time.Since(began))
	return l.report(acctStart, 0)
}

func (l *movingLine) report(status, megabytes uint32) error {
	l.megabytes, l.used = l.megabytes+megabytes, l.used+megabytes
	a, now := l.attributes(), time.Now().Unix()
	a[40], a[43], a[46] = status, l.megabytes*1_000_000, uint32(now-l.since.Unix())
	if len(l.address) > 0 {
		a[8] = []byte(l.address.To4())
	}
	if l.link != nil {
		a[97], a[123] = l.link, l.delegated
	}
	_, err := l.router.ask(radius.CodeAccountingRequest, 1813, a)
	return err
}

// surf uses a megabyte a second until stop is closed. Every third line also hangs up and dials again each time.
func (l *movingLine) surf(stop <-chan struct{}) (err error) {
	for err == nil {
		select {
		case <-stop:
			return l.report(acctInterim, 1)
		case <-time.After(time.Second):
		}
		if l.number%3 != 0 {
			err = l.report(acctInterim, 1)
		} else if err = l.report(acctStop, 1); err == nil {
			err = l.dial()
		}
	}
	return err
}

// surfAll has lines surf until the function that it returns is called.
func surfAll(lines []*movingLine) (stop func() error) {
	stopped, failures := make(chan struct{}), make([]error, len(lines))
	var traffic sync.WaitGroup
	for i, l := range lines {
		traffic.Go(func() { failures[i] = l.surf(stopped) })
	}
	return func() error {
		close(stopped)
		traffic.Wait()
		return errors.Join(failures...)
	}
}

// routerWorld has two regions, whose clock is advanced only at the end. The routers bng and far begin in the main one.
type routerWorld struct {
	*customer
	south         *sandbox // the other region's RADIUS server
	bng, far, own twoRegionRouter
	count         int
}

func newRouterWorld(t *testing.T) *routerWorld {
	w, site := &routerWorld{}, newSandbox(t, april(10, 6, 0))
	site.post("/v1/regions", object{"name": otherRegion})
	site.stop()
	site.up()
	(&world{sandbox: site}).awaitLinks(2)
	w.customer = &customer{client: site.client(), site: site, t: t}
	w.south = &sandbox{host: site.host, portShift: 100}
	w.bng, w.far, w.own = newRouter(site, site), newRouter(site, site), newRouter(site, w.south)
	site.post("/v1/offerings", byVolume)
	w.register("bng", mainRegion, w.bng)
	w.register("far", mainRegion, w.far)
	w.register("own", otherRegion, w.own)
	return w
}

func (w *routerWorld) register(id, region string, r twoRegionRouter) {
	w.site.post("/v1/nas", object{"id": id, "region": region, "address": r.address, "vendor": "generic", "secret": forecastSecret})
}

// sell makes a subscription, and its account if that has the login as its id.
func (w *routerWorld) sell(login, account, home, address string) *movingLine {
	return w.sellPlan("volume", login, account, home, address)
}

func (w *routerWorld) sellPlan(offering, login, account, home, address string) *movingLine {
	if login == account {
		w.site.post("/v1/customers", object{"id": account, "kind": "individual", "name": account})
		w.site.post("/v1/accounts", object{"id": account, "customer": account, "currency": "EUR"})
		w.site.post("/v1/deposits", object{"account": account, "amount": "50.00", "method": "cash"})
	}
	w.site.post("/v1/subscriptions", object{"id": login, "account": account, "home": home, "login": login,
		"password": "secret", "offering": offering, "address": address})
	w.count++
	return &movingLine{router: w.bng, login: login, account: account, number: w.count, address: net.ParseIP(address)}
}

// connects waits until the feed has brought a new subscription and its money.
func (w *routerWorld) connects(l *movingLine) {
	w.site.await("the first login of "+l.login, func() bool {
		err := l.dial()
		if err != nil && !strings.Contains(err.Error(), "is refused") {
			w.site.must(err)
		}
		return err == nil
	})
}

// awaitRecord waits until the centre lists a session of a customer.
func (w *routerWorld) awaitRecord(customer string) {
	w.site.await("a session of "+customer, func() bool {
		var sessions struct{ Items []object }
		w.get("/v1/customers/"+customer+"/sessions", &sessions)
		return w.err != nil || len(sessions.Items) > 0
	})
}

func (w *routerWorld) setPool(region string, nas []string, addresses string) {
	network := map[string]string{mainRegion: "2001:db8:a", otherRegion: "2001:db8:b"}[region]
	w.site.post("/v1/address-pools", object{"region": region, "name": "lines", "nas": nas, "ipv4": []string{addresses},
		"ipv6": network + "000::/48", "delegated": network + "100::/40"})
}

// wantOwnAddresses wants no address or prefix at two lines.
func (w *routerWorld) wantOwnAddresses(lines []*movingLine) {
	holders := map[string]string{}
	for _, l := range lines {
		for _, address := range [][]byte{l.address, l.link, l.delegated} {
			if other := holders[string(address)]; other != "" || len(address) == 0 {
				w.site.t.Errorf("%s has the address %x, whose holder is %q", l.login, address, other)
			}
			holders[string(address)] = l.login
		}
	}
}

// wantRefused previews the move with ctl, and wants its start refused.
func (w *routerWorld) wantRefused(refusal string, notes ...string) {
	var m massChange
	out := w.site.run("ctl", "mass-change", "preview", "move_router", "--nas", "bng", "--to", otherRegion, "--reason", "merger")
	w.site.must(json.Unmarshal(out, &m))
	var got []string
	for _, n := range m.Notes {
		got = append(got, n.Note)
	}
	if slices.Sort(got); !slices.Equal(got, notes) {
		w.site.t.Errorf("the preview says %q, want %q", got, notes)
	}
	c := w.site.client()
	if c.post("/v1/mass-changes/"+m.ID+"/start", object{}, nil); c.err == nil || !strings.Contains(c.err.Error(), refusal) {
		w.site.t.Fatalf("the start: %v, want %q", c.err, refusal)
	}
}

// moveInTheConsole returns when the change is done.
func (w *routerWorld) moveInTheConsole() (m massChange) {
	w.site.post("/v1/mass-changes/settings", object{"approval_above": 100_000})
	b := w.site.signIn("owner")
	b.Open("/console/nas/bng")
	b.Click("Move to another region")
	b.Check("router-move-form")
	b.Fill("New region", otherRegion)
	b.Tick("Go on although some accounts stay", true)
	b.Fill("Reason", "merger")
	b.Click("Preview")
	m.ID = b.Path()[strings.LastIndex(b.Path(), "/")+1:]
	w.awaitMass(&m, func() bool { return m.State != "previewing" })
	b.Open(b.Path())
	b.See("Router", "Pool", "The account also uses a router that stays", "its first RADIUS server")
	b.Check("router-move")
	b.Click("Start the change")
	b.See("its first RADIUS server")
	b.Check("router-move-waiting")
	b.Close()
	w.bng.lists(w.south, w.site)
	began := time.Now()
	w.awaitMass(&m, func() bool { return m.State == "done" })
	w.site.t.Logf("the change took %v", time.Since(began))
	return m
}

func TestARouterMovesWithItsSubscribers(t *testing.T) {
	t.Parallel()
	w := newRouterWorld(t)
	size := *routerLines + 5 // the fixed address, two lines that stay behind, an idle line and one free address
	addresses := fmt.Sprintf("100.64.0.1-100.64.%d.%d", size>>8, size&0xff)
	w.setPool(mainRegion, nil, addresses)
	w.setPool(otherRegion, []string{"own"}, "100.65.0.0/24")
	fixed := w.sell("fixed", "fixed", mainRegion, "100.64.0.2")
	lines := []*movingLine{fixed}
	for i := range *routerLines {
		id := fmt.Sprint("line", i)
		lines = append(lines, w.sell(id, id, mainRegion, ""))
	}
	shared, abroad := w.sell("shared", "shared", mainRegion, ""), w.sell("abroad", "shared", mainRegion, "192.0.2.9")
	twin, idle := w.sell("twin", "twin", mainRegion, ""), w.sell("idle", "idle", mainRegion, "")
	w.sell("anna", "anna", otherRegion, "")
	for id, alias := range map[string]string{"twin": "anna", "line0": "bob"} {
		w.site.post("/v1/subscriptions/"+id+"/identifiers", object{"type": "alias", "value": alias})
	}
	abroad.router, lines[1].login = w.far, "bob"
	for _, l := range slices.Concat(lines, []*movingLine{shared, abroad, twin, idle}) {
		w.connects(l)
	}
	w.site.must(errors.Join(idle.report(acctStop, 3), twin.report(acctInterim, 7), shared.report(acctInterim, 1)))
	w.awaitRecord("idle")

	const alias, stays = "an alias of the account is another service's login in the new region", "the account also uses a router that stays (far)"
	w.wantRefused("a router or a pool cannot move", unheard, alias, stays,
		"the pool also serves a router that stays, so move that too, or divide the pool (far)")
	w.setPool(mainRegion, []string{"bng"}, addresses)
	w.wantRefused("some accounts cannot move", unheard, alias, stays, "the pool gets a new name (main-lines)")

	priced, stop := w.beginPricedSessions(), surfAll(lines)
	m := w.moveInTheConsole()
	w.site.must(errors.Join(stop(), w.err))
	w.bng.lists(w.south)
	if done := len(lines) + len(priced) + 3; m.Rows["done"] != done || m.Rows["skipped"] != 2 { // with the idle line, the router and the pool
		t.Fatalf("the change has %v, want %d rows done and 2 skipped: %v", m.Rows, done, m.Notes)
	}

	w.site.must(idle.dial()) // first, because a dynamic pool may give an idle line's address to the next one
	newcomer := w.sell("newcomer", "newcomer", otherRegion, "")
	w.connects(newcomer)
	lines = append(lines, newcomer, idle)
	w.wantOwnAddresses(append(lines, shared, twin))

	w.awaitRecord("twin")
	w.awaitRecord("shared")
	w.site.post("/v1/subscriptions/twin/identifiers/remove", object{"type": "alias", "value": "anna"})
	m = w.mass(object{"action": "move_router", "nas": "bng", "to": otherRegion}, "")
	w.awaitMass(&m, func() bool { return m.State == "done" })
	if m.Rows["done"] != 2 || m.Rows["skipped"] != 1 {
		t.Fatalf("the second change has %v, want the router and twin done, and shared skipped: %v", m.Rows, m.Notes)
	}
	w.site.await("twin's arrival", func() bool {
		node := (&world{sandbox: w.site}).node(otherRegion)
		node.get("/v1/subscriptions/twin", nil)
		return node.err == nil
	})
	w.wantChargedOnce(append(lines, twin))
	w.wantNothingUncharged()
	w.wantAnInterruptedMoveFinished()
	w.wantPricedAsOne(priced)
	w.wantFoundInTheLedger(len(lines) + len(priced) + 1) // with twin
	w.site.verify()
}

// wantFoundInTheLedger previews the router's way back, when its region has forgotten the sessions.
func (w *routerWorld) wantFoundInTheLedger(accounts int) {
	var m massChange
	w.post("/v1/mass-changes", object{"action": "move_router", "nas": "bng", "to": mainRegion, "reason": "back"}, &m)
	w.awaitMass(&m, func() bool { return m.State == "ready" })
	w.want("the accounts, the router and its pool, three days later", m.Rows, fmt.Sprintf("map[ready:%d]", accounts+2))
}

// wantAnInterruptedMoveFinished moves the router own the other way. Between the preview and the start, a line comes to it,
// and the fixed address of a selected account is sold in the new region.
func (w *routerWorld) wantAnInterruptedMoveFinished() {
	visitor, late := w.sell("visitor", "visitor", otherRegion, "192.0.2.77"), w.sell("late", "late", otherRegion, "")
	visitor.router, late.router = w.own, w.own
	request := object{"action": "move_router", "nas": "own", "to": mainRegion, "reason": "back", "list": "accounts", "ids": []string{"visitor"}}
	var m massChange
	w.post("/v1/mass-changes", request, &m)
	w.awaitMass(&m, func() bool { return m.State == "ready" })
	w.connects(late)
	w.sell("rival", "rival", mainRegion, "192.0.2.77")
	w.post("/v1/mass-changes/"+m.ID+"/start", object{}, nil)
	w.own.lists(w.site, w.south)
	w.awaitMass(&m, func() bool {
		w.site.must(errors.Join(late.report(acctStop, 0), late.dial()))
		return m.State == "done"
	})
	w.want("the late account is done; the visitor, the router and its pool have failed", m.Rows, "map[done:1 failed:3]")
	w.connects(visitor)
	w.want("the router can be removed", w.try("/v1/nas/remove", object{"nas": "own"}, nil), "false")
	w.want("anybody can order a move with a router",
		w.try("/v1/orders", object{"id": "router/x", "subscription": "visitor", "action": "move", "to": mainRegion}, nil), "false")

	w.site.post("/v1/subscriptions/address", object{"subscription": "rival", "address": ""})
	m = w.mass(request, "")
	w.awaitMass(&m, func() bool { return m.State == "done" })
	w.want("the visitor and the router", m.Rows, "map[done:2]")
	for _, l := range []*movingLine{visitor, late} {
		w.site.must(errors.Join(l.report(acctStop, 1), l.dial()))
	}
	w.site.post("/v1/nas/remove", object{"nas": "own"})
}

// wantChargedOnce ends the lines' sessions. Each megabyte must then have cost a cent.
func (w *routerWorld) wantChargedOnce(lines []*movingLine) {
	var longest time.Duration
	for _, l := range lines {
		w.site.must(l.report(acctStop, 1))
		longest = max(longest, l.longestDial)
	}
	w.site.t.Logf("the longest login took %v", longest)
	deadline := time.Now().Add(patience / 20)
	for _, l := range lines {
		want := 50*whole - amount(l.used)*whole/100
		for w.balance(l.account) != want && w.err == nil && time.Now().Before(deadline) {
			time.Sleep(50 * time.Millisecond)
		}
		w.want("the balance of "+l.account, w.balance(l.account), want.String())
		var sub struct{ Home string }
		w.get("/v1/subscriptions/"+l.account, &sub)
		w.want("the home of "+l.account, sub.Home, otherRegion)
	}
}

func (w *routerWorld) wantNothingUncharged() {
	for _, region := range []string{mainRegion, otherRegion} {
		var list struct{ Uncharged []object }
		node := (&world{sandbox: w.site}).node(region)
		node.get("/v1/uncharged", &list)
		w.site.must(node.err)
		w.want("uncharged usage in "+region, list.Uncharged, "[]")
	}
}
