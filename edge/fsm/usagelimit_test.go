package fsm

import (
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

func dayOf2027(m time.Month, day int) int64 {
	return time.Date(2027, m, day, 0, 0, 0, 0, time.UTC).Unix()
}

// sixtyEvery costs 60.00 for a period that begins with the sale.
func sixtyEvery(unit tariff.PeriodUnit, count int) *tariff.Offering {
	o := perGigabyte()
	o.Recurring = []tariff.Recurring{{Name: "fee", Price: 60 * eur, Every: tariff.Period{Unit: unit, Count: count},
		Anchor: tariff.Anniversary}}
	return o
}

func usageLease(limit int64) feed.Lease {
	return feed.Lease{Granted: limit, CreditLimit: limit, Postpaid: true, UsageLimit: true}
}

// overdueLease is a usage limit that leaves out only the fees of two periods.
func overdueLease(limit int64) feed.Lease {
	lease := usageLease(limit)
	lease.Overdue = true
	return lease
}

func TestUsageLimitLeavesOutTwoPeriods(t *testing.T) {
	for _, c := range []struct {
		name   string
		months int
	}{{"monthly", 1}, {"quarterly", 3}, {"yearly", 12}} {
		t.Run(c.name, func(t *testing.T) {
			r := regionAt(t, dayOf2027(1, 5), overdueLease(50*eur), sixtyEvery(tariff.Month, c.months))
			r.ok(&command.SetMode{Mode: command.Isolated})
			third := dayOf2027(time.Month(1+2*c.months), 5)
			r.passTo(third - 1)
			r.reloaded()
			r.want("service with two unpaid fees", r.blocked(), "")
			r.want("left for usage", r.s.Account("a")[0].Available, 50*eur)
			r.want("the balance", r.s.Account("a")[0].Net(), -120*eur)
			r.passTo(third)
			r.want("service with three", r.blocked(), feed.BlockedOverLimit)
			r.want("paid from the limit", r.sum(journal.KindRecurring), 50*eur)
			r.want("owed", r.sum(journal.KindOwed), 130*eur)
		})
	}
}

func TestUsageLimitCountsDailyFeesByMonth(t *testing.T) {
	r := regionAt(t, dayOf2027(1, 1), overdueLease(50*eur), sixtyEvery(tariff.Day, 1))
	r.passTo(dayOf2027(3, 1) - 1)
	r.want("service until the end of February", r.blocked(), "")
	r.passTo(dayOf2027(3, 1))
	r.want("service in March", r.blocked(), feed.BlockedOverLimit)
}

func TestUsageLimitFollowsTheCentre(t *testing.T) {
	lease := overdueLease(50 * eur)
	lease.Granted += 20 * eur
	r := regionAt(t, dayOf2027(1, 5), lease, sixtyEvery(tariff.Month, 1))
	r.want("paid from own money", r.sum(journal.KindRecurring), 20*eur)
	r.want("uncounted", r.s.Account("a")[0].UncountedFees, 40*eur)
	r.passTo(dayOf2027(2, 5))
	lease.FeesUncounted, lease.FeesCleared = 40*eur, 30*eur // the centre has not heard of February's fee
	r.lease(lease)
	r.want("uncounted after a payment of 30.00", r.s.Account("a")[0].UncountedFees, 70*eur)
	r.passTo(dayOf2027(3, 5))
	r.want("January's rest counts", r.s.Account("a")[0].Available, 40*eur)
	r.want("service", r.blocked(), "")
	r.lease(feed.Lease{Granted: lease.Granted, CreditLimit: lease.CreditLimit, Postpaid: true})
	r.passTo(dayOf2027(4, 5))
	r.want("service under a fixed limit", r.blocked(), feed.BlockedOverLimit)
}

func TestUsageLimitTakesOverUnpaidFees(t *testing.T) {
	lease := overdueLease(50 * eur)
	lease.FeesUncounted, lease.FeesCleared = 500*eur, 400*eur // from another region
	r := regionAt(t, dayOf2027(1, 5), lease, sixtyEvery(tariff.Month, 1))
	r.passTo(dayOf2027(2, 5))
	r.want("left for usage", r.s.Account("a")[0].Available, 50*eur)
	r.want("uncounted", r.s.Account("a")[0].UncountedFees, 220*eur)
	r.passTo(dayOf2027(3, 5))
	r.want("service", r.blocked(), feed.BlockedOverLimit)
}

func TestUsageLimitIsFixedBelowItsLevel(t *testing.T) {
	r := regionAt(t, dayOf2027(1, 5), feed.Lease{Granted: 60 * eur}, sixtyEvery(tariff.Month, 1))
	r.s.Level = command.LevelUsageLimit - 1
	lease := usageLease(50 * eur)
	lease.Granted += 60 * eur
	r.lease(lease)
	r.passTo(dayOf2027(2, 5))
	r.want("service", r.blocked(), feed.BlockedOverLimit)
	r.want("records", len(r.s.records), 0)
}

func TestUsageLimitLeavesOutAClosingFee(t *testing.T) {
	r := regionAt(t, dayOf2027(1, 5), usageLease(50*eur), perGigabyte())
	sub := r.s.subscriptions.get("sub")
	fee := contract.Charge{Kind: contract.Fee, Component: "fee", From: r.now - 1, To: r.now, Amount: 60 * eur}
	r.s.payFee(sub, r.s.fees(r.s.inForce(sub, r.now)), &fee)
	r.want("left for usage", r.s.Account("a")[0].Available, 50*eur)
	r.want("the balance", r.s.Account("a")[0].Net(), -60*eur)
}
