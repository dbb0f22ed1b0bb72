package fsm

import (
	"fmt"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// including costs 30.00 for 30 days, refunds unused days, and includes megabytes. Another one costs 1.00.
func including(id, allowance string, megabytes int64) *tariff.Offering {
	o := perGigabyte()
	o.ID, o.Recurring = id, tariff.EachDays(30*eur, 30)
	o.Recurring[0].Proration, o.Recurring[0].Cancel = tariff.ActualDays, tariff.PartCredit
	o.Usage, o.Reservation.Quota = tariff.PerUnit(tariff.Bytes, eur, megabyte), megabyte
	if allowance != "" {
		o.Allowances = []tariff.Allowance{{Name: allowance, Unit: tariff.Bytes, Amount: megabytes * megabyte, Every: &o.Recurring[0].Every}}
	}
	return o
}

func withPack(o *tariff.Offering) *tariff.Offering {
	o.Usage = append(o.Usage, tariff.Usage{Name: "pack", Unit: tariff.Events, Rates: []tariff.Rate{{Price: tariff.Price{Amount: 5 * eur, Per: 1}}}})
	o.Allowances = append(o.Allowances, tariff.Allowance{
		Name: "bought", Unit: tariff.Bytes, Amount: 8 * megabyte, SoldBy: "pack", ValidFor: &tariff.Period{Unit: tariff.Day, Count: 40},
	})
	return o
}

// megabytesOf is what an allowance has left.
func (r *region) megabytesOf(allowance string) int64 {
	b := r.s.allowanceBucket(r.s.subscriptions.get("sub"), &tariff.Allowance{Name: allowance, Unit: tariff.Bytes})
	if b == nil || b.Over(r.now) {
		return 0
	}
	return (b.Available() + b.H) / megabyte
}

func (r *region) switchTo(offering string) {
	r.t.Helper()
	r.tick(1)
	r.want("the change", r.answer(feed.Order{Action: feed.ActionChange, Offering: offering}), "executed")
	r.reloaded()
}

func (r *region) paidForUsage() (sum money.Amount) {
	for _, e := range r.entries {
		if e.Kind == journal.KindCharge && e.Unit.IsMoney() && e.Session.NAS != journal.SoldNAS {
			sum += money.Amount(e.Amount)
		}
	}
	return sum
}

// Each change is on the eleventh of 30 days.
func TestPlanChangeGivesEachPlansShare(t *testing.T) {
	for _, c := range []struct {
		name      string
		used      uint64
		through   []string
		allowance string
		left      int64
		next      int64
	}{
		{"up", 20, []string{"large"}, "data", 20 + 200 - 20, 300},
		{"up, to another name", 20, []string{"renamed"}, "volume", 20 + 200 - 20, 300},
		{"down", 10, []string{"tiny"}, "data", 20 + 20 - 10, 30},
		{"down, after more than both shares", 50, []string{"tiny"}, "data", 0, 30},
		{"down and back, for 5 days' fee more", 50, []string{"tiny", "small"}, "data", 70 - 50, 60},
		{"to another name and back", 50, []string{"renamed", "small"}, "data", 10, 60},
		{"back from a plan without it, for 15 days' fee more", 50, []string{"bare", "small"}, "data", 90 - 50, 60},
		{"back from a plan without it", 10, []string{"bare", "small"}, "data", 50, 60},
		{"to an equal plan", 50, []string{"equal"}, "data", 10, 60},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRegion(t, 500*eur, including("small", "data", 60), including("equal", "data", 60), including("large", "data", 300),
				including("renamed", "volume", 300), including("tiny", "data", 30), including("bare", "", 0))
			r.session(c.used * megabyte)
			r.passTo(t0 + 10*86400 + 3600)
			for _, offering := range c.through {
				r.switchTo(offering)
			}
			r.want("left", r.megabytesOf(c.allowance), c.left)
			r.passTo(t0 + 30*86400 + 3600)
			r.want("in the next period", r.megabytesOf(c.allowance), c.next)
		})
	}
}

// Each order is on the first of 30 days, and the old plan costs 1.00 a day.
func TestUsedVolumeCutsThePauseOfAPeriodThatRunsOn(t *testing.T) {
	for _, allowance := range []string{"data", "renamed", ""} {
		for used, refunded := range map[uint64]money.Amount{100: 0, 90: 3 * eur, 10: 10 * eur} {
			large, small := including("large", "data", 100), including("small", allowance, 20)
			large.Recurring[0].Cancel, small.Recurring[0].Price = "", 10*eur
			r := newRegion(t, 100*eur, large, small)
			r.session(used * megabyte)
			r.switchTo("small")
			r.pause("trip", t0+86400, t0+11*86400)
			r.passTo(t0 + 12*86400)
			r.want(fmt.Sprint(used, " MB used, and then ", allowance), r.sum(journal.KindCredit), refunded)
		}
	}
}

func TestAPauseKeepsTheRollover(t *testing.T) {
	o := including("rolls", "data", 100)
	o.Allowances[0].Rollover = &tariff.Rollover{Max: 50 * megabyte, Add: true}
	r := newRegion(t, 100*eur, o)
	r.pause("trip", t0+25*86400, t0+35*86400)
	r.passTo(t0 + 36*86400)
	r.want("after the pause", r.megabytesOf("data"), 150)
}

func TestAChangeOnAPeriodsLastDateBringsAWholeAllowance(t *testing.T) {
	small, large := including("small", "data", 30), including("large", "data", 300)
	small.Recurring, large.Recurring = tariff.EachDays(30*eur, 30), tariff.EachDays(60*eur, 30)
	r := newRegion(t, 100*eur, small, large)
	r.session(30 * megabyte)
	r.passTo(t0 + 30*86400 - 2*3600)
	r.switchTo("large")
	r.want("the new period", r.megabytesOf("data"), 300)
}

func TestUsedVolumeCutsARefundAfterAMove(t *testing.T) {
	plan := including("large", "data", 100)
	r := newRegion(t, 100*eur, plan)
	r.session(50 * megabyte)
	r.moveTo("south")
	r.settled()
	to := arrive(t, r, 70*eur, 50*megabyte, plan)
	to.executesAsQuoted(feed.ActionTerminate, "")
	to.want("refunded", to.sum(journal.KindCredit), 15*eur)
}

func TestUsedVolumeCutsARefund(t *testing.T) {
	for _, c := range []struct {
		name     string
		used     uint64
		to       string
		refunded money.Amount
	}{
		{"an end after a day's volume", 3, "", 29 * eur},
		{"an end after half of it", 50, "", 15 * eur},
		{"an end after all of it", 100, "", 0},
		{"down, within the new plan's share", 20, "cheap", 30 * eur},
		{"down after all of it", 100, "cheap", 6 * eur}, // the new plan pays for a fifth
		{"to an equal plan", 100, "equal", 30 * eur},
		{"up, to a plan that includes nothing", 100, "metered", 0},
		{"up, to a plan with free data", 100, "flat", 30 * eur},
		{"down, to a week with a tenth of the volume", 100, "weekly", 3 * eur},
	} {
		t.Run(c.name, func(t *testing.T) {
			cheap := including("cheap", "data", 20)
			cheap.Recurring[0].Price = 10 * eur
			metered, flat, weekly := including("metered", "", 0), including("flat", "", 0), including("weekly", "data", 10)
			metered.Recurring[0].Price, flat.Recurring[0].Price, flat.Usage[0].Rates[0].Price.Amount = 60*eur, 60*eur, 0
			weekly.Recurring[0].Price, weekly.Recurring[0].Every.Count = 3*eur, 7
			large, equal := including("large", "data", 100), including("equal", "data", 100)
			r := newRegion(t, 100*eur, large, equal, cheap, metered, flat, weekly)
			r.session(c.used * megabyte)
			if c.to == "" {
				r.executesAsQuoted(feed.ActionTerminate, "")
			} else {
				r.executesAsQuoted(feed.ActionChange, c.to)
			}
			r.want("refunded", r.sum(journal.KindCredit), c.refunded)
		})
	}
}

func TestUpgradeLiftsTheStop(t *testing.T) {
	small := including("small", "data", 60)
	small.Allowances[0].Blocking = true
	large := including("large", "data", 300)
	large.Allowances[0].Blocking = true
	r := newRegion(t, 100*eur, small, large)
	r.session(60 * megabyte)
	r.want("stopped", r.login("a").Reason, command.ReasonNoBalance)
	r.switchTo("large")
	r.want("online", r.login("b").Code, command.OK)
}

// The second period is paid 20 days late, so it ends on day 80.
func TestAllowanceMovesWithALateFee(t *testing.T) {
	for _, c := range []struct {
		name    string
		level   uint64
		days    int
		onDay65 int64
		onDay81 int64
	}{
		{"the fee's period", command.LevelIncluded, 30, 0, 20},
		{"below the level", command.LevelIncluded - 1, 30, 20, 0},
		{"a shorter period", command.LevelIncluded, 25, 0, 0}, // from days 50 and 75
	} {
		t.Run(c.name, func(t *testing.T) {
			o := including("late", "data", 20)
			o.Recurring = tariff.EachDays(30*eur, 30)
			o.Allowances[0].Every = &tariff.Period{Unit: tariff.Day, Count: c.days}
			r := newRegion(t, 30*eur, o)
			r.s.Level = c.level
			r.passTo(t0 + 50*86400)
			r.grant(200*eur, 0, 0)
			r.session(20 * megabyte)
			r.passTo(t0 + 65*86400)
			r.want("on day 65", r.megabytesOf("data"), c.onDay65)
			r.passTo(t0 + 78*86400)
			r.session(20 * megabyte)
			r.passTo(t0 + 81*86400)
			r.want("on day 81", r.megabytesOf("data"), c.onDay81)
		})
	}
}

// Below the level the allowance runs from day 30 to 60, and the fee from day 50 to 80.
func TestRunningAllowanceEndsAsItBegan(t *testing.T) {
	o := including("late", "data", 20)
	o.Recurring = tariff.EachDays(30*eur, 30)
	r := newRegion(t, 30*eur, o)
	r.s.Level = command.LevelIncluded - 1
	r.passTo(t0 + 50*86400)
	r.grant(200*eur, 0, 0)
	r.session(15 * megabyte)
	r.s.Level = command.LevelIncluded
	r.s.renewAll(r.s.subscriptions.get("sub"))
	r.want("when the level rises", r.megabytesOf("data"), 5)
	for _, day := range []int64{61, 81} {
		r.passTo(t0 + day*86400)
		r.want("renewed", r.megabytesOf("data"), 20)
		r.session(15 * megabyte)
	}
}

func TestPackPaysBehindABlockingAllowance(t *testing.T) {
	o := withPack(including("stops", "data", 20))
	o.Allowances[0].Blocking = true
	r := newRegion(t, 100*eur, o)
	r.session(20 * megabyte)
	r.want("stopped", r.login("a").Reason, command.ReasonNoBalance)
	r.sell("p", "pack", 1, "")
	r.session(8 * megabyte)
	r.want("charged", r.paidForUsage(), 0)
	r.want("stopped again", r.login("b").Reason, command.ReasonNoBalance)
}

func TestPackOutlastsItsPlan(t *testing.T) {
	packs, bare := withPack(including("packs", "", 0)), including("bare", "", 0)
	r := newRegion(t, 100*eur, packs, bare)
	r.sell("p", "pack", 1, "")
	r.switchTo("bare")
	r.session(10 * megabyte)
	r.want("beyond the pack", r.paidForUsage(), 2*eur)

	left := feed.Left{Allowance: "bought", Amount: 3 * megabyte, First: t0, Since: t0, At: t0, Offering: "packs", Version: 1}
	r.anew(&feed.Service{Offering: "bare", Given: []string{"bought"}, Left: []feed.Left{left}}, packs, bare)
	r.tick(60)
	before := r.paidForUsage()
	r.session(4 * megabyte)
	r.want("beyond what a new epoch has kept", r.paidForUsage()-before, eur)
}

func TestCapGoesOnOverAPlanChange(t *testing.T) {
	capped := func(id string) *tariff.Offering {
		o := including(id, "", 0)
		o.Usage[0].Counted, o.Usage[0].MaxPeriod = tariff.ByPeriod, 10*eur
		return o
	}
	r := newRegion(t, 100*eur, capped("one"), capped("two"))
	r.session(4 * megabyte)
	r.switchTo("two")
	r.session(4 * megabyte)
	r.switchTo("one")
	r.session(6 * megabyte)
	r.want("charged", r.paidForUsage(), 10*eur)
}

func TestAPeriodThatRanOnIsFollowedByTheNewPlansVolume(t *testing.T) {
	large, small := including("large", "data", 600), including("small", "data", 310)
	large.Recurring[0].Proration, large.Recurring[0].Cancel = "", ""
	small.Recurring[0].Price, small.Recurring[0].Anchor = 15*eur, tariff.Calendar
	small.Recurring[0].Every, small.Allowances[0].Anchor = tariff.Period{Unit: tariff.Month, Count: 1}, tariff.Calendar
	small.OneTime = []tariff.OneTime{{Name: "set-up", Price: 9 * eur}}
	r := newRegion(t, 500*eur, large, small)
	r.passTo(t0 + 25*86400)
	r.switchTo("small")
	r.session(310 * megabyte)
	r.want("left of the paid period", r.megabytesOf("data"), int64(290))
	r.passTo(t0 + 32*86400)
	r.want("in the new plan's first period", r.megabytesOf("data"), int64(310))
}

// The fee of 30.00 is for 30 days with 300 MB. The pause begins on the third day.
func TestAFeeInArrearsChargesPausedDaysWhoseVolumeIsUsed(t *testing.T) {
	for _, c := range []struct {
		name    string
		used    uint64
		days    int64
		charged money.Amount
	}{
		{"no usage", 0, 10, 20 * eur},
		{"all of it", 300, 10, 30 * eur},
		{"four paused days have volume", 260, 10, 26 * eur},
		{"a pause beyond the period", 150, 40, 15 * eur},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := including("after", "data", 300)
			o.Recurring[0].Due, o.Recurring[0].Cancel = tariff.Arrears, ""
			r := newRegion(t, 500*eur, o)
			r.session(c.used * megabyte)
			r.passTo(t0 + 2*86400 + 3600)
			r.want("the pause", r.answer(feed.Order{Action: feed.ActionPause, To: feed.PauseHoliday}), "executed")
			r.reloaded()
			if c.days < 28 {
				r.passTo(t0 + (2+c.days)*86400 + 3600)
				r.want("its end", r.answer(feed.Order{Action: feed.ActionResume}), "executed")
			}
			r.passTo(t0 + 30*86400 - 600)
			r.passTo(t0 + 31*86400)
			r.want("charged", r.sum(journal.KindRecurring), c.charged)
		})
	}
}

func TestAMinimumIsDueWhenTheServiceEndsWithItsPeriod(t *testing.T) {
	for end, want := range map[string]money.Amount{
		"2027-01-31T23:45:00Z": 17 * eur, // from 15 January
		"2027-01-31T12:00:00Z": 0,
	} {
		o := perGigabyte()
		o.Recurring, o.Zone = nil, "UTC"
		o.Usage[0].Counted, o.Usage[0].MinPeriod = tariff.ByPeriod, 31*eur
		r := newRegion(t, 100*eur, o)
		r.until(end)
		r.want("the end", r.answer(feed.Order{Action: feed.ActionTerminate}), "executed")
		r.until("2027-02-03T09:00:00Z")
		r.want("the minimum after an end at "+end, r.sum(journal.KindRecurring), want)
	}
}

func TestOnlyAllowancesThatStillPayShowAsAvailable(t *testing.T) {
	for _, c := range []struct {
		name, to string
		runsOn   bool
		want     string
	}{
		{"replaced", "renamed", false, "map[bought:8 data:0 volume:200]"},
		{"left behind", "bare", false, "map[bought:8 data:0]"},
		{"of a paid period that runs on", "bare", true, "map[bought:8 data:40]"},
	} {
		small := withPack(including("small", "data", 60))
		if c.runsOn {
			small.Recurring[0].Cancel = ""
		}
		r := newRegion(t, 500*eur, small, including("renamed", "volume", 300), including("bare", "", 0))
		r.session(20 * megabyte)
		r.sell("p", "pack", 1, "")
		r.passTo(t0 + 10*86400 + 3600)
		r.switchTo(c.to)
		live, _ := r.s.Live("sub")
		shown := map[string]int64{}
		for _, b := range live.Balances {
			if b.Allowance != "" {
				shown[b.Allowance] = b.Free / megabyte
			}
		}
		if got := fmt.Sprint(shown); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
