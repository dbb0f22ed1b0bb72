package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// enteredLate has no money on 2 April, and gets the service "late" with a first day of 25 January.
func enteredLate(t *testing.T, level uint64, o *tariff.Offering) (*region, *feed.Subscription) {
	r := regionAt(t, dayOf2027(4, 2), feed.Lease{}, perGigabyte())
	r.s.Level, o.ID = level, "home"
	r.feed(feed.KindOffering, "home@1", o)
	row := &feed.Subscription{ID: "late", Account: "a", Login: "late", Offering: o.ID, FirstDay: dayOf2027(1, 25)}
	r.feed(feed.KindSubscription, row.ID, row)
	return r, row
}

func TestAnEarlierFirstDayCostsWhatATimelyOneDoes(t *testing.T) {
	arrears := monthlyPlan("home", 31*eur)
	arrears.Recurring[0].Due, arrears.Recurring[0].Cancel = tariff.Arrears, ""
	for name, o := range map[string]*tariff.Offering{
		"calendar": monthlyPlan("home", 31*eur), "arrears": arrears,
		"yearly": sixtyEvery(tariff.Year, 1), "daily": sixtyEvery(tariff.Day, 1),
	} {
		t.Run(name, func(t *testing.T) {
			r, row := enteredLate(t, command.LevelFirstDay, o)
			r.want("service without money", r.blockedOf("late"), feed.BlockedUnpaid)
			r.reloaded()
			r.lease(feed.Lease{Granted: 5000 * eur})
			r.feed(feed.KindSubscription, row.ID, row)
			timely := regionAt(t, row.FirstDay, feed.Lease{Granted: 5000 * eur}, o)
			timely.passTo(r.now)
			r.want("service", r.blockedOf("late"), "")
			r.want("charged", r.net(), timely.net())
			r.want("the contract", r.s.subscriptions.get("late").Contract, timely.s.subscriptions.get("sub").Contract)
			r.want("records", len(r.s.records), 0)
		})
	}
}

func TestAnEarlierFirstDayDoesNotChargePeriodsOfWaiting(t *testing.T) {
	r, _ := enteredLate(t, command.LevelFirstDay, monthlyPlan("home", 31*eur))
	r.passTo(dayOf2027(7, 22))
	r.lease(feed.Lease{Granted: 500 * eur})
	r.want("charged until the end of April, and from 22 July", r.net(), (100+10)*eur)
}

func TestAnEarlierFirstDayThatArrivesLateChargesNoWaiting(t *testing.T) {
	r := regionAt(t, dayOf2027(7, 22), feed.Lease{Granted: 500 * eur}, perGigabyte())
	r.feed(feed.KindOffering, "home@1", monthlyPlan("home", 31*eur))
	r.feed(feed.KindSubscription, "late", &feed.Subscription{ID: "late", Account: "a", Login: "late", Offering: "home",
		FirstDay: dayOf2027(1, 25), Entered: dayOf2027(4, 2)})
	r.want("service", r.blockedOf("late"), "")
	r.want("charged until the end of April, and from 22 July", r.net(), (100+10)*eur)
}

func TestAnEarlierFirstDayIsChargedOnceAcrossEpochs(t *testing.T) {
	for _, before := range []int64{0, 60 * eur} {
		o := sixtyEvery(tariff.Year, 1)
		r, row := enteredLate(t, command.LevelFirstDay, o)
		r.lease(feed.Lease{Granted: before})
		service := &feed.Service{Subscription: *row, Version: 1, Epoch: 2, At: r.now, Offering: o.ID, Charged: feed.FeesOf(r.entries)}
		r.reopen()
		r.feed(feed.KindOffering, "home@1", o)
		r.feed(feed.KindEpoch, "north", &feed.Epoch{Region: "north", Epoch: 2, Services: 1, At: r.now})
		r.lease(feed.Lease{Granted: 100 * eur})
		r.feed(feed.KindService, row.ID, service)
		r.tick(1)
		r.want("left", int64(r.available()), 40*eur+before)
		r.want("paid until", r.s.subscriptions.get("late").PaidUntil, dayOf2027(13, 25))
	}
}

func TestAnEarlierFirstDayIsIgnoredBelowItsLevel(t *testing.T) {
	r, _ := enteredLate(t, command.LevelFirstDay-1, monthlyPlan("home", 30*eur))
	r.lease(feed.Lease{Granted: 500 * eur})
	r.want("charged from 2 April", r.net(), 29*eur)
}

func TestAnEarlierFirstDayHasThePriceOfEachDay(t *testing.T) {
	for _, c := range []struct {
		name          string
		rise          int64
		grandfathered bool
		want          int64
	}{
		{"a rise before the row arrives", dayOf2027(4, 1), false, 7 + 31 + 31 + 60},
		{"a rise while it waits for money", dayOf2027(4, 3), false, 7 + 31 + 31 + 31},
		{"a grandfathered price", dayOf2027(4, 1), true, 7 + 31 + 31 + 31},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := regionAt(t, dayOf2027(4, 2), feed.Lease{}, perGigabyte())
			old, next := monthlyPlan("home", 31*eur), monthlyPlan("home", 60*eur)
			old.Grandfathered, next.Version, next.ValidFrom = c.grandfathered, 2, c.rise
			r.feed(feed.KindOffering, "home@1", old)
			r.feed(feed.KindOffering, "home@2", next)
			row := &feed.Subscription{ID: "late", Account: "a", Login: "late", Offering: "home", FirstDay: dayOf2027(1, 25)}
			r.feed(feed.KindSubscription, row.ID, row)
			r.passTo(dayOf2027(4, 5))
			r.want("asked for", int64(r.s.standingView(r.s.subscriptions.get("late")).Resume.Short), c.want*eur)
			r.lease(feed.Lease{Granted: 500 * eur})
			r.want("charged", int64(r.net()), c.want*eur)
			for _, e := range r.entries {
				if e.Kind == journal.KindRecurring {
					r.want("the fee names the new version", e.Version == 2, e.Amount == 60*eur)
				}
			}
			r.passTo(dayOf2027(5, 1))
			r.want("May has the old price", int64(r.net()) == (c.want+31)*eur, c.grandfathered)
		})
	}
}

func TestAnOrderChargesAnUnpaidEarlierStart(t *testing.T) {
	arrears := monthlyPlan("home", 31*eur)
	arrears.Recurring[0].Due, arrears.Recurring[0].Cancel = tariff.Arrears, ""
	plans := map[string]*tariff.Offering{
		"calendar": monthlyPlan("home", 31*eur), "arrears": arrears, "yearly": sixtyEvery(tariff.Year, 1),
	}
	for name, o := range plans {
		for _, order := range []feed.Order{
			{Action: feed.ActionTerminate},
			{Action: feed.ActionChange, Offering: "other"},
			{Action: feed.ActionPause, To: feed.PauseDebt},
		} {
			t.Run(name+"/"+string(order.Action), func(t *testing.T) {
				r, row := enteredLate(t, command.LevelFirstDay, o)
				timely := regionAt(t, row.FirstDay, feed.Lease{Granted: 5000 * eur}, o)
				timely.s.Level = r.s.Level
				for _, x := range []*region{r, timely} {
					x.feed(feed.KindOffering, "other@1", monthlyPlan("other", 90*eur))
					x.passTo(dayOf2027(4, 11))
				}
				timely.order("order", order)
				q, _ := r.s.Quote(feed.QuoteRequest{Subscription: row.ID, Action: order.Action, Offering: order.Offering})
				if order.Action != feed.ActionPause {
					r.want("quoted", contract.Total(q.Closing)+contract.Total(q.Opening), timely.net())
				}
				order.ID, order.Subscription = "order", row.ID
				r.feed(feed.KindOrder, order.ID, &order)
				r.reloaded()
				r.lease(feed.Lease{Granted: 5000 * eur})
				r.want("charged", r.net(), timely.net())
			})
		}
	}
}

func TestEndingAnUnpaidEarlierStartDoesNotChargePeriodsOfWaiting(t *testing.T) {
	r, row := enteredLate(t, command.LevelFirstDay, monthlyPlan("home", 31*eur))
	r.passTo(dayOf2027(7, 22))
	r.feed(feed.KindOrder, "end", &feed.Order{ID: "end", Subscription: row.ID, Action: feed.ActionTerminate})
	r.want("charged until the end of April", r.net(), 100*eur)
}
