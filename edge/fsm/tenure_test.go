package fsm

import (
	"fmt"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

const voiceFiles = `{"format":"asterisk","zone":"UTC"}`

func (r *region) chargedTo(subscription string) (sum money.Amount) {
	r.ok(&command.CutAll{Limit: 1000})
	for i := range r.entries {
		if e := &r.entries[i]; e.Kind == journal.KindCharge && e.Subscription == subscription {
			sum += money.Amount(e.Amount)
		}
	}
	return sum
}

// A NAS delivers the only report of a session an hour late, after its login has passed from "sub" to "s0".
func TestALateStopIsTheFormerHolders(t *testing.T) {
	for _, c := range []struct {
		level        uint64
		former, next money.Amount
	}{
		{command.LevelHolders, 5 * oneCent, 0},
		{command.LevelHolders - 1, 0, 5 * oneCent},
	} {
		r := newRegion(t, 10*eur, convergent())
		r.s.Level = c.level
		r.manySubscribers(1)
		start := r.now
		r.tick(1800)
		r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "old", Offering: "volume"})
		r.version[string(feed.KindSubscription)+"s0"] = 1
		r.feed(feed.KindSubscription, "s0", &feed.Subscription{ID: "s0", Account: "a0", Login: "u", Offering: "volume"})
		r.tick(1800)
		r.reload()
		r.ok(&command.Accounting{
			NAS: "nas", SessionID: "late", Login: "u", Status: command.Stop, Event: start + 60, Seconds: 60, Out: 5 * megabyte,
			Details: command.Details{Present: true, HasDelay: true, Delay: 3540},
		})
		r.want("the former holder", r.chargedTo("sub"), c.former)
		r.want("the next holder", r.chargedTo("s0"), c.next)
	}
}

func TestTenuresAreForgotten(t *testing.T) {
	r := newRegion(t, 10*eur, convergent())
	r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "new", Offering: "volume"})
	r.want("remembered", len(r.s.tenures(ofLogin, "u")), 1)
	r.tick(r.s.Policy.TombstoneLife + longestRecord + 1)
	r.want("records", len(r.s.records), 0)
}

func TestFlowsOfAChangedAddressAreItsFormerHolders(t *testing.T) {
	r := exporting(t, money.Micro)
	r.manySubscribers(1)
	const old, next = "100.64.0.7", "100.64.0.8"
	start := r.now
	r.addressed(command.Start, "u", old, start, 0, 0)
	r.tick(300)
	r.addressed(command.Interim, "u", old, start, 300, 0)
	r.tick(300)
	r.addressed(command.Interim, "u", next, start, 600, 0)
	r.tick(100)
	r.addressed(command.Start, "u0", old, r.now, 0, 0)
	r.tick(100)
	r.reload()
	r.heldBy("nas", old, start+100, start+200, "sub")
	r.heldBy("nas", old, start+620, start+640, "nobody")
	r.heldBy("nas", old, start+710, start+750, "s0")
	r.heldBy("nas", next, start+100, start+200, "nobody")
	r.heldBy("nas", next, start+610, start+650, "sub")
}

func TestFlowsFromBeforeAServiceAreNotCharged(t *testing.T) {
	r := exporting(t, 10*eur)
	r.tick(60)
	r.ok(r.batch(flow("world", t0-300, megabyte)))
	r.want("recorded", r.entries[len(r.entries)-1].Detail, "the flows are from before the subscription began")
	r.ok(r.batch(flow("world", r.now, 100_000)))
	r.spent(10*oneCent, 0)
}

func TestATerminatedSubscriptionWaitsForFiles(t *testing.T) {
	for name, c := range map[string]struct {
		then   func(*region)
		closed bool
	}{
		"no file comes":       {func(r *region) { r.tick(86400) }, false},
		"no file can come":    {func(r *region) { r.tick(7 * 86400) }, true},
		"the source is ended": {func(r *region) { r.putSetting(kindFiles, "nas", "") }, true},
		"the files have passed its end": {func(r *region) {
			r.tick(2 * filesOverlap)
			r.ok(&command.Accounting{
				NAS: "nas", SessionID: filePrefix + "1", Login: "u0", Status: command.Stop, Event: r.now, Seconds: 9, Called: berlin,
			})
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegion(t, 10*eur, convergent())
			r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic", Service: "voice"})
			r.putSetting(kindFiles, "nas", voiceFiles)
			r.manySubscribers(1)
			r.feed(feed.KindOrder, "end", &feed.Order{ID: "end", Subscription: "sub", Action: feed.ActionTerminate})
			r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "volume", Terminated: true})
			c.then(r)
			for range 3 {
				r.tick(filesPoll)
				r.apply(&command.Acked{Epoch: 1, Seq: r.s.Seq, Hash: r.s.Head})
			}
			r.want("closed", r.s.subscriptions.get("sub") == nil, c.closed)
		})
	}
}

// One gateway reports 5 MB by credit control, and again by RADIUS or flows.
func TestCreditControlIsTheOnlySourceOfItsUsage(t *testing.T) {
	byRADIUS := func(r *region, start int64) { r.acct(command.Stop, fmt.Sprint(start), start, 60, 5*megabyte) }
	byFlows := func(r *region, start int64) { r.ok(r.batch(flow("world", start+50, 5*megabyte))) }
	for name, c := range map[string]struct {
		flows  bool
		report func(*region, int64)
	}{"RADIUS": {false, byRADIUS}, "flows": {true, byFlows}} {
		t.Run(name, func(t *testing.T) {
			r := newRegion(t, 10*eur, convergent())
			r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic", Service: "mobile"})
			if c.flows {
				r.putSetting(KindFlows, "nas", charged)
			}
			start := r.now
			r.ok(ccr(command.CreditInitial, "gy", 0, surfs(1, 0, 10*megabyte)))
			r.tick(60)
			r.ok(ccr(command.CreditTerminate, "gy", 1, surfs(1, 5*megabyte, 0)))
			r.tick(30)
			c.report(r, start)
			r.spent(5*oneCent, 0)
			for i := range r.entries {
				if e := &r.entries[i]; e.Kind == journal.KindQuarantine {
					r.want("the unpriced record", e.Detail, journal.DetailCredit)
				}
			}
			r.tick(120)
			c.report(r, r.now-60) // without credit control
			r.spent(10*oneCent, 0)
		})
	}
}

func TestFilesYieldToCreditControl(t *testing.T) {
	r := newRegion(t, 10*eur, convergent())
	r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic", Service: "voice"})
	r.putSetting(kindFiles, "nas", voiceFiles)
	start := r.now
	r.want("before the call", r.s.ChargedLive("nas", start), false)
	r.ok(ccr(command.CreditInitial, "ro", 0, talks(0, 60)))
	r.tick(20)
	r.ok(ccr(command.CreditTerminate, "ro", 1, talks(20, 0)))
	r.spent(20*oneCent, 0)
	r.want("its record", r.s.ChargedLive("nas", start), true)
	r.want("a record of the next day", r.s.ChargedLive("nas", start+86400), false)
}
