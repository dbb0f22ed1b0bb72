package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// pause sends the orders of a holiday pause, as the centre does.
func (r *region) pause(id string, from, until int64) {
	r.t.Helper()
	r.order(id, feed.Order{Action: feed.ActionPause, To: feed.PauseHoliday, NotBefore: from, Expires: until, Epoch: r.s.Epoch})
	if until != 0 {
		r.order(feed.PauseEnd(id), feed.Order{Action: feed.ActionResume, To: id, NotBefore: until, Epoch: r.s.Epoch})
	}
}

func (r *region) blocked() string { return r.standingNow().Blocked }

// resultOf is the region's result of an order, "" while it waits.
func (r *region) resultOf(order string) string {
	for _, e := range r.entries {
		if e.Kind == journal.KindOrder && e.Ref == order {
			return e.Detail
		}
	}
	return ""
}

func TestPauseChargesOnlyActiveDays(t *testing.T) {
	const zone = "Europe/Berlin"
	with := func(change func(*tariff.Recurring)) *tariff.Offering {
		fee := monthly("fee", 31*eur)
		change(&fee)
		return withFee(zone, fee)
	}
	discounted := with(func(*tariff.Recurring) {})
	discounted.Promotions = []tariff.Promotion{{ID: "half", Name: "Half", Kind: tariff.Discount, Percent: 500_000, Periods: 2, Applies: []string{"fee"}}}
	// July and August have 31 days each. The sums are those up to 31 August, or to 1 September for fees in arrears.
	for name, c := range map[string]struct {
		offering *tariff.Offering
		perDay   money.Amount
	}{
		"in advance":           {with(func(*tariff.Recurring) {}), eur},
		"no refund on cancel":  {with(func(f *tariff.Recurring) { f.Cancel = "" }), eur},
		"not prorated":         {with(func(f *tariff.Recurring) { f.Proration, f.Cancel = "", "" }), eur},
		"anniversary":          {with(func(f *tariff.Recurring) { f.Anchor = tariff.Anniversary }), eur},
		"anniversary, whole":   {with(func(f *tariff.Recurring) { f.Anchor, f.Proration, f.Cancel = tariff.Anniversary, "", "" }), eur},
		"in arrears":           {with(func(f *tariff.Recurring) { f.Due, f.Cancel = tariff.Arrears, "" }), eur},
		"in arrears, whole":    {with(func(f *tariff.Recurring) { f.Due, f.Proration, f.Cancel = tariff.Arrears, "", "" }), eur},
		"arrears, anniversary": {with(func(f *tariff.Recurring) { f.Due, f.Anchor, f.Cancel = tariff.Arrears, tariff.Anniversary, "" }), eur},
		"discounted":           {discounted, eur / 2},
	} {
		for _, p := range []struct {
			from, until string
			days        money.Amount
		}{{"2027-07-10", "2027-07-20", 10}, {"2027-07-25", "2027-08-08", 14}, {"2027-07-31", "2027-08-01", 1}} {
			t.Run(name+" from "+p.from, func(t *testing.T) {
				r := regionAt(t, instant(t, zone, "2027-07-01 14:00"), feed.Lease{Granted: 100 * eur}, c.offering)
				from, until := instant(t, zone, p.from), instant(t, zone, p.until)
				r.pause("trip", from, until)
				r.ok(&command.SetMode{Mode: command.Isolated})
				r.passTo(from - 1)
				r.want("before the pause", r.blocked(), "")
				r.passTo(from)
				r.want("login", r.login("s").Reason, command.ReasonPaused)
				r.reloaded()
				r.passTo(until - 1)
				r.want("on the last day", r.blocked(), feed.BlockedPaused)
				r.passTo(until)
				r.want("after the pause", r.blocked(), "")
				end := "2027-08-31"
				if c.offering.Recurring[0].Due == tariff.Arrears {
					end = "2027-09-01 14:00"
				}
				r.passTo(instant(t, zone, end))
				r.want("charged", r.net(), (62-p.days)*c.perDay)
			})
		}
	}
}

// Kill Bill's case B029: 10 blocked days of a period of 31 come to a credit of 80.63.
func TestSuspensionForDebtCreditsTheBlockedDays(t *testing.T) {
	fee := monthly("fee", 249_950_000)
	fee.Anchor = tariff.Anniversary
	r := regionAt(t, instant(t, "UTC", "2012-05-31"), feed.Lease{Granted: 1000 * eur, CreditLimit: 1000 * eur, Postpaid: true}, withFee("UTC", fee))
	r.passTo(instant(t, "UTC", "2012-07-10 03:00"))
	r.login("s")
	r.acct(command.Start, "s", r.now, 0, 0)
	r.order("debt", feed.Order{Action: feed.ActionPause, To: feed.PauseDebt})
	r.want("disconnects", r.disconnects(), 1)
	r.want("login", r.login("t").Reason, command.ReasonSuspended)
	r.passTo(instant(t, "UTC", "2012-07-20 11:00"))
	r.order("paid", feed.Order{Action: feed.ActionResume, To: "debt"})
	r.want("service", r.blocked(), "")
	r.want("credit", 2*fee.Price-r.net(), 80_630_000)
	r.entries = nil
	r.passTo(instant(t, "UTC", "2012-07-31 01:00"))
	r.want("the next fee", r.net(), fee.Price)
}

func TestPauseIsCancelledOrEndedEarly(t *testing.T) {
	const day = 86400
	start := instant(t, "UTC", "2027-07-01")
	r := regionAt(t, start, feed.Lease{Granted: 100 * eur}, withFee("UTC", monthly("fee", 31*eur)))
	r.pause("never", start+2*day, start+4*day)
	r.order("cancel", feed.Order{Action: feed.ActionResume, To: "never"})
	r.want("the pause", r.resultOf("never"), "refused: cancelled")
	r.want("orders that wait", r.s.OrdersWaiting(), 0)

	r.pause("trip", start+5*day, start+20*day)
	r.passTo(start + 7*day)
	r.order("debt", feed.Order{Action: feed.ActionPause, To: feed.PauseDebt})
	r.order("bar", feed.Order{Action: feed.ActionBar})
	r.order("unbar", feed.Order{Action: feed.ActionUnbar})
	r.order("move", feed.Order{Action: feed.ActionMove, To: "south"})
	r.want("a move", r.resultOf("move"), "refused: subscription sub is paused: end the pause, or order the move again after it")
	r.tick(1)
	r.order("early", feed.Order{Action: feed.ActionResume, To: "trip"})
	r.want("the planned end", r.resultOf("trip/end"), "refused: cancelled")
	r.want("the other pause goes on", r.blocked(), feed.BlockedSuspended)
	r.passTo(start + 8*day)
	r.order("all", feed.Order{Action: feed.ActionResume})
	r.want("service", r.blocked(), "")
	r.want("charged", r.net(), 28*eur)
	r.order("again", feed.Order{Action: feed.ActionResume, To: "trip"})
	r.want("ended twice", r.resultOf("again"), "refused: the subscription has no such pause")
}

// The fee is 31.00 for July, and the pause begins on the 11th.
func TestPauseLeavesItsPeriodPaid(t *testing.T) {
	day := func(date string) int64 { return instant(t, "UTC", "2027-"+date) }
	for _, c := range []struct {
		name, until   string
		level         uint64
		during, after money.Amount
	}{
		{"within the period", "07-21", command.Level, 31 * eur, 21 * eur},
		{"beyond it", "08-21", command.Level, 31 * eur, 21 * eur},
		{"begun below level 10", "07-21", command.LevelKeptValue, 10 * eur, 21 * eur},
	} {
		for _, lost := range []bool{false, true} {
			o := withFee("UTC", monthly("fee", 31*eur))
			r := regionAt(t, day("07-01"), feed.Lease{Granted: 31 * eur}, o)
			r.s.Level = c.level
			r.pause("trip", day("07-11"), 0)
			r.passTo(day("07-15"))
			r.want(c.name+": during the pause", r.net(), c.during)
			if c.level < command.Level {
				r.ok(&command.SetLevel{Level: command.Level})
			}
			r.reloaded()
			before := money.Amount(0)
			if lost {
				row := &feed.Service{Offering: o.ID, Charged: feed.FeesOf(r.entries), History: feed.HistoryOf(r.entries)}
				row.Pauses, before = r.standingNow().Pauses, r.net()
				r.anew(row, o)
				r.entries = nil
			}
			if c.until > "08" {
				r.passTo(day("08-01") - 1)
				r.want(c.name+": at the end of July", before+r.net(), 10*eur)
			}
			r.passTo(day(c.until))
			r.order("back", feed.Order{Action: feed.ActionResume, To: "trip", Epoch: r.s.Epoch})
			r.want(c.name+": service", r.blocked(), "")
			r.want(c.name+": after the pause", before+r.net(), c.after)
		}
	}
}

// A pause must not be a way to the refund that the plan denies on termination.
func TestTerminationDuringAPause(t *testing.T) {
	for cancel, want := range map[tariff.CancelCredit]money.Amount{tariff.NoCredit: 26 * eur, tariff.PartCredit: 5 * eur} {
		start, fee := instant(t, "UTC", "2027-07-01"), monthly("fee", 31*eur)
		fee.Cancel = cancel
		r := regionAt(t, start, feed.Lease{Granted: 31 * eur}, withFee("UTC", fee))
		r.pause("trip", start+5*86400, start+20*86400)
		r.passTo(start + 10*86400)
		r.order("end", feed.Order{Action: feed.ActionTerminate})
		r.want("charged", r.net(), want)
	}
}

func TestPauseOutlivesAnEpoch(t *testing.T) {
	o := withFee("UTC", monthly("fee", 31*eur))
	r := newRegion(t, 0, o)
	first, since := instant(t, "UTC", "2027-01-01"), instant(t, "UTC", "2027-01-11")
	r.anew(&feed.Service{Offering: o.ID, Charged: feed.Fees{{Component: "fee", First: first, Last: first, Until: since, Paid: 10 * eur}},
		Pauses: []feed.Pause{{Order: "trip", Cause: feed.PauseHoliday, Since: since}}}, o)
	r.passTo(instant(t, "UTC", "2027-01-22"))
	r.want("in the new epoch", r.blocked(), feed.BlockedPaused)
	r.order("back", feed.Order{Action: feed.ActionResume, To: "trip", Epoch: 2})
	r.want("service", r.blocked(), "")
	r.want("charged for the rest of January", r.net(), 10*eur)
}

// Below level 6 a region must do what released nodes do.
func TestOlderLevelIgnoresPausesAndLimits(t *testing.T) {
	r := newRegion(t, 0, flat())
	r.s.Level = command.LevelPacked
	r.lease(feed.Lease{Granted: 5 * eur, CreditLimit: 5 * eur, Postpaid: true})
	r.want("owed", r.sum(journal.KindOwed), 0)
	r.want("limit", r.s.Account("a")[0].CreditLimit, 0)
	r.pause("trip", 0, 0)
	r.want("the pause", r.resultOf("trip"), "refused: action pause is not known here")
}

// The level may rise while a snapshot is being written.
func TestFrozenKeepsItsFormat(t *testing.T) {
	r := newRegion(t, 20*eur, flat())
	r.s.Level = command.LevelPacked
	want, f := r.s.Hash(), r.s.Freeze()
	defer f.Thaw()
	r.ok(&command.SetLevel{Level: command.LevelPostpaid})
	r.lease(feed.Lease{Granted: 25 * eur, CreditLimit: 5 * eur})
	r.want("the frozen state", f.Hash(alone{}), want)
}

func TestNothingIsChargedBetweenTwoPausesThatMeet(t *testing.T) {
	const day = 86400
	r := newRegion(t, 100*eur, including("month", "", 0))
	r.pause("a", t0+25*day, t0+35*day)
	r.pause("b", t0+35*day, t0+40*day)
	r.passTo(t0 + 34*day)
	r.reloaded()
	r.entries = nil
	r.passTo(t0 + 39*day)
	r.want("charged in the second pause", r.sum(journal.KindRecurring), money.Amount(0))
	r.want("the service", r.blocked(), feed.BlockedPaused)
	r.passTo(t0 + 41*day)
	r.want("the rest of the period", r.sum(journal.KindRecurring), 20*eur)
}

// Without a spread, the renewals are due in the second in which the pause begins.
func TestAPauseComesBeforeTheRenewalsOfItsInstant(t *testing.T) {
	for _, late := range []int64{0, 3 * 3600} {
		r := withAddOn(t, 1000*eur, nil)
		from := instant(t, "UTC", "2027-08-01")
		r.pause("trip", from, instant(t, "UTC", "2027-08-06"))
		r.passTo(from - 1)
		r.entries = nil
		r.tick(1 + late)
		r.tick(5)
		r.want("the service", r.blocked(), feed.BlockedPaused)
		r.want("the fees of August", r.sum(journal.KindRecurring), money.Amount(0))
	}
}
