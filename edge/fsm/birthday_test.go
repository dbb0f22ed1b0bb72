package fsm

import (
	"slices"
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/trial"
)

// birthdays is 10.00 a day and calls at 0.10 a minute, half of it on the customer's
// birthday and the day after.
func birthdays() *tariff.Offering {
	o := perMinute()
	o.Usage = tariff.PerUnit(tariff.Seconds, eur/10, 60)
	o.Recurring = tariff.EachDays(10*eur, 1)
	o.Promotions = []tariff.Promotion{{ID: "born", Name: "Happy birthday", Kind: tariff.Birthday, Percent: tariff.Hundred / 2, Days: 2}}
	return o
}

// By hand, for who was born on a 16 January, in Berlin, where it begins at 23:00 UTC. Fees
// fall due at 13:00 there, as the activation was: 10.00, 5.00 on the 16th and 5.00 on the
// 17th. A minute before midnight costs 0.10, one after it 0.05, and on the 18th 0.10 again.
func TestABirthday(t *testing.T) {
	o := birthdays()
	o.Zone, o.TZData = "Europe/Berlin", zones.Latest
	call := func(at string) trial.Event {
		return trial.Event{Subscription: "sub", Start: at, Quantity: "60"}
	}
	for born, want := range map[string][]string{
		"1990-01-16": {"money 10000000", "money 100000", "money 50000", "money 5050000", "money 5100000"},
		"1990-01-18": {"money 10000000", "money 100000", "money 100000", "money 10100000", "money 10050000"},
		"":           {"money 10000000", "money 100000", "money 100000", "money 10100000", "money 10100000"},
	} {
		got := same(t, []tariff.Offering{*o}, nil, []trial.Event{{Event: "activate", Subscription: "sub", Start: "2027-01-15T12:00:00Z", Born: born},
			call("2027-01-15T22:30:00Z"), call("2027-01-15T23:30:00Z"), call("2027-01-16T13:00:00Z"), call("2027-01-17T23:30:00Z")})
		if !slices.Equal(got, want) {
			t.Errorf("born %q: %q, want %q", born, got, want)
		}
	}
}

// A birthday is known in a region's next epoch and at a next home, and until a row says
// otherwise.
func TestABirthdayIsKept(t *testing.T) {
	o := birthdays()
	row := feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: o.ID, Birthday: "01-16"} // the day after t0
	r := newRegion(t, 100*eur, o)
	day := func(r *region, what string, fee int64) {
		t.Helper()
		r.entries = nil
		r.tick(86400)
		r.reloaded()
		r.want(what, r.sum(journal.KindRecurring), fee)
	}
	r.feed(feed.KindSubscription, "sub", &row)
	day(r, "on the day", 5_000_000)
	r.anew(&feed.Service{Subscription: row, Offering: o.ID, Charged: feed.Fees{{Component: "recurring", First: r.now, Last: r.now, Until: r.now + 1, Paid: 5 * eur}}}, o)
	day(r, "the day after, in the next epoch", 5_000_000)

	r = newRegion(t, 100*eur, o)
	r.born = "01-17"
	r.moveTo("south")
	r.settled()
	to := arrive(t, r, 90*eur, 0, o)
	day(to, "before", 10_000_000)
	day(to, "on the day at the next home", 5_000_000)
	row.Birthday = ""
	to.version["subscriptionsub"] = 1 // the row of its arrival
	to.feed(feed.KindSubscription, "sub", &row)
	day(to, "forgotten", 10_000_000)
}
