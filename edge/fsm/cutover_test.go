package fsm

import (
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// migratedRegion has only the subscriber "u", who is cut over at t0: 2027-01-15 08:00 UTC.
func migratedRegion(t *testing.T, level uint64, o *tariff.Offering, paidUntil string, barred bool) (*region, *feed.Subscription) {
	r := &region{t: t, s: New(), version: map[string]uint64{}, now: t0}
	r.ok(&command.Configure{Region: "north", Policy: command.DefaultPolicy(), Level: level})
	r.ok(&command.OpenEpoch{Epoch: 1})
	r.ok(&command.SetMode{Mode: command.Connected})
	r.tick(0)
	r.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
	r.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic"})
	until, err := time.Parse(time.RFC3339, paidUntil)
	if err != nil {
		t.Fatal(err)
	}
	row := &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: o.ID, CutOver: t0, PaidUntil: until.Unix(), Barred: barred}
	r.feed(feed.KindSubscription, "sub", row)
	r.grant(100*eur, 0, 0)
	r.tick(1)
	return r, row
}

func migratedPlan(fee tariff.Recurring) *tariff.Offering {
	o := flat()
	fee.Name, fee.Price, fee.Every = "fee", 31*eur, tariff.Period{Count: 1, Unit: tariff.Month}
	o.Recurring, o.OneTime = []tariff.Recurring{fee}, []tariff.OneTime{{Name: "setup", Price: 5 * eur}}
	return o
}

func TestAMigratedSubscriptionPaysNoPeriodTwice(t *testing.T) {
	for _, c := range []struct {
		name           string
		fee            tariff.Recurring
		paidUntil, due string
		want           money.Amount
	}{
		{"anniversary", tariff.Recurring{}, "2027-01-20T10:00:00Z", "2027-01-20T10:00:00Z", 31},
		{"months ahead, prorated", tariff.Recurring{Proration: tariff.ActualDays}, "2027-03-31T00:00:00Z", "2027-03-31T00:00:00Z", 31},
		{"calendar, prorated", tariff.Recurring{Anchor: tariff.Calendar, Proration: tariff.ActualDays}, "2027-01-22T00:00:00Z", "2027-01-22T00:00:00Z", 10},
		{"calendar, whole periods", tariff.Recurring{Anchor: tariff.Calendar}, "2027-01-22T00:00:00Z", "2027-02-01T00:00:00Z", 31},
		{"calendar, another zone", tariff.Recurring{Anchor: tariff.Calendar}, "2027-02-01T00:00:00-05:00", "2027-02-01T00:00:00Z", 31},
		{"arrears", tariff.Recurring{Due: tariff.Arrears}, "2027-01-20T00:00:00Z", "2027-02-20T00:00:00Z", 31},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, _ := migratedRegion(t, command.Level, migratedPlan(c.fee), c.paidUntil, false)
			r.reloaded()
			r.want("login", r.login("s").Code, command.OK)
			due, _ := time.Parse(time.RFC3339, c.due)
			r.until(due.Add(-time.Minute).Format(time.RFC3339))
			r.want("before the fee is due", r.available(), money.Amount(100*eur))
			r.until(due.Add(2 * time.Hour).Format(time.RFC3339))
			r.want("afterwards", r.available(), (100-c.want)*eur)
		})
	}
}

func TestAMigratedSubscriptionKeepsItsState(t *testing.T) {
	const past, future = "2026-11-01T00:00:00Z", "2027-02-01T00:00:00Z"
	o := migratedPlan(tariff.Recurring{})
	r, row := migratedRegion(t, command.Level, o, past, true)
	r.want("blocked, it pays nothing", r.available(), money.Amount(100*eur))
	r.order("lift", feed.Order{Action: feed.ActionUnbar})
	r.feed(feed.KindSubscription, "sub", row)
	r.want("one period from now, and no setup", r.available(), money.Amount(69*eur))
	r.want("a later row does not block it again", r.login("s").Code, command.OK)

	r, row = migratedRegion(t, command.Level, o, future, false)
	r.reopenMigrated(o, row)
	r.want("in a new epoch", r.available(), money.Amount(100*eur))
	r.want("paid until", r.s.subscriptions.get("sub").Contract.Parts[0].Next, row.PaidUntil)

	r, _ = migratedRegion(t, command.LevelCutOver-1, o, future, true)
	r.want("below the level", r.available(), money.Amount(64*eur))
}

func (r *region) reopenMigrated(o *tariff.Offering, row *feed.Subscription, pauses ...feed.Pause) {
	r.reopen()
	r.version = map[string]uint64{}
	r.feed(feed.KindOffering, feed.OfferingKey(o.ID, 1), o)
	r.feed(feed.KindEpoch, "north", &feed.Epoch{Region: "north", Epoch: 2, Services: 1, At: r.now})
	r.feed(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 2, Granted: 100 * eur})
	r.feed(feed.KindService, "sub", &feed.Service{Subscription: *row, Offering: o.ID, Version: 1, Epoch: 2, At: r.now, Pauses: pauses})
	r.tick(60)
}

func TestAMigratedPauseKeepsItsBillingDayInANewEpoch(t *testing.T) {
	for _, paidUntil := range []string{"2026-11-20T00:00:00Z", "2027-01-20T00:00:00Z"} {
		t.Run(paidUntil, func(t *testing.T) {
			o := migratedPlan(tariff.Recurring{})
			r, row := migratedRegion(t, command.Level, o, paidUntil, true)
			r.reopenMigrated(o, row, feed.Pause{Order: "pause", Cause: feed.PauseHoliday, Since: t0})
			r.until("2027-02-10T09:00:00Z")
			r.order("resume", feed.Order{Action: feed.ActionResume, Epoch: 2})
			r.until("2027-02-19T23:00:00Z")
			r.want("ten days until the billing day", r.available(), money.Amount(90*eur))
			r.until("2027-02-20T02:00:00Z")
			r.want("the next period", r.available(), money.Amount(59*eur))
		})
	}
}

func TestARunningSessionIsChargedFromItsFirstRequestAfterTheCutOver(t *testing.T) {
	const start, gigabyte = t0 - 10*86400, 1_000_000_000
	o := perGigabyte()
	o.Usage[0].Rates[0].Price = tariff.Price{Amount: eur, Per: gigabyte}
	r, _ := migratedRegion(t, command.Level, o, "2027-02-01T00:00:00Z", false)
	r.reloaded()
	r.acct(command.Interim, "old", start, r.now-start, 500*gigabyte)
	r.want("the baseline", r.last().Detail, journal.BeforeCutOver)
	r.want("disconnects", r.disconnects(), 0)
	r.tick(600)
	r.acct(command.Stop, "old", start, r.now-start, 502*gigabyte)
	r.acct(command.Stop, "ended", start, 10*86400, 300*gigabyte)
	r.want("since the baseline", r.available(), money.Amount(98*eur))
	r.acct(command.Stop, "new", t0+10, 500, gigabyte)
	r.want("a new session in full", r.available(), money.Amount(97*eur))
}

func TestASessionThatLogsInAfterTheCutOverIsChargedInFull(t *testing.T) {
	const gigabyte = 1_000_000_000
	for _, c := range []struct {
		name    string
		login   bool
		seconds int64
		want    money.Amount
	}{
		{"a login, and a clock that is a minute slow", true, 60, 99 * eur},
		{"no login", false, 60, 100 * eur},
		{"an old session that is authorised again", true, 86400, 100 * eur},
	} {
		o := perGigabyte()
		o.Usage[0].Rates[0].Price = tariff.Price{Amount: eur, Per: gigabyte}
		r, _ := migratedRegion(t, command.Level, o, "2027-02-01T00:00:00Z", false)
		if c.login {
			r.login("s")
		}
		r.acct(command.Stop, "s", r.now-c.seconds, c.seconds, gigabyte)
		r.want(c.name, r.available(), c.want)
	}
}

func TestAMigratedAllowanceRenewsWithTheFee(t *testing.T) {
	o := perGigabyte()
	o.Recurring = migratedPlan(tariff.Recurring{}).Recurring
	o.Allowances = []tariff.Allowance{{Name: "included", Unit: tariff.Bytes, Amount: 1000, Every: &o.Recurring[0].Every}}
	r, _ := migratedRegion(t, command.Level, o, "2027-01-20T00:00:00Z", false)
	r.until("2027-01-19T23:00:00Z")
	r.want("for the running period", r.count(journal.KindGiven), 1)
	r.until("2027-01-20T02:00:00Z")
	r.want("with the first fee", r.count(journal.KindGiven), 2)
}
