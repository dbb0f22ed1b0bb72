package fsm

import (
	"bytes"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/pool"
	"meridian/internal/pure/tariff"
)

func blockedRegion(t testing.TB, o *tariff.Offering) *region {
	r := newRegion(t, 0, o)
	r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic", CoA: "127.0.2.1:3799"})
	return r
}

func (r *region) gardenLogin(id string) command.Result {
	return r.ok(&command.Reserve{
		NAS: "nas", Key: GardenKey(ReserveKey("nas", id, "", "", "u")), SessionID: id, Login: "u",
		Details: command.Details{Present: true},
	})
}

// classed reports a session whose Class is "garden", "normal" or absent.
func (r *region) classed(status command.Status, id, class string, start int64, octets uint64) {
	r.ok(&command.Accounting{NAS: "nas", SessionID: id, Login: "u", Status: status, Event: r.now, Seconds: r.now - start, Out: octets, Giga: true,
		Details: command.Details{Present: true, InGarden: class == "garden", NotInGarden: class == "normal"}})
}

func TestWalledSessionIsFreeAndEndsAfterAPayment(t *testing.T) {
	for name, c := range map[string]struct {
		offering *tariff.Offering
		class    string
		wait     int64
		left     money.Amount
	}{
		"no balance":              {perGigabyte(), "garden", 0, 20 * eur},
		"unpaid fee":              {flat(), "garden", 0, 10 * eur},
		"a NAS without Class":     {perMinute(), "", 0, 20 * eur},
		"the reservation expired": {perGigabyte(), "garden", 500, 20 * eur},
	} {
		t.Run(name, func(t *testing.T) {
			r := blockedRegion(t, c.offering)
			r.setPool("main", pool.Pool{IPv4: []string{"10.0.0.1/32"}})
			r.want("a normal login", r.login("g").Code, command.Refused)
			r.want("the address", r.gardenLogin("g").Addresses, "10.0.0.1/32,,")
			r.tick(c.wait)
			start := r.now
			r.classed(command.Start, "g", c.class, start, 0)
			r.tick(2 * gardenCheck)
			r.classed(command.Interim, "g", c.class, start, 1e6)
			r.reloaded()
			live, _ := r.s.Live("sub")
			r.want("staff see it as blocked", live.Standing.Blocked != "", true)
			r.want("effects while blocked", r.s.EffectsQueued(), 0)
			r.grant(20*eur, 0, 0)
			r.tick(1)
			r.want("disconnects after paying", r.disconnects(), 1)
			r.classed(command.Stop, "g", c.class, start, 2e6)
			r.want("the record", fmt.Sprint(r.last().Detail, r.last().Usage.OutOctets), "walled garden2000000")
			r.want("overrun", r.sum(journal.KindOverrun), 0)
			r.want("money", r.available(), c.left)
			r.want("the next login", r.login("n").Code, command.OK)
		})
	}
}

func TestWalledSessionOfABarredSubscriber(t *testing.T) {
	for _, action := range []feed.Order{{Action: feed.ActionUnbar}, {Action: feed.ActionTerminate}} {
		r := blockedRegion(t, perGigabyte())
		r.grant(20*eur, 0, 0)
		r.order("bar", feed.Order{Action: feed.ActionBar})
		r.gardenLogin("g")
		r.classed(command.Start, "g", "garden", r.now, 0)
		r.tick(gardenCheck)
		r.want("effects", r.s.EffectsQueued(), 0)
		r.want("money that is not held", r.available(), 20*eur)
		r.order("next", action)
		r.tick(1)
		r.want("disconnects", r.disconnects(), 1)
		_, may := r.s.FindGardenLogin(&command.Reserve{NAS: "nas", Login: "u", Key: GardenKey("k")})
		r.want("the garden is open", may, action.Action != feed.ActionTerminate)
	}
}

func TestWalledMarkFollowsAReauthentication(t *testing.T) {
	r := blockedRegion(t, perGigabyte())
	r.gardenLogin("g")
	start := r.now
	r.classed(command.Start, "g", "garden", start, 0)
	r.grant(20*eur, 0, 0)
	for i, class := range []string{"garden", "normal", "normal", "garden", "garden"} {
		r.tick(60)
		r.classed(command.Interim, "g", class, start, uint64(i+1)*10e6)
	}
	r.tick(1)
	r.classed(command.Stop, "g", "garden", start, 51e6)
	r.want("the price of two intervals", r.sum(journal.KindCharge), eur/10)
	r.want("money", r.available(), 20*eur-eur/10)
}

func TestWalledLoginThatWasNotUsedMakesNothingFree(t *testing.T) {
	o := perGigabyte()
	o.Profile.SessionLimit = 3
	r := blockedRegion(t, o)
	r.gardenLogin("")
	r.grant(20*eur, 0, 0)
	r.login("other")
	start := r.now
	r.classed(command.Start, "n", "", start, 0)
	r.tick(60)
	r.classed(command.Stop, "n", "", start, 20e6)
	r.want("charged", r.sum(journal.KindCharge), eur/10)
}

func TestPreviewEqualsTheLoginAndChangesNothing(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		o := rapid.SampledFrom([]*tariff.Offering{perGigabyte(), perMinute(), flat(), nights()}).Draw(rt, "offering")
		o.Profile.SessionLimit = rapid.IntRange(1, 3).Draw(rt, "sessions")
		r, granted, n := blockedRegion(t, o), money.Amount(0), 0
		if rapid.Bool().Draw(rt, "pool") {
			r.setPool("main", pool.Pool{IPv4: []string{"10.0.0.1-10.0.0.2"}})
		}
		rt.Repeat(map[string]func(*rapid.T){
			"pay": func(rt *rapid.T) {
				granted += rapid.SampledFrom([]money.Amount{1, eur / 3, 11 * eur}).Draw(rt, "amount")
				r.grant(granted, 0, 0)
			},
			"wait": func(rt *rapid.T) { r.tick(rapid.SampledFrom([]int64{1, 40, 200}).Draw(rt, "seconds")) },
			"login": func(rt *rapid.T) {
				station := rapid.SampledFrom([]string{"", "a", "b", "c"}).Draw(rt, "station")
				c := &command.Reserve{
					NAS: "nas", Key: ReserveKey("nas", "", station, "", "u"), Login: "u", CallingStation: station,
					Details: command.Details{Present: true},
				}
				if rapid.IntRange(0, 4).Draw(rt, "garden") == 4 {
					c.Key = GardenKey(c.Key)
				}
				before, wanted := r.s.Dump(), len(r.wanted())
				got := r.s.PreviewReserve(c)
				if !bytes.Equal(before, r.s.Dump()) || wanted != len(r.wanted()) {
					rt.Fatal("the preview has changed the state")
				}
				alone := len(r.s.sessions)+len(r.s.reservations) == 0
				want := r.apply(c)
				poolFull := got.Reason == command.ReasonPoolFull || want.Reason == command.ReasonPoolFull
				if got.Reason != want.Reason && !poolFull || alone && got != want { // beside others, limit and address are estimates
					rt.Fatalf("the preview is %+v, and the login gets %+v", got, want)
				}
				if n++; want.Code == command.OK && rapid.Bool().Draw(rt, "starts") {
					r.apply(&command.Accounting{
						NAS: "nas", SessionID: fmt.Sprint(n), Login: "u", Status: command.Start, Event: r.now,
						CallingStation: station, Details: c.Details,
					})
				}
			},
		})
	})
}
