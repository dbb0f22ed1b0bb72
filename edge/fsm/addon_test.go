package fsm

import (
	"fmt"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/contract/addon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

func monthlyPlan(id string, price money.Amount, requires ...string) *tariff.Offering {
	o := withFee("UTC", monthly("fee", price))
	o.ID, o.Requires = id, requires
	return o
}

// addService publishes an offering, and subscribes account "a" to it.
func (r *region) addService(id string, o *tariff.Offering) {
	r.t.Helper()
	if r.s.offerings[o.ID] == nil {
		r.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
	}
	r.feed(feed.KindSubscription, id, &feed.Subscription{ID: id, Account: "a", Login: id, Offering: o.ID})
}

// withAddOn begins on 1 July with "sub" on the plan home at 62.00, and "extra", whose id sorts first, at 31.00.
func withAddOn(t *testing.T, cash money.Amount, change func(*tariff.Recurring)) *region {
	r := regionAt(t, instant(t, "UTC", "2027-07-01"), feed.Lease{Granted: int64(cash)}, monthlyPlan("home", 62*eur))
	tv := monthlyPlan("tv", 31*eur, "home")
	if change != nil {
		change(&tv.Recurring[0])
	}
	r.addService("extra", tv)
	return r
}

func (r *region) netOf(id string) (sum money.Amount) {
	for _, e := range r.entries {
		switch {
		case e.Subscription != id:
		case e.Kind == journal.KindRecurring, e.Kind == journal.KindOwed:
			sum += money.Amount(e.Amount)
		case e.Kind == journal.KindCredit:
			sum -= money.Amount(e.Amount)
		}
	}
	return sum
}

func (r *region) blockedOf(id string) string {
	live, _ := r.s.Live(id)
	return live.Standing.Blocked
}

func (r *region) passToDay(day string) { r.passTo(instant(r.t, "UTC", day)) }

func TestAddOnEndsWithItsPlan(t *testing.T) {
	special := monthlyPlan("special", 31*eur)
	special.PriceOf, special.Company = "home", "a"
	special.Eligibility.CustomerTypes = []string{tariff.Company}
	for _, c := range []struct {
		name   string
		order  feed.Order
		second *tariff.Offering
		ends   bool
	}{
		{"termination", feed.Order{Action: feed.ActionTerminate}, nil, true},
		{"change to another plan", feed.Order{Action: feed.ActionChange, Offering: "other"}, nil, true},
		{"change to a company's price", feed.Order{Action: feed.ActionChange, Offering: "special"}, nil, false},
		{"refused change", feed.Order{Action: feed.ActionChange, Offering: "unknown"}, nil, false},
		{"a second plan stays", feed.Order{Action: feed.ActionTerminate}, special, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := withAddOn(t, 1000*eur, nil)
			r.addService("chained", monthlyPlan("films", 31*eur, "tv"))
			for _, o := range []*tariff.Offering{special, monthlyPlan("other", 31*eur)} {
				r.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
			}
			if c.second != nil {
				r.addService("second", c.second)
			}
			c.order.NotBefore = instant(t, "UTC", "2027-07-11")
			r.order("go", c.order)
			r.ok(&command.SetMode{Mode: command.Isolated})
			r.passToDay("2027-08-02")
			ended, charged, blocked := "[]", money.Amount(62*eur), ""
			if c.ends {
				ended, charged, blocked = "[extra chained]", 10*eur, feed.BlockedTerminated
			}
			r.want("named in the result", fmt.Sprint(addon.EndedIn(r.resultOf("go"))), ended)
			for _, id := range []string{"extra", "chained"} {
				r.want("charged for "+id, r.netOf(id), charged)
				r.want("standing of "+id, r.blockedOf(id), blocked)
			}
		})
	}
}

func TestAddOnIsSuspendedWithItsPlan(t *testing.T) {
	fees := map[string]func(*tariff.Recurring){
		"in advance":   nil,
		"not prorated": func(f *tariff.Recurring) { f.Proration, f.Cancel = "", "" },
		"in arrears":   func(f *tariff.Recurring) { f.Due, f.Cancel = tariff.Arrears, "" },
	}
	for blocked, orders := range map[string][2]feed.Order{
		feed.BlockedPaused:    {{Action: feed.ActionPause, To: feed.PauseHoliday}, {Action: feed.ActionResume}},
		feed.BlockedSuspended: {{Action: feed.ActionPause, To: feed.PauseDebt}, {Action: feed.ActionResume}},
		feed.BlockedBarred:    {{Action: feed.ActionBar}, {Action: feed.ActionUnbar}},
	} {
		for name, fee := range fees {
			t.Run(blocked+", "+name, func(t *testing.T) {
				r := withAddOn(t, 1000*eur, fee)
				r.addService("chained", monthlyPlan("films", 31*eur, "tv"))
				r.passToDay("2027-07-10")
				r.order("stop", orders[0])
				r.addService("late", monthlyPlan("radio", 31*eur, "home"))
				r.passToDay("2027-08-01")
				r.feed(feed.KindOrder, "alone", &feed.Order{ID: "alone", Subscription: "extra", Action: feed.ActionResume})
				r.reloaded()
				r.passToDay("2027-10-20")
				for _, id := range []string{"extra", "chained", "late"} {
					r.want("standing of "+id, r.blockedOf(id), blocked)
				}
				r.want("charged before the stop", r.netOf("extra"), 9*eur)
				r.order("start", orders[1])
				r.want("standing", r.blockedOf("extra")+r.blockedOf("chained")+r.blockedOf("late"), "")
				r.want("charged for the one that was sold meanwhile", r.netOf("late"), 12*eur)
				r.want("charged for the chained one", r.netOf("chained"), 21*eur)
				if name == "in arrears" {
					r.passToDay("2027-11-01")
				}
				r.want("charged for 9 and 12 days", r.netOf("extra"), 21*eur)
			})
		}
	}
}

func TestAddOnGoesOnWithASecondPlan(t *testing.T) {
	r := withAddOn(t, 1000*eur, nil)
	r.passToDay("2027-07-10")
	r.pause("trip", 0, 0)
	r.passToDay("2027-07-20")
	r.addService("second", monthlyPlan("home", 62*eur))
	r.want("with a second plan", r.blockedOf("extra"), "")
	r.passToDay("2027-07-25")
	r.feed(feed.KindOrder, "end", &feed.Order{ID: "end", Subscription: "second", Action: feed.ActionTerminate})
	r.want("with the paused plan alone", r.blockedOf("extra"), feed.BlockedPaused)
	r.passToDay("2027-08-01")
	r.want("charged for 9 and 5 days", r.netOf("extra"), 14*eur)
}

func TestAddOnNeverTakesItsPlansMoney(t *testing.T) {
	for _, spread := range []int64{0, 3600} {
		r := withAddOn(t, (93+70)*eur, nil)
		policy := r.s.Policy
		policy.RenewalSpread = spread
		r.apply(&command.SetPolicy{Policy: policy})
		r.passToDay("2027-08-01")
		for range 60 {
			r.tick(60)
		}
		r.want("70.00 pay the plan", r.blockedOf("sub")+"/"+r.blockedOf("extra"), "/"+feed.BlockedUnpaid)
		r.passToDay("2027-10-01")
		r.want("the other 8.00 pay its last days of August", r.netOf("extra"), 39*eur)
		r.lease(feed.Lease{Granted: (93 + 70 + 48) * eur})
		r.want("48.00 pay neither", r.blockedOf("sub")+"/"+r.blockedOf("extra"), feed.BlockedUnpaid+"/"+feed.BlockedUnpaid)
		r.lease(feed.Lease{Granted: (93 + 70 + 68) * eur})
		r.want("68.00 pay the plan", r.blockedOf("sub")+"/"+r.blockedOf("extra"), "/"+feed.BlockedUnpaid)
		r.want("not charged for October", r.netOf("extra"), 39*eur)
		r.lease(feed.Lease{Granted: (93 + 70 + 93) * eur})
		r.want("the last 31.00 pay the add-on", r.blockedOf("extra"), "")
	}
}

func TestSuspendedAddOnMoves(t *testing.T) {
	r := withAddOn(t, 93*eur, nil)
	r.passToDay("2027-08-02")
	r.moveTo("south")
	extra := feed.Subscription{ID: "extra", Account: "a", Login: "extra", Offering: "tv"}
	r.with = []feed.Subscription{extra}
	extra.Moving = "south"
	r.feed(feed.KindSubscription, "extra", &extra)
	r.settled()
	south := arrive(t, r, 30*eur, 0, monthlyPlan("home", 62*eur), monthlyPlan("tv", 31*eur, "home"))
	south.passToDay("2027-08-10")
	south.want("while the plan is unpaid", south.netOf("extra"), 0)
	south.grant(100*eur, 0, 0)
	south.want("standing", south.blockedOf("extra"), "")
	south.want("charged for 22 days", south.netOf("extra"), 22*eur)
}

func TestSuspendedAddOnOutlivesAnEpoch(t *testing.T) {
	home, tv := monthlyPlan("home", 62*eur), monthlyPlan("tv", 31*eur, "home")
	tv.Recurring[0].Due, tv.Recurring[0].Cancel = tariff.Arrears, ""
	first, since := instant(t, "UTC", "2027-07-01"), instant(t, "UTC", "2027-07-10")
	r := regionAt(t, instant(t, "UTC", "2027-07-15"), feed.Lease{}, home)
	r.reopen()
	r.version = map[string]uint64{}
	for _, o := range []*tariff.Offering{home, tv} {
		r.feed(feed.KindOffering, o.ID+"@1", o)
	}
	r.feed(feed.KindEpoch, "north", &feed.Epoch{Region: "north", Epoch: 2, Services: 2, At: r.now})
	r.lease(feed.Lease{Granted: 100 * eur})
	restore := func(id, offering string, pauses ...feed.Pause) {
		r.feed(feed.KindService, id, &feed.Service{Subscription: feed.Subscription{ID: id, Account: "a", Login: id,
			Offering: offering},
			Version: 3, Epoch: 2, At: r.now, Offering: offering, Pauses: pauses,
			Charged: feed.Fees{{Component: "fee", First: first, Last: first, Until: since, Paid: 9 * eur}}})
	}
	restore("extra", "tv")
	restore("sub", "home", feed.Pause{Order: "trip", Cause: feed.PauseHoliday, Since: since})
	r.passToDay("2027-07-20")
	r.want("in the new epoch", r.blockedOf("extra"), feed.BlockedPaused)
	r.order("back", feed.Order{Action: feed.ActionResume, To: "trip", Epoch: 2})
	r.passToDay("2027-08-01")
	r.want("charged for the last 12 days of July", r.netOf("extra"), 12*eur)
}

func TestOlderLevelIgnoresAddOns(t *testing.T) {
	r := withAddOn(t, 1000*eur, nil)
	r.s.Level = command.LevelAddOns - 1
	r.passToDay("2027-07-10")
	r.pause("trip", 0, 0)
	r.order("end", feed.Order{Action: feed.ActionTerminate})
	r.want("the result", r.resultOf("end"), "executed")
	r.passToDay("2027-08-02")
	r.want("charged", r.netOf("extra"), 62*eur)
}

// The plan changes on 11 July, and the add-on costs 31.00 a month.
func TestAddOnOfAnyOfSeveralPlans(t *testing.T) {
	for _, c := range []struct {
		name, kind, target string
		oneOf              []string
		charged            money.Amount
	}{
		{name: "to a listed plan", oneOf: []string{"home", "other"}, target: "other", charged: 62 * eur},
		{name: "to another plan", oneOf: []string{"home", "other"}, target: "third", charged: 10 * eur},
		{name: "within the kind", kind: "internet", target: "third", charged: 62 * eur},
		{name: "to an add-on of the kind", kind: "internet", target: "boost", charged: 10 * eur},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := regionAt(t, instant(t, "UTC", "2027-07-01"), feed.Lease{Granted: int64(1000 * eur)}, monthlyPlan("home", 62*eur))
			tv := monthlyPlan("tv", 31*eur)
			tv.RequiresOneOf, tv.RequiresService = c.oneOf, c.kind
			r.addService("extra", tv)
			for _, o := range []*tariff.Offering{
				monthlyPlan("other", 62*eur), monthlyPlan("third", 62*eur), monthlyPlan("boost", 62*eur, "other"),
			} {
				r.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
			}
			r.order("go", feed.Order{Action: feed.ActionChange, Offering: c.target, NotBefore: instant(t, "UTC", "2027-07-11")})
			r.passToDay("2027-08-02")
			r.want("charged for the add-on", r.netOf("extra"), c.charged)
		})
	}
}
