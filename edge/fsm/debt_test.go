package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// intoDebt costs 300.00 on the 1st.
func intoDebt(rule tariff.DebtRule) *tariff.Offering {
	fee := monthly("fee", 300*eur)
	fee.Proration, fee.Cancel = "", ""
	o := withFee("UTC", fee)
	o.ID, o.IntoDebt = "home", rule
	return o
}

// inJuly begins on 1 July with 400.00, which leaves 100.00 for August.
func inJuly(t *testing.T, o *tariff.Offering) *region {
	return regionAt(t, instant(t, "UTC", "2027-07-01"), feed.Lease{Granted: 400 * eur}, o)
}

func TestFeesGoIntoDebt(t *testing.T) {
	r := inJuly(t, intoDebt(tariff.DebtAlways))
	r.passTo(instant(t, "UTC", "2027-08-01") - 10)
	r.login("s")
	r.acct(command.Start, "s", r.now, 0, 0)
	r.tick(10)
	r.want("owed for August", r.sum(journal.KindOwed), 200*eur)
	r.want("disconnects", r.disconnects(), 1)
	r.want("login", r.login("t").Reason, command.ReasonUnpaid)
	r.want("to pay", r.standingNow().Resume.Short, 200*eur)
	r.reloaded()

	r.lease(feed.Lease{Granted: 400 * eur, Debt: 200 * eur}) // before the centre's receipt
	r.want("to pay once it is claimed", r.standingNow().Resume.Short, 200*eur)
	r.passToDay("2027-09-06")
	r.want("owed for September too", r.sum(journal.KindOwed), 500*eur)
	r.lease(feed.Lease{Granted: 400 * eur, Debt: 1})
	r.want("after too small a payment", r.blocked(), feed.BlockedUnpaid)
	r.lease(feed.Lease{Granted: 400 * eur})
	r.want("at zero", r.blocked(), "")
	r.passTo(instant(t, "UTC", "2027-10-01") - 1)
	r.want("charged by the end of September", r.net(), 900*eur)
	r.tick(1)
	r.want("charged on 1 October", r.net(), 1200*eur)
}

func TestPaymentsThatCrossADebt(t *testing.T) {
	r := inJuly(t, intoDebt(tariff.DebtAlways))
	r.passToDay("2027-07-31")
	r.ok(&command.SetMode{Mode: command.Isolated})
	r.tick(86400)
	r.ok(&command.SetMode{Mode: command.Connected})
	r.lease(feed.Lease{Granted: 550 * eur})
	r.want("150.00 of 200.00", r.blocked(), feed.BlockedUnpaid)
	r.lease(feed.Lease{Granted: 600 * eur})
	r.want("200.00 of 200.00", r.blocked(), "")
	r.lease(feed.Lease{Granted: 600 * eur, ReclaimTo: 200 * eur})
	r.want("when the centre takes it", r.blocked(), "")
}

func TestPromisedPaymentLiftsADebtUntilItExpires(t *testing.T) {
	r := inJuly(t, intoDebt(tariff.DebtAlways))
	r.passToDay("2027-08-02")
	r.lease(feed.Lease{Granted: 450 * eur, CreditLimit: 250 * eur})
	r.want("with the promise", r.blocked(), "")
	r.lease(feed.Lease{Granted: 450 * eur, ReclaimTo: 50 * eur, Debt: 200 * eur})
	r.want("after it", r.blocked(), feed.BlockedUnpaid)
}

func TestOneFeeGoesIntoDebt(t *testing.T) {
	for name, c := range map[string]struct {
		whole bool
		want  int64 // by the end of October
	}{"the month of the payment is charged": {false, 900 * eur}, "a whole period is free": {true, 600 * eur}} {
		t.Run(name, func(t *testing.T) {
			o := intoDebt(tariff.DebtOnce)
			o.WholePeriods = c.whole
			r := inJuly(t, o)
			r.passToDay("2027-08-02")
			r.lease(feed.Lease{Granted: 400 * eur, Debt: 200 * eur})
			r.passToDay("2027-10-06")
			r.want("charged", r.net(), 600*eur)
			r.want("service", r.blocked(), feed.BlockedUnpaid)
			r.reloaded()
			r.lease(feed.Lease{Granted: 700 * eur})
			r.want("service after a payment", r.blocked(), "")
			r.passToDay("2027-10-31")
			r.want("charged in October", r.net(), c.want)
			r.passToDay("2027-11-01")
			r.want("charged on 1 November", r.net(), c.want+300*eur)
		})
	}
}

func TestPausedServiceGoesIntoNoDebt(t *testing.T) {
	o := intoDebt(tariff.DebtAlways)
	o.WholePeriods = true
	r := inJuly(t, o)
	r.pause("trip", instant(t, "UTC", "2027-07-10"), instant(t, "UTC", "2027-09-20"))
	r.passToDay("2027-09-30")
	r.want("charged", r.net(), 300*eur)
	r.want("service", r.blocked(), "")
	r.passToDay("2027-10-01")
	r.want("charged on 1 October", r.net(), 600*eur)
	r.want("service on 1 October", r.blocked(), feed.BlockedUnpaid)
}

func TestAddOnGoesIntoDebtWhileItsPlanIsUnpaid(t *testing.T) {
	for _, rule := range []tariff.DebtRule{"", tariff.DebtOnce, tariff.DebtAlways} {
		r := inJuly(t, intoDebt(rule))
		tv := monthlyPlan("tv", 60*eur)
		tv.RequiresService, tv.IntoDebt = "internet", tariff.DebtAlways
		r.addService("extra", tv)
		r.passToDay("2027-09-02")
		r.want("three months of the add-on, with the plan's rule "+string(rule), r.netOf("extra"), 180*eur)
		r.want("the add-on", r.blockedOf("extra"), feed.BlockedUnpaid)
	}
}

func TestDebtOutlastsAnEpoch(t *testing.T) {
	o := intoDebt(tariff.DebtAlways)
	r := inJuly(t, o)
	r.passToDay("2027-08-10")
	r.anew(&feed.Service{Offering: o.ID, Charged: feed.FeesOf(r.entries), History: feed.HistoryOf(r.entries)}, o)
	r.lease(feed.Lease{Granted: 100 * eur, ReclaimTo: 100 * eur, Debt: 100 * eur})
	r.tick(1)
	r.want("service", r.blocked(), feed.BlockedUnpaid)
	r.want("charged again", r.net(), 0)
	r.passToDay("2027-09-01")
	r.want("owed for September", r.sum(journal.KindOwed), 300*eur)
}

func TestFreeRestOutlastsAnEpoch(t *testing.T) {
	o := intoDebt("")
	o.WholePeriods = true
	r := inJuly(t, o)
	r.pause("trip", instant(t, "UTC", "2027-07-10"), instant(t, "UTC", "2027-09-20"))
	r.passToDay("2027-09-25")
	r.anew(&feed.Service{Offering: o.ID, Charged: feed.FeesOf(r.entries), History: feed.HistoryOf(r.entries)}, o)
	r.passToDay("2027-09-30")
	r.want("service", r.blocked(), "")
	r.want("charged", r.net(), 0)
}

func TestImportedDebtorWaitsForTheLease(t *testing.T) {
	r := inJuly(t, flat())
	o := intoDebt(tariff.DebtOnce)
	r.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
	r.feed(feed.KindSubscription, "old", &feed.Subscription{ID: "old", Account: "b", Login: "old", Offering: o.ID, CutOver: r.now})
	r.feed(feed.KindLease, "b/cash", &feed.Lease{Bucket: "b/cash", Account: "b", Unit: "EUR", Epoch: 1, Debt: 50 * eur})
	r.want("charged", r.netOf("old"), 0)
	r.want("service", r.blockedOf("old"), feed.BlockedUnpaid)
}

func TestLatePayerPaysTheWholeAddOn(t *testing.T) {
	o := intoDebt("")
	r := inJuly(t, o)
	tv := intoDebt("")
	tv.ID, tv.RequiresService, tv.WholePeriods, tv.Recurring[0].Price = "tv", "internet", true, 60*eur
	r.addService("extra", tv)
	r.passToDay("2027-08-06")
	r.want("the add-on while its plan is unpaid", r.netOf("extra"), 60*eur)
	r.lease(feed.Lease{Granted: 1000 * eur})
	r.tick(2)
	r.want("the add-on after the payment", r.netOf("extra"), 120*eur)
}
