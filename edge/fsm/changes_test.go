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
	"meridian/internal/pure/why"
	"meridian/internal/trial"
)

// changed is an offering whose second version is valid from an instant.
func changed(first, next func(*tariff.Offering), from int64) []tariff.Offering {
	list := []tariff.Offering{*perMinute(), *perMinute()}
	first(&list[0])
	next(&list[1])
	list[1].Version, list[1].ValidFrom = 2, from
	return list
}

// fallen is what fell due by a trial, and what is left of allowances at the end.
func fallen(t *testing.T, list []tariff.Offering, until int64) string {
	t.Helper()
	x, err := trial.New(list, nil)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := x.Rate("life", []trial.Event{{Event: "activate", Subscription: "sub", Start: instantOf(t0)}, {Event: "balances", Subscription: "sub", Start: instantOf(until)}}, why.Language(""))
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, r := range rows {
		if r.Event != "balances" {
			out = append(out, fmt.Sprintf("%s %d %s", r.Usage, seconds(t, r.From), r.Cost))
		}
		for _, b := range r.Balances {
			if b.Balance != tariff.MoneyBalance {
				out = append(out, fmt.Sprintf("%s %d", b.Balance, b.Counts))
			}
		}
	}
	slices.Sort(out)
	return strings.Join(out, ", ")
}

// fallen is the same by a region's ledger.
func (r *region) fallen() string {
	var out []string
	for _, e := range r.entries {
		if e.Kind == journal.KindRecurring || e.Kind == journal.KindOwed {
			ref := strings.Split(e.Ref, "/")
			out = append(out, fmt.Sprintf("%s %s %s", ref[1], ref[2], money.Amount(e.Amount)))
		}
	}
	for _, b := range r.s.own["sub"] {
		if b.Expires == 0 || b.Expires > r.now {
			out = append(out, fmt.Sprintf("%s %d", b.Made.Allowance, b.Available()))
		}
	}
	slices.Sort(out)
	return strings.Join(out, ", ")
}

// Who uses nothing, and of whom nothing is due, is charged and given what a new version of the
// offering brings from when it comes into force, as `meridian rate` has it: known before or only
// when it is in force already, connected or
// cut off, restarted or in a new epoch.
func TestWhoIsIdleFollowsTheOffering(t *testing.T) {
	const days = 86400
	none := func(*tariff.Offering) {}
	fees := func(list ...tariff.Recurring) func(*tariff.Offering) {
		return func(o *tariff.Offering) { o.Recurring = list }
	}
	fee := func(name string, unit tariff.PeriodUnit, count int) tariff.Recurring {
		return tariff.Recurring{Name: name, Price: 31 * eur / 10, Every: tariff.Period{Unit: unit, Count: count}}
	}
	late := func(r tariff.Recurring) tariff.Recurring { r.Due = tariff.Arrears; return r }
	parts := func(r tariff.Recurring) tariff.Recurring {
		r.Proration, r.Anchor = tariff.ActualDays, tariff.Calendar
		return r
	}
	month, week, year := fee("fee", tariff.Month, 1), fee("fee", tariff.Week, 1), fee("fee", tariff.Year, 1)
	for _, c := range []struct {
		name        string
		first, next func(*tariff.Offering)
		want        string // part of what falls due
		running     bool   // what is due of the period in which an epoch begins the next one does not know
	}{
		{"a first fee", none, fees(month), "fee ", false},
		{"a second fee", fees(month), fees(month, fee("more", tariff.Month, 1)), "more ", false},
		{"a fee for a part", fees(month), fees(month, parts(fee("more", tariff.Month, 1))), "more ", false},
		{"an allowance", none, func(o *tariff.Offering) {
			o.Allowances = []tariff.Allowance{{Name: "free", Unit: tariff.Seconds, Amount: 600, Every: &tariff.Period{Unit: tariff.Month, Count: 1}}}
		}, "free 600", false},
		{"a minimum", none, func(o *tariff.Offering) { o.Usage[0].Counted, o.Usage[0].MinPeriod = tariff.ByPeriod, 2*eur }, " 2.00", true},
		{"no minimum any more", func(o *tariff.Offering) { o.Usage[0].Counted, o.Usage[0].MinPeriod = tariff.ByPeriod, 2*eur }, none, " 1.10", true},
		{"a shorter cycle", fees(month), fees(week), "fee ", false},
		{"a shorter cycle in arrears", fees(late(year)), fees(late(month)), "fee ", true},
		{"no fee any more", fees(month), none, "fee ", false},
		{"no fee in arrears any more", fees(late(month)), none, "fee ", true},
	} {
		for _, from := range []int64{t0 + 12*days + 5000, t0 + 17*days - 8*3600} { // the second is a month's begin
			for run := range 4 {
				tardy, anew := run&1 != 0, run&2 != 0 && !c.running
				list := changed(c.first, c.next, from)
				r := newRegion(t, 1000*eur, &list[0])
				came := func() { r.feed(feed.KindOffering, feed.OfferingKey(list[1].ID, 2), &list[1]) }
				if !tardy && !anew {
					came()
				}
				if run == 0 || run == 3 {
					r.ok(&command.SetMode{Mode: command.Isolated})
				}
				for step := 0; r.now < t0+75*days; step++ {
					r.tick(11 * 3600)
					r.acked()
					if anew && step == 5 {
						before := r.entries
						r.anew(r.served(), &list[0])
						if r.entries = append(before, r.entries...); !tardy {
							came()
						}
					}
					if tardy && r.now > from+3*days {
						tardy = false
						if came(); !strings.Contains(c.name, "minimum") { // a period's minimum is of the version that is valid when it begins
							list[1].ValidFrom = r.now + 1
						}
					}
					if step%10 == 7 {
						r.reloaded()
					}
				}
				want, got := fallen(t, list, r.now), r.fallen()
				if got != want || !strings.Contains(got, c.want) {
					t.Errorf("%s, run %d:\nthe trial says %s\nthe edge       %s", c.name, run, want, got)
				}
			}
		}
	}
}

// served is what the centre knows of the subscription's service by the ledger.
func (r *region) served() *feed.Service {
	s := &feed.Service{Offering: r.s.subscriptions.get("sub").Offering}
	for _, e := range r.entries {
		if e.Kind != journal.KindRecurring {
			continue
		}
		ref := strings.Split(e.Ref, "/")
		i := slices.IndexFunc(s.Charged, func(c feed.Charged) bool { return c.Component == ref[1] })
		from, _ := strconv.ParseInt(ref[2], 10, 64)
		if i < 0 {
			i, s.Charged = len(s.Charged), append(s.Charged, feed.Charged{Component: ref[1], First: from})
		}
		c := &s.Charged[i]
		c.Last, c.Until, c.Paid = from, from+e.Quantity, c.Paid+money.Amount(e.Amount)
	}
	return s
}

// Of many who hold an offering a tick wakes a bounded number, also where few of all do; each
// pays from when the version came, replicas that were restored in between like the others.
func TestAVersionWakesAFewAtATime(t *testing.T) {
	r := many(t, 1500, func(p *command.Policy) { p.DuePerTick = 20 })
	for range 100 {
		r.tick(1)
	}
	r.lowerLevel(command.LevelPaidDays - 1) // where an added fee is due at once, and so shows who was woken
	r.entries = nil
	next := flat()
	next.Version, next.ValidFrom = 2, r.now+10
	next.Recurring = append(next.Recurring, tariff.EachDays(eur, 30)...)
	next.Recurring[1].Name = "more"
	r.feed(feed.KindOffering, feed.OfferingKey(next.ID, 2), next)
	r.want("nobody before", r.count(journal.KindRecurring), 0)
	for ticks, had := 0, 0; had < 1501; ticks++ {
		r.tick(7)
		now := r.count(journal.KindRecurring)
		if now-had > 20 || ticks > 200 {
			t.Fatalf("tick %d: %d are charged after %d", ticks, now, had)
		}
		if had = now; ticks%9 == 0 {
			r.reloaded()
		}
	}
	for _, e := range r.entries {
		if want := fmt.Sprintf("%s/more/%d", e.Subscription, next.ValidFrom); e.Kind == journal.KindRecurring && e.Ref != want {
			t.Fatalf("%s, want %s", e.Ref, want)
		}
	}
}
