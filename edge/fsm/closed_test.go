package fsm

import (
	"fmt"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// regionBelowClosed has the subscriber u on a plan, and the level of release 0.5.0.
func regionBelowClosed(t *testing.T, o *tariff.Offering) *region {
	r := &region{t: t, s: New(), version: map[string]uint64{}, now: t0}
	r.ok(&command.Configure{Region: "north", Policy: command.DefaultPolicy(), Level: command.LevelClosed - 1})
	r.ok(&command.OpenEpoch{Epoch: 1})
	r.tick(0)
	r.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
	r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic"})
	r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: o.ID})
	r.tick(1)
	return r
}

func TestASlowProfileInheritsSpeedsFromItsLevelOn(t *testing.T) {
	o := perGigabyte()
	o.Usage = tariff.PerUnit(tariff.Bytes, 0, 1)
	o.Profile.UpBps, o.Profile.DownBps = 50_000_000, 100_000_000
	o.Profiles = []tariff.NamedProfile{{Name: "slow", Profile: tariff.Profile{DownBps: 1_000_000}}}
	o.Switches = []tariff.Switch{{When: []tariff.Condition{{Kind: tariff.BalanceZero}}, Profile: "slow"}}
	r := regionBelowClosed(t, o)
	speeds := func() string {
		p := r.s.FindLogin("u", "nas", "").Profile
		return fmt.Sprint(p.UpBps, p.DownBps)
	}
	r.want("below the level", speeds(), "0 1000000")
	r.reloaded()
	r.want("below the level, after a restart", speeds(), "0 1000000")
	r.ok(&command.SetLevel{Level: command.LevelClosed})
	r.want("at the level", speeds(), "50000000 1000000")
	r.reloaded()
	r.want("at the level, after a restart", speeds(), "50000000 1000000")
}

func TestWhatADeviceSignsIsKeptFromItsLevelOn(t *testing.T) {
	r := regionBelowClosed(t, perGigabyte())
	known := func(source string) string { return fmt.Sprint(r.s.Signs("nas", source)) }
	some := &command.Signs{NAS: "nas", Source: "127.0.2.1"}
	all := &command.Signs{NAS: "nas", Source: "127.0.2.1", All: true}
	r.apply(all)
	r.want("below the level", known("127.0.2.1"), "false false")
	r.ok(&command.SetLevel{Level: command.LevelClosed})
	r.ok(some)
	r.want("a login without a password", known("127.0.2.1"), "true false")
	r.ok(all)
	r.want("less than is known", r.apply(some).Code, command.Repeated)
	r.reloaded()
	r.want("a login with a password", known("127.0.2.1"), "true true")
	r.want("another device", known("127.0.2.2"), "false false")
}
