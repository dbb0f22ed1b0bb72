package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// regionOfLevel founds a region with 100.00 for a subscription to the first offering, which begins at an instant.
func regionOfLevel(t *testing.T, level uint64, at int64, offerings ...*tariff.Offering) *region {
	r := &region{t: t, s: New(), version: map[string]uint64{}, now: at}
	r.ok(&command.Configure{Region: "north", Policy: command.DefaultPolicy(), Level: level})
	r.ok(&command.OpenEpoch{Epoch: 1})
	r.ok(&command.SetMode{Mode: command.Connected})
	r.tick(0)
	for _, o := range offerings {
		r.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
	}
	r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic"})
	r.lease(feed.Lease{Granted: 100 * eur})
	r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: offerings[0].ID})
	return r
}

func TestFeesAreRoundedFromLevel7(t *testing.T) {
	fee := tariff.Recurring{Name: "fee", Price: 29_900_000, Every: tariff.Period{Unit: tariff.Month, Count: 1},
		Anchor: tariff.Calendar, Proration: tariff.ActualDays, Cancel: tariff.FullCredit}
	o := withFee("UTC", fee)
	o.OneTime = []tariff.OneTime{{Name: "set-up", Price: 20 * eur}}
	for level, want := range map[uint64]int64{command.LevelWholeFees - 1: 4_822_581, command.LevelWholeFees: 4_820_000} {
		r := regionOfLevel(t, level, instant(t, "UTC", "2026-12-27 15:00"), o)
		r.want("the fee", r.sum(journal.KindRecurring), want)
		r.want("left", r.available(), 80*eur-want)
		r.apply(&command.SetLevel{Level: command.LevelWholeFees})
		r.tick(60)
		r.order("end", feed.Order{Action: feed.ActionTerminate})
		r.want("the refund of the whole fee", r.sum(journal.KindCredit), want)
	}
}

func TestOnlyNetworkAccessLogsIn(t *testing.T) {
	at := instant(t, "UTC", "2026-12-27 15:00")
	of := func(service string, others ...string) *tariff.Offering {
		o := flat()
		o.ID, o.Service, o.Services = service, service, others
		return o
	}
	for name, c := range map[string]struct {
		offering *tariff.Offering
		nas      string
		want     command.Reason
	}{
		"a partner's product":        {of("partner"), "", command.ReasonService},
		"even at its own NAS":        {of("partner"), "partner", command.ReasonService},
		"television":                 {of("tv"), "", command.ReasonService},
		"television at its own NAS":  {of("tv"), "tv", command.ReasonNone},
		"a package with internet":    {of("tv", "internet"), "internet", command.ReasonNone},
		"a name of the operator's":   {of("fibre"), "", command.ReasonNone},
		"messages beside television": {of("sms", "tv"), "", command.ReasonService},
	} {
		r := regionOfLevel(t, command.LevelAccess, at, c.offering)
		r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic", Service: c.nas})
		r.want(name+", from the replica", r.s.FindLogin("u", "nas", "").Reason, c.want)
		r.want(name, r.login("s").Reason, c.want)
	}

	r := regionOfLevel(t, command.LevelAccess, at, of("internet"), of("partner"))
	r.tick(1)
	r.want("a change", r.answer(feed.Order{Action: feed.ActionChange, Offering: "partner"}),
		"refused: offering partner is not network access, so it cannot replace one that is: add it as another subscription")

	r = regionOfLevel(t, command.LevelAccess-1, at, of("partner"))
	r.want("below the level", r.login("s").Reason, command.ReasonNone)
	r.acct(command.Start, "s", at, 0, 0)
	r.want("online", r.disconnects(), 0)
	r.ok(&command.SetLevel{Level: command.LevelAccess})
	r.tick(60)
	r.acct(command.Interim, "s", at, 60, 1000)
	r.want("the session ends with its next report", r.disconnects(), 1)
	_, garden := r.s.FindGardenLogin(&command.Reserve{NAS: "nas", Key: GardenKey(ReserveKey("nas", "g", "", "", "u")), Login: "u"})
	r.want("the walled garden", garden, false)
}
