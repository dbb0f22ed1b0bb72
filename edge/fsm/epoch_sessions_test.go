package fsm

import (
	"fmt"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/region/pool"
)

// rebuiltRegion serves in epoch 2. The login "flat" has a paid flat rate, and "volume" pays by the byte.
func rebuiltRegion(t *testing.T) *region {
	r := newRegion(t, 0, flat())
	r.tick(7200)
	r.reopen()
	r.version = map[string]uint64{}
	r.feed(feed.KindOffering, "flat@1", flat())
	r.feed(feed.KindOffering, "volume@1", perGigabyte())
	r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic"})
	r.setPool("main", pool.Pool{IPv4: []string{"10.0.0.1-10.0.0.3"}})
	r.feed(feed.KindEpoch, "north", &feed.Epoch{Region: "north", Epoch: 2, Services: 3, At: r.now})
	for login, plan := range map[string]string{"flat": "flat", "volume": "volume", "other": "flat"} {
		row := &feed.Service{Subscription: feed.Subscription{ID: login, Account: login, Login: login, Offering: plan},
			Version: 1, Epoch: 2, At: r.now, Offering: plan}
		if plan == "flat" {
			row.Charged = []feed.Charged{{Component: flat().Recurring[0].Name, First: t0, Last: t0, Paid: 10 * eur}}
		}
		r.feed(feed.KindService, login, row)
	}
	r.tick(1)
	return r
}

func (r *region) reportOld(status command.Status, login, address string, bytes uint64) command.Code {
	return r.apply(&command.Accounting{NAS: "nas", SessionID: login, Login: login, Status: status, Event: r.now,
		Seconds: r.now - t0, Out: bytes, FramedIP: address}).Code
}

func TestAFlatRateSessionOutlivesItsEpoch(t *testing.T) {
	r := rebuiltRegion(t)
	r.want("its first report", r.reportOld(command.Interim, "flat", "10.0.0.1", 5000), command.OK)
	r.tick(300)
	r.reportOld(command.Interim, "flat", "10.0.0.1", 5400)
	r.want("disconnects", len(r.s.Effects(9)), 0)
	r.tick(300)
	r.reportOld(command.Stop, "flat", "10.0.0.1", 5700)
	var before, since uint64
	for _, e := range r.entries {
		switch {
		case e.Kind == journal.KindUsage:
			since += e.Usage.OutOctets
		case e.Kind == journal.KindQuarantine && e.IsFreeUsage():
			before += e.Usage.OutOctets
		}
	}
	r.want("bytes before the epoch, and since", fmt.Sprint(before, since), "5000 700")
}

func TestAPoolKeepsTheAddressesOfAnEndedEpoch(t *testing.T) {
	r := rebuiltRegion(t)
	r.reportOld(command.Interim, "flat", "10.0.0.1", 1)
	for range 3 { // its NAS ignores the Disconnect
		r.want("a metered session", r.reportOld(command.Interim, "volume", "10.0.0.2", 1), command.Quarantined)
		r.want("is disconnected", r.s.Effects(9)[0].Session, journal.SessionKey{NAS: "nas", ID: "volume", Start: t0})
		r.tick(1800)
		r.reportOld(command.Interim, "flat", "10.0.0.1", 1)
	}
	r.want("a new login", r.poolLogin("other", "a").Addresses, "10.0.0.3/32,,")
	r.reportOld(command.Stop, "volume", "10.0.0.2", 1)
	r.tick(addressEnded + 1)
	r.want("addresses in use after its Stop", r.poolUse()[0].Used, 2)
}

func TestALoginKnowsOfSuspenseUntilItIsReleased(t *testing.T) {
	r := rebuiltRegion(t)
	for _, held := range []int64{eur, 0} {
		r.suspend("volume", held)
		r.want("in suspense", r.s.FindLogin("volume", "nas", "").InSuspense, held > 0)
	}
}

func (r *region) suspend(account string, amount int64) {
	id := account + "/cash"
	r.feed(feed.KindLease, id, &feed.Lease{Bucket: id, Account: account, Unit: "EUR", Epoch: 2, InSuspense: amount})
}

func TestFeesAreOwedAsFarAsTheSuspenseCoversThem(t *testing.T) {
	r := rebuiltRegion(t)
	r.suspend("flat", 25*eur)
	sub := r.s.subscriptions.get("flat")
	for _, served := range []bool{true, true, false} {
		for due := sub.PaidUntil; r.now <= due; {
			r.tick(3600)
		}
		r.want("served", !sub.Lapsed, served)
	}
	r.want("what is left after two fees", r.s.suspenseOf("flat"), 5*eur)
}

func TestAnEndedEpochsSessionIsListedWithItsUnchargedPart(t *testing.T) {
	r := rebuiltRegion(t)
	r.s.noteRecorded([]feed.Recorded{{NAS: "nas", ID: "volume", Out: 4000, Seconds: 3600}}, r.now)
	for _, total := range []uint64{5000, 5000, 4500, 5400} {
		r.reportOld(command.Interim, "volume", "", total)
		r.tick(60)
	}
	r.reportOld(command.Stop, "volume", "", 5700)
	var rows []uint64
	for _, e := range r.entries {
		if e.Kind == journal.KindQuarantine {
			rows = append(rows, e.Usage.OutOctets)
		}
	}
	r.want("bytes of each row", fmt.Sprint(rows), "[1000 0 0 400 300]")
	for end := r.now + r.s.Policy.TombstoneLife; r.now <= end; {
		r.tick(3600)
	}
	r.want("what is remembered in the end", r.s.records[recordedKey("nas", "volume")], "")
}
