package fsm

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// atLeast is 1.00 a GB, at least 2.00 a month.
func atLeast() *tariff.Offering {
	o := perGigabyte()
	o.ID = "least"
	o.Usage[0].Name, o.Usage[0].Counted, o.Usage[0].MinPeriod = "data", tariff.ByPeriod, 2*eur
	o.Usage[0].Rates[0].Price.Amount = eur
	return o
}

// least is what was charged beside usage: its period, the amount, what it says.
func (r *region) least() string {
	var out []string
	for _, e := range r.entries {
		if e.Kind == journal.KindRecurring || e.Kind == journal.KindOwed {
			out = append(out, fmt.Sprintf("%s %s %s (%s)", e.Kind, e.Ref[strings.LastIndexByte(e.Ref, '/')+1:], money.Amount(e.Amount), e.Detail))
		}
	}
	return strings.Join(out, ", ")
}

const (
	january  = 1_798_761_600 // of 2027, as t0
	february = january + 31*86400
	march    = february + 28*86400
	april    = march + 31*86400
)

// reach lets time go by in steps of a day.
func (r *region) reach(t int64) {
	for r.now < t {
		r.apply(&command.Acked{Epoch: 1, Seq: r.s.Seq, Hash: r.s.Head})
		r.tick(min(t-r.now, 86400))
	}
}

// 17 days of January cost at least 1.10, so with 0.70 used 0.40 are lacking, due when no report of January can come
// any more, an hour after its end; nothing was used in February: 2.00, of which 1.90 is
// left; 3 GB in March are more than the minimum.
func TestAMonthCostsAtLeast(t *testing.T) {
	if err := atLeast().Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 3*eur, atLeast())
	r.octets(command.Start, "s", t0, 0, 0)
	r.octets(command.Stop, "s", t0, 600, 700_000_000)
	r.reach(february + 3599)
	r.reloaded()
	r.want("an hour is waited", r.least(), "")
	r.reach(february + 3600)
	r.want("January", r.least(), fmt.Sprintf("recurring %d 0.40 (minimum 1.10 of least@1; usage 0.70; 17 of 31 days)", january))
	r.reloaded()
	r.reach(march + 4000)
	r.want("February", r.least(), fmt.Sprintf("recurring %d 0.40 (minimum 1.10 of least@1; usage 0.70; 17 of 31 days), recurring %d 1.90 (minimum 2.00 of least@1; usage 0.00; 28 of 28 days), owed %[2]d 0.10 (minimum 2.00 of least@1; usage 0.00; 28 of 28 days)", january, february))
	r.grant(10*eur, 0, 0)
	r.entries = nil
	r.octets(command.Start, "t", march+5000, 0, 0)
	r.octets(command.Stop, "t", march+5000, 600, 3_000_000_000)
	r.reach(april + 90_000)
	r.want("March", r.least(), "")
	r.want("left", r.available(), 4*eur)
}

// What ends a period, and by which version: by hand.
func TestWhoOwesTheMinimumOfAMonth(t *testing.T) {
	order := func(r *region, o feed.Order) {
		o.ID, o.Subscription = fmt.Sprint("o", r.number), "sub"
		r.feed(feed.KindOrder, o.ID, &o)
	}
	for _, c := range []struct {
		name string
		do   func(r *region)
		want string
	}{
		{"the next month's first report ends it at once", func(r *region) {
			r.reach(february)
			r.octets(command.Start, "s", february, 0, 0)
			r.octets(command.Interim, "s", february, 60, 1000)
			r.octets(command.Stop, "s", february, 120, 2000)
		}, "recurring 1798761600 1.10 (minimum 1.10 of least@1; usage 0.00; 17 of 31 days)"},
		{"a report that spans the month's end counts in January", func(r *region) {
			r.reach(february - 100)
			r.octets(command.Start, "s", february-100, 0, 0)
			r.octets(command.Interim, "s", february-100, 50, 500_000_000)
			r.reach(february + 100)
			r.octets(command.Interim, "s", february-100, 200, 600_000_000)
			r.octets(command.Interim, "s", february-100, 300, 1_700_000_000)
		}, "recurring 1798761600 0.50 (minimum 1.10 of least@1; usage 0.60; 17 of 31 days)"},
		{"a version without it from February on: January has it", func(r *region) {
			next := atLeast()
			next.Version, next.ValidFrom, next.Usage[0].Counted, next.Usage[0].MinPeriod = 2, february, "", 0
			r.feed(feed.KindOffering, "least@2", next)
			r.reach(april)
		}, "recurring 1798761600 1.10 (minimum 1.10 of least@1; usage 0.00; 17 of 31 days)"},
		{"a dearer one from February on", func(r *region) {
			next := atLeast()
			next.Version, next.ValidFrom, next.Usage[0].MinPeriod = 2, february, 3*eur
			r.feed(feed.KindOffering, "least@2", next)
			r.reach(march + 3600)
		}, "recurring 1798761600 1.10 (minimum 1.10 of least@1; usage 0.00; 17 of 31 days), recurring 1801440000 3.00 (minimum 3.00 of least@2; usage 0.00; 28 of 28 days)"},
		{"barred at the end of January, served again in February", func(r *region) {
			order(r, feed.Order{Action: feed.ActionBar})
			r.reach(february + 86400)
			order(r, feed.Order{Action: feed.ActionUnbar})
			r.reach(march + 3600)
		}, "recurring 1801440000 2.00 (minimum 2.00 of least@1; usage 0.00; 28 of 28 days)"},
		{"terminated in January: the month is not over", func(r *region) {
			order(r, feed.Order{Action: feed.ActionTerminate})
			r.reach(march)
		}, ""},
		{"terminated within the hour after it", func(r *region) {
			r.reach(february + 60)
			order(r, feed.Order{Action: feed.ActionTerminate})
			r.reach(march)
		}, "recurring 1798761600 1.10 (minimum 1.10 of least@1; usage 0.00; 17 of 31 days)"},
		{"a region that was away for two months", func(r *region) {
			r.now = march + 90_000
			r.tick(0)
			r.tick(60)
		}, "recurring 1798761600 1.10 (minimum 1.10 of least@1; usage 0.00; 17 of 31 days), recurring 1801440000 2.00 (minimum 2.00 of least@1; usage 0.00; 28 of 28 days)"},
		{"an epoch that began in January does not know all of it", func(r *region) {
			r.s.Since = t0
			r.reach(march + 3600)
		}, "recurring 1801440000 2.00 (minimum 2.00 of least@1; usage 0.00; 28 of 28 days)"},
	} {
		r := newRegion(t, 100*eur, atLeast())
		c.do(r)
		if got := r.least(); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
		r.reloaded()
	}
}

// From Friday, 15 January 2027: three days of the week from the 11th cost 0.86 by the version
// in force when it began; the month of the one from the 16th on begins where that week ends,
// on the 18th. In the other zone February begins an hour before January has ended.
func TestAMinimumWhosePeriodsChange(t *testing.T) {
	const day = 86400
	for _, c := range []struct {
		name   string
		every  *tariff.Period
		change func(o *tariff.Offering)
		want   []int64
		cost   money.Amount
	}{
		{"weeks, then months", &tariff.Period{Unit: tariff.Week, Count: 1}, func(o *tariff.Offering) { o.Usage[0].Every = nil },
			[]int64{january + 10*day, january + 17*day}, 2_860_000},
		{"another zone", nil, func(o *tariff.Offering) { o.Zone, o.TZData = "Europe/Berlin", zones.Latest }, []int64{january}, 1_100_000},
	} {
		first, next := atLeast(), atLeast()
		first.Usage[0].Every, next.Usage[0].Every = c.every, c.every
		next.Version, next.ValidFrom = 2, january+15*day
		c.change(next)
		r := newRegion(t, 100*eur, first)
		r.feed(feed.KindOffering, "least@2", next)
		r.reach(february + 3600)
		r.reloaded()
		var got []int64
		for _, e := range r.entries {
			if e.Kind == journal.KindRecurring {
				from, _ := strconv.ParseInt(e.Ref[strings.LastIndexByte(e.Ref, '/')+1:], 10, 64)
				got = append(got, from)
			}
		}
		if !slices.Equal(got, c.want) || r.available() != 100*eur-c.cost {
			t.Errorf("%s: charged the periods from %v, %s left, want %v", c.name, got, r.available(), c.want)
		}
	}
}

// The service begins on 15 January, and changes its plan on the 22nd.
func TestAMinimumCountsTheDaysOfThePlansThatHaveIt(t *testing.T) {
	for _, c := range []struct {
		name string
		old  money.Amount
		want string
	}{
		{"from a plan without one", 0, "recurring 1798761600 0.65 (minimum 0.65 of next@1; usage 0.00; 10 of 31 days)"},
		{"from an equal plan", 2 * eur, "recurring 1798761600 1.10 (minimum 1.10 of next@1; usage 0.00; 17 of 31 days)"},
	} {
		old, next := atLeast(), atLeast()
		old.Usage[0].MinPeriod, next.ID = c.old, "next"
		r := newRegion(t, 100*eur, old, next)
		r.s.Policy.TombstoneLife = 3600 // so that only the minimum keeps the old plan in mind
		r.reach(january + 21*86400)
		r.want("the change", r.answer(feed.Order{Action: feed.ActionChange, Offering: "next"}), "executed")
		r.reach(february - 86400)
		r.reloaded()
		r.reach(february + 3600)
		r.want(c.name, r.least(), c.want)
	}
}

// The minimum is 2.00 a month, of which the 17 days of January cost 1.10. February has 28 days, and March 31.
func TestAMinimumIsDueForTheDaysThatAreNotPaused(t *testing.T) {
	const day = 86400
	for _, c := range []struct {
		name        string
		from, until int64
		meanwhile   feed.Order // on 10 February
		want        money.Amount
	}{
		{"half of February", february + 7*day, february + 21*day, feed.Order{}, 1_000_000 + 2*eur},
		{"all of February", february, march, feed.Order{}, 2 * eur},
		{"over the end of February", february + 21*day, march + 9*day, feed.Order{}, 1_500_000 + 1_420_000},
		{"before a plan change", february, february + 7*day,
			feed.Order{Action: feed.ActionChange, Offering: "next"}, 1_500_000 + 2*eur},
		{"with a plan change", february + 7*day, february + 21*day,
			feed.Order{Action: feed.ActionChange, Offering: "next"}, 1_000_000 + 2*eur},
		{"into a suspension that lasts", february + 7*day, february + 21*day,
			feed.Order{Action: feed.ActionPause, To: feed.PauseDebt}, 500_000},
	} {
		next := atLeast()
		next.ID = "next"
		r := newRegion(t, 100*eur, atLeast(), next)
		r.pause("trip", c.from, c.until)
		r.reach(february + 9*day)
		if c.meanwhile.Action != "" {
			r.want(c.name, r.answer(c.meanwhile), "executed")
		}
		r.reach(february + 22*day)
		r.reloaded()
		r.reach(april + 3600)
		r.want(c.name, 100*eur-1_100_000-r.available(), c.want)
	}
}

func TestAReturnToAPlanChargesNoMinimumForTheTimeAway(t *testing.T) {
	const day = 86400
	next := atLeast()
	next.ID = "next"
	r := newRegion(t, 100*eur, atLeast(), next)
	r.reach(january + 21*day)
	r.want("the change", r.answer(feed.Order{Action: feed.ActionChange, Offering: "next"}), "executed")
	r.reach(february + 9*day)
	r.want("the return", r.answer(feed.Order{Action: feed.ActionChange, Offering: "least"}), "executed")
	r.reach(march + 3600)
	r.want("17 days of January, and February", 100*eur-r.available(), money.Amount(3_100_000))
}
