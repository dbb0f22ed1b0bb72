package fsm

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"testing"

	"pgregory.net/rapid"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/pool"
)

func (r *region) setPool(name string, p pool.Pool) {
	text, err := json.Marshal(p)
	if err != nil {
		r.t.Fatal(err)
	}
	ref := feed.SettingRef{Kind: pool.Kind, Region: "north", Key: name}
	r.feed(feed.KindOperator, ref.ID(), ref.Row(string(text)))
}

// poolRegion has the subscribers u0 to u5, each with room for two sessions.
func poolRegion(t testing.TB) *region {
	r := newRegion(t, 1000*money.Micro, flat())
	for i := range 6 {
		id := fmt.Sprint("u", i)
		r.feed(feed.KindSubscription, id, &feed.Subscription{ID: id, Account: "a", Login: id, Offering: "flat"})
	}
	r.tick(1)
	return r
}

func (r *region) poolLogin(login, session string) command.Result {
	return r.apply(&command.Reserve{NAS: "nas", Key: ReserveKey("nas", session, "", "", login), SessionID: session, Login: login, CallingStation: session})
}

func (r *region) poolReport(status command.Status, login, session, address string, start int64) {
	r.apply(&command.Accounting{NAS: "nas", SessionID: session, Login: login, Status: status, Event: r.now, Seconds: r.now - start,
		FramedIP: address, CallingStation: session})
}

func (r *region) poolUse() (use []pool.Use) {
	for use = range r.s.PoolUse() {
		continue
	}
	return use
}

func TestPoolGivesEachFamilyAndIsSticky(t *testing.T) {
	r := poolRegion(t)
	r.want("a login without a pool needs the log", r.s.FindLogin("u0", "nas", "").MustReserve, false)
	r.setPool("main", pool.Pool{IPv4: []string{"10.0.0.1-10.0.0.3"}, IPv6: "2001:db8::/48", Delegated: "2001:db9::/48", AlarmPercent: 60})
	r.want("a login with a pool needs the log", r.s.FindLogin("u0", "nas", "").MustReserve, true)
	const first = "10.0.0.1/32,2001:db8::/64,2001:db9::/56"
	r.want("first login", r.poolLogin("u0", "a").Addresses, first)
	r.want("its retransmission", r.poolLogin("u0", "a").Addresses, first)
	start := r.now
	r.poolReport(command.Start, "u0", "a", "10.0.0.1", start)
	r.want("its re-authentication", r.poolLogin("u0", "a").Addresses, first)
	r.want("a second session", r.poolLogin("u0", "b").Addresses, "10.0.0.2/32,2001:db8:0:1::/64,2001:db9:0:100::/56")
	r.want("use", r.poolUse()[0], pool.Use{Pool: "main", Family: "ipv4", Size: 3, Used: 2, Alarm: true})
	r.tick(10)
	r.poolReport(command.Stop, "u0", "a", "10.0.0.1", start)
	r.tick(200)
	r.reloaded()
	r.want("another subscriber", r.poolLogin("u1", "c").Addresses[:8], "10.0.0.3")
	r.want("the next login", r.poolLogin("u0", "d").Addresses, first)
	r.want("a full pool", r.poolLogin("u2", "e").Reason, command.ReasonPoolFull)
	r.want("reservations of the refused login", r.s.subscriptions.get("u2").reserved, 0)
}

func TestStickyAddressesAreReusedAndStaticOnesAreNot(t *testing.T) {
	for static, want := range map[bool]string{false: "10.0.0.1/32,,", true: ""} {
		r := poolRegion(t)
		r.setPool("main", pool.Pool{IPv4: []string{"10.0.0.1/32"}, Static: static})
		r.poolLogin("u0", "a")
		start := r.now
		r.poolReport(command.Start, "u0", "a", "10.0.0.1", start)
		r.poolReport(command.Stop, "u0", "a", "10.0.0.1", start)
		r.want("just after the Stop", r.poolLogin("u1", "b").Reason, command.ReasonPoolFull)
		r.tick(addressEnded)
		r.want("later", r.poolLogin("u1", "b").Addresses, want)
	}
}

func TestPoolSkipsAddressesThatOthersHave(t *testing.T) {
	r := poolRegion(t)
	r.poolReport(command.Start, "u0", "before", "10.0.0.1", r.now)
	r.feed(feed.KindSubscription, "u1", &feed.Subscription{ID: "u1", Account: "a", Login: "u1", Offering: "flat", Address: "10.0.0.2"})
	r.setPool("everywhere", pool.Pool{IPv4: []string{"10.9.0.0/24"}})
	r.setPool("here", pool.Pool{IPv4: []string{"10.0.0.0/24"}, NAS: []string{"nas"}})
	r.poolReport(command.Start, "stranger", "after", "10.0.0.3", r.now)
	r.want("address", r.poolLogin("u2", "a").Addresses, "10.0.0.4/32,,")
	r.poolReport(command.Start, "u2", "a", "10.0.0.4", r.now)
	r.feed(feed.KindSubscription, "u3", &feed.Subscription{ID: "u3", Account: "a", Login: "u3", Offering: "flat", Address: "10.0.0.4"})
	r.want("disconnects after its address became a fixed one", r.disconnects(), 1)
	r.want("the next address", r.poolLogin("u4", "b").Addresses, "10.0.0.5/32,,")
	r.feed(feed.KindSubscription, "u5", &feed.Subscription{ID: "u5", Account: "a", Login: "u5", Offering: "flat", Address: "10.0.0.5"})
	r.poolReport(command.Start, "u4", "b", "10.0.0.5", r.now)
	r.want("disconnects after it became one between login and Start", r.disconnects(), 2)
}

func TestAnAddressGoesToWhoReportsIt(t *testing.T) {
	r := poolRegion(t)
	r.setPool("main", pool.Pool{IPv4: []string{"10.0.0.1-10.0.0.2"}})
	r.poolReport(command.Start, "u0", "a", "10.0.0.1", r.now)
	r.poolReport(command.Stop, "u0", "a", "10.0.0.1", r.now)
	r.poolReport(command.Start, "u1", "b", "10.0.0.1", r.now) // another server gave it out
	r.want("its former holder", r.poolLogin("u0", "c").Addresses, "10.0.0.2/32,,")
}

// A NAS keeps a session until it sends its Stop. It may lose Starts and leave the address out of its reports.
func TestNoAddressIsGivenTwice(t *testing.T) {
	type online struct {
		login, session, address string
		start                   int64
		silent                  bool
	}
	rapid.Check(t, func(rt *rapid.T) {
		r, sessions, n := poolRegion(t), []online{}, 0
		r.setPool("main", pool.Pool{IPv4: []string{"10.0.0.1-10.0.0.5"}})
		report := func(status command.Status, o online) {
			if o.silent {
				o.address = ""
			}
			r.poolReport(status, o.login, o.session, o.address, o.start)
		}
		rt.Repeat(map[string]func(*rapid.T){
			"login": func(rt *rapid.T) {
				n++
				o := online{
					login: fmt.Sprint("u", rapid.IntRange(0, 5).Draw(rt, "who")), session: fmt.Sprint("s", n),
					start: r.now, silent: rapid.Bool().Draw(rt, "silent"),
				}
				res := r.poolLogin(o.login, o.session)
				if res.Code != command.OK {
					return
				}
				o.address = pool.ParseAddresses(res.Addresses)[pool.IPv4].Addr().String()
				for _, other := range sessions {
					if other.address == o.address {
						rt.Fatalf("%+v gets the address of %+v", o, other)
					}
				}
				if sessions = append(sessions, o); rapid.Bool().Draw(rt, "start arrives") {
					report(command.Start, o)
				}
			},
			"stop": func(rt *rapid.T) {
				if len(sessions) > 0 {
					i := rapid.IntRange(0, len(sessions)-1).Draw(rt, "which")
					report(command.Stop, sessions[i])
					sessions = append(sessions[:i], sessions[i+1:]...)
				}
			},
			"minutes pass": func(rt *rapid.T) {
				for range rapid.SampledFrom([]int{1, 2, 70}).Draw(rt, "minutes") {
					r.tick(60)
					for _, o := range sessions {
						report(command.Interim, o)
					}
				}
			},
			"snapshot": func(*rapid.T) { r.reloaded() },
		})
	})
}

func TestPoolHolderIsALoginWithoutASession(t *testing.T) {
	r := poolRegion(t)
	r.setPool("main", pool.Pool{IPv4: []string{"10.0.0.1-10.0.0.3"}, Delegated: "2001:db9::/48"})
	holder := func(ip string) pool.Holder {
		h, _ := r.s.PoolHolder(netip.MustParseAddr(ip))
		h.Epoch, h.Seq = 0, 0
		return h
	}
	login := r.now
	r.poolLogin("u0", "a")
	r.poolLogin("u1", "b")
	r.poolReport(command.Start, "u1", "b", "10.0.0.2", login)
	r.want("an open session", holder("10.0.0.2"), pool.Holder{})
	r.tick(2 * addressInUse)
	r.reloaded()
	want := pool.Holder{Subscription: "u0", Account: "a", Network: "10.0.0.1/32", Since: login}
	r.want("the address", holder("10.0.0.1"), want)
	want.Network = "2001:db9::/56"
	r.want("the prefix", holder("2001:db9:0:7::1"), want)
	r.want("an unused address", holder("10.0.0.3"), pool.Holder{})
}
