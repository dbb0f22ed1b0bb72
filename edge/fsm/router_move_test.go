package fsm

import (
	"encoding/json"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/pool"
	"meridian/internal/pure/region/routermove"
)

func (r *region) hasReleased() bool {
	return lastOf(r, journal.KindReleased).Kind == journal.KindReleased
}

// pass lets some seconds pass one by one, while the centre takes the ledger.
func (r *region) pass(seconds int) {
	for range seconds {
		r.apply(&command.Acked{Epoch: r.s.Epoch, Seq: r.s.Seq, Hash: r.s.Head})
		r.tick(1)
	}
}

func TestAMoveWaitsOnlyForLiveSessions(t *testing.T) {
	for name, c := range map[string]struct {
		before  func(r *region)
		seconds int
	}{
		"offline": {func(*region) {}, 2},
		"a lost Stop, and a redial that has ended": {func(r *region) {
			for i, id := range []string{"lost", "next"} {
				r.tick(30)
				r.apply(&command.Accounting{NAS: "nas", SessionID: id, Login: "u", Status: command.Start, Event: r.now, CallingStation: "mac"})
				r.want("open sessions", len(r.s.subscriptions.get("sub").open()), 1)
				if i == 1 {
					r.acct(command.Stop, id, r.now, 0, 0)
				}
			}
		}, 2},
		"a login without a Start": {func(r *region) { r.login("s") }, startGrace + 1},
		"a session that has fallen silent": {func(r *region) {
			r.acct(command.Start, "s", r.now, 0, 0)
			r.tick(silence(60) + 1)
		}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegion(t, 25*eur, perGigabyte())
			c.before(r)
			r.moveTo("south")
			r.pass(c.seconds)
			r.want("released", r.hasReleased(), true)
			r.want("returned", r.sum(journal.KindReturned), 25*eur)
			r.want("a login", r.s.FindLogin("u", "nas", "").Reason, command.ReasonMoving)
			r.reloaded()
			r.tick(movingKnown)
			r.want("a login an hour later", r.s.FindLogin("u", "nas", "").Reason, command.ReasonUnknown)
		})
	}
}

func TestAMoveFollowsTheLastStopAtOnce(t *testing.T) {
	r := newRegion(t, 25*eur, perGigabyte())
	start := r.now
	r.acct(command.Start, "s", start, 0, 0)
	r.moveTo("south")
	r.pass(20)
	r.want("released while the session lives", r.hasReleased(), false)
	r.acct(command.Stop, "s", start, 20, 10_000_000)
	r.pass(2)
	r.want("returned", r.sum(journal.KindReturned), 25*eur-50_000)
}

func TestTheNextHomeKnowsThatALoginIsComing(t *testing.T) {
	r := newRegion(t, 25*eur, flat())
	r.feed(feed.KindSubscription, "x", &feed.Subscription{ID: "x", Account: "b", Login: "x", Offering: "flat", Moving: "north", Gone: true})
	r.want("its login", r.s.FindLogin("x", "nas", ""), Login{Reason: command.ReasonMoving})
	r.want("another", r.s.FindLogin("y", "nas", "").Reason, command.ReasonUnknown)
}

func (r *region) setRouterMove(m routermove.Move) {
	text, err := json.Marshal(m)
	if err != nil {
		r.t.Fatal(err)
	}
	ref := feed.SettingRef{Kind: routermove.Kind, Region: r.s.Region, Key: "nas"}
	r.feed(feed.KindOperator, ref.ID(), ref.Row(string(text)))
}

// moveWithRouter returns the region south, where the account has arrived with 25.00.
func (r *region) moveWithRouter() (south *region) {
	south = r.beginRouterMove(pool.Pool{NAS: []string{"nas"}, IPv4: []string{"10.0.0.1-10.0.0.3"}})
	south.want("a report before the arrival", south.acct(command.Interim, "s", t0, 60, 1).Code, command.Refused)
	south.grant(25*eur, 0, 0)
	r.moveAccount(south, feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "volume"})
	r.want("disconnects", r.disconnects(), 0)
	r.reloaded()
	south.reloaded()
	return south
}

// beginRouterMove returns the region south, which has the router and its pool too.
func (r *region) beginRouterMove(main pool.Pool) (south *region) {
	names := []string{"main"}
	m := routermove.Move{From: "north", To: "south", NAS: []string{"nas"}, Pools: names, NewPools: names}
	r.setRouterMove(m)
	south = &region{t: r.t, s: New(), version: map[string]uint64{}, now: r.now}
	south.ok(&command.Configure{Region: "south", Policy: command.DefaultPolicy(), Level: command.Level})
	south.ok(&command.OpenEpoch{Epoch: 1})
	south.ok(&command.SetMode{Mode: command.Connected})
	south.tick(0)
	south.feed(feed.KindOffering, feed.OfferingKey("volume", 1), perGigabyte())
	south.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic"})
	south.setRouterMove(m)
	south.setPool("main", main)
	return south
}

// moveAccount moves the account of one subscription with its router.
func (r *region) moveAccount(south *region, row feed.Subscription) {
	order := routermove.OrderID(row.ID)
	r.feed(feed.KindOrder, order, &feed.Order{ID: order, Subscription: row.ID, Action: feed.ActionMove, To: "south"})
	leaving := row
	leaving.Moving = "south"
	r.feed(feed.KindSubscription, row.ID, &leaving)
	r.pass(2)
	south.tick(r.now - south.now)
	released := lastOf(r, journal.KindReleased)
	r.want("the released subscription", released.Subscription, row.ID)
	south.feed(feed.KindHome, row.ID, &feed.Home{Subscription: row, Epoch: 1, From: "north", Order: order, State: released.State})
}

// A megabyte costs 0.005.
func TestASessionThatMovesWithItsRouterIsChargedOnce(t *testing.T) {
	type report struct {
		status             command.Status
		seconds, megabytes int64
	}
	const start, interim, stop = command.Start, command.Interim, command.Stop
	for name, c := range map[string]struct {
		north, south []report
		short        bool  // the counters have 32 bits
		charged      int64 // megabytes in south
	}{
		"it goes on": {[]report{{interim, 3000, 100}}, []report{{interim, 3060, 130}, {stop, 3120, 150}}, false, 50},
		"requests are repeated": {[]report{{interim, 3000, 100}},
			[]report{{start, 0, 0}, {interim, 3000, 100}, {stop, 3060, 110}, {stop, 3060, 110}}, false, 10},
		"its Stop is repeated": {[]report{{stop, 3000, 100}}, []report{{stop, 3000, 100}}, false, 0},
		"a Stop with zeros":    {[]report{{interim, 3000, 100}}, []report{{stop, 3060, 0}}, true, 0},
		"its counter wraps":    {[]report{{interim, 3000, 4250}}, []report{{interim, 3060, 4290}, {stop, 3120, 4330}}, true, 80},
		"its counter is reset": {[]report{{interim, 3000, 100}}, []report{{interim, 3060, 5}, {interim, 3120, 60}, {stop, 3180, 120}}, false, 120},
		"north had forgotten":  {nil, []report{{interim, 3060, 100}, {stop, 3120, 130}}, false, 30},
	} {
		t.Run(name, func(t *testing.T) {
			play := func(r *region, reports []report) {
				for _, x := range reports {
					r.tick(max(t0+x.seconds-r.now, 0))
					bytes := uint64(x.megabytes * 1_000_000)
					if c.short {
						bytes %= 1 << 32
					}
					r.apply(&command.Accounting{NAS: "nas", SessionID: "s", Login: "u", Status: x.status, Event: t0 + x.seconds,
						Seconds: x.seconds, Out: bytes, Giga: !c.short})
				}
			}
			north := newRegion(t, 25*eur, perGigabyte())
			north.tick(2999)
			play(north, c.north)
			south := north.moveWithRouter()
			for _, x := range c.north {
				north.want("charged in north", north.sum(journal.KindCharge), money.Amount(x.megabytes*5000))
			}
			north.want("a later report in north", north.acct(interim, "s", t0, 3060, 1<<33).Code, command.Refused)
			play(south, c.south)
			south.want("charged in south", south.sum(journal.KindCharge), money.Amount(c.charged*5000))
			south.want("open sessions", south.s.OnlineAt("nas"), 0)

			south.tick(100)
			south.acct(start, "s", south.now, 0, 0)
			south.acct(stop, "s", south.now, 10, 2_000_000)
			south.want("with a new session of that id", south.sum(journal.KindCharge), money.Amount((c.charged+2)*5000))
		})
	}
}

func TestAnAccountThatWaitsForTheCentreIsServedAtItsMovingRouter(t *testing.T) {
	r := newRegion(t, 25*eur, perGigabyte())
	r.setRouterMove(routermove.Move{From: "north", To: "south", NAS: []string{"nas"}})
	order := routermove.OrderID("go")
	r.feed(feed.KindOrder, order, &feed.Order{ID: order, Subscription: "sub", Action: feed.ActionMove, To: "south"})
	r.tick(600)
	r.want("released", r.hasReleased(), false)
	r.want("a login", r.login("s").Code, command.OK)
	r.want("a login at another NAS", r.s.FindLogin("u", "other", "").Reason, command.ReasonMoving)
}

func TestALineThatRedialsIsListedAtItsRouter(t *testing.T) {
	r := newRegion(t, 25*eur, perGigabyte())
	listed := func(when string) {
		for _, q := range []routermove.Question{{NAS: "nas"}, {Accounts: []string{"a"}}} {
			if lines := r.s.RouterLines(q).Lines; len(lines) != 1 || lines[0].Account != "a" || lines[0].NAS != "nas" {
				t.Errorf("%s, %+v gets %+v", when, q, lines)
			}
		}
	}
	r.login("s")
	listed("after its login")
	r.acct(command.Start, "s", r.now, 0, 0)
	listed("after its Start")
	r.acct(command.Stop, "s", r.now, 0, 0)
	listed("after its Stop")
}

func TestAnUndatedRequestThatWaitedForItsAccountIsChargedOnce(t *testing.T) {
	report := func(r *region, status command.Status, seconds int64, megabytes uint64) {
		r.apply(&command.Accounting{NAS: "nas", SessionID: "s", Login: "u", Status: status, Event: r.now, Seconds: seconds,
			Out: megabytes * 1_000_000, Giga: true})
	}
	north := newRegion(t, 25*eur, perGigabyte())
	north.tick(10)
	report(north, command.Interim, 10, 100)
	south := north.moveWithRouter()
	south.tick(120)
	report(south, command.Stop, 15, 110)
	south.want("charged in south", south.sum(journal.KindCharge), money.Amount(10*5000))
}

func TestARequestThatOutlastsItsRouterIsNotAcknowledged(t *testing.T) {
	north := newRegion(t, 25*eur, perGigabyte())
	north.moveWithRouter()
	north.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas"})
	ref := feed.SettingRef{Kind: routermove.Kind, Region: "north", Key: "nas"}
	north.feed(feed.KindOperator, ref.ID(), ref.Row(""))
	north.reloaded()
	north.want("a Stop", north.acct(command.Stop, "s", north.now, 1, 1_000_000).Code, command.Refused)
}
