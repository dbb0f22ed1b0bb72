package rerating

import (
	"fmt"
	"testing"

	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// A month of 30 days, from day 0 on, of a subscription that was made on day −5. Fees are 10.00 a
// month, for the month from day 20 on by the entries that are there.
func TestWhoWasServedAtThePeriodsEnd(t *testing.T) {
	const day, month = 86400, 30 * 86400
	order := func(action feed.Action, offering string, at int64) orders.Order {
		return orders.Order{Order: feed.Order{Action: action, Offering: offering}, DoneAt: at * day * 1_000_000}
	}
	fee := func(component string, from int64) journal.Entry {
		return journal.Entry{Kind: journal.KindRecurring, At: from * day * 1_000_000, Subscription: "s", Ref: fmt.Sprintf("s/%s/%d", component, from*day), Quantity: month, Offering: "home"}
	}
	paused := func(days ...int64) (list []orders.Pause) { // pairs of start and end; 0 = it lasts
		for i := 0; i < len(days); i += 2 {
			list = append(list, orders.Pause{StartedAt: days[i] * day * 1_000_000, EndedAt: days[i+1] * day * 1_000_000})
		}
		return list
	}
	first, second := []journal.Entry{fee("fee", -10)}, []journal.Entry{fee("fee", -10), fee("fee", 20)}
	monthly := []tariff.Recurring{{Name: "fee", Price: 10_000_000}}
	late := []tariff.Recurring{{Name: "fee", Price: 10_000_000, Due: tariff.Arrears}}
	for _, c := range []struct {
		name string
		k    contract
		fees []tariff.Recurring
		want standing
	}{
		{"nothing happened", contract{}, nil, yes},
		{"made later", contract{Subscription: accounts.Subscription{CreatedAt: month * 1_000_000}}, nil, no},
		{"ended before", contract{ended: month - 1}, nil, no},
		{"ended with it", contract{ended: month}, nil, yes},
		{"barred", contract{bars: []orders.Order{order(feed.ActionBar, "", 7)}}, nil, no},
		{"barred for a while", contract{bars: []orders.Order{order(feed.ActionBar, "", 7), order(feed.ActionUnbar, "", 9)}}, nil, yes},
		{"barred long after", contract{bars: []orders.Order{order(feed.ActionBar, "", 32)}}, nil, yes},
		{"barred just after", contract{bars: []orders.Order{order(feed.ActionBar, "", 30)}}, nil, unknown},
		{"came to it", contract{changes: []orders.Order{order(feed.ActionChange, "home", 7)}}, nil, yes},
		{"left it", contract{first: "home", changes: []orders.Order{order(feed.ActionChange, "other", 7)}}, nil, no},
		{"left it long after", contract{first: "home", changes: []orders.Order{order(feed.ActionChange, "other", 70)}}, nil, yes},
		{"left it long after, and had who knows what", contract{changes: []orders.Order{order(feed.ActionChange, "other", 70)}}, nil, unknown},
		{"an epoch began", contract{began: []int64{day}}, nil, no},
		{"an epoch began, here or where it was", contract{began: []int64{day}, moved: true}, nil, unknown},
		{"paid", contract{fees: []journal.Entry{fee("fee", 20)}}, monthly, yes},
		{"paid for something else", contract{fees: []journal.Entry{fee("line", 20)}}, monthly, unknown},
		{"paid no more", contract{fees: []journal.Entry{fee("fee", -10)}}, monthly, no},
		{"not paid yet", contract{fees: []journal.Entry{fee("fee", -10)}}, late, unknown},
		{"never paid", contract{}, monthly, unknown},
		{"paused", contract{pauses: paused(15, 0)}, nil, yes},
		{"paused in a paid period", contract{pauses: paused(25, 40), fees: second}, monthly, yes},
		{"paused over a renewal", contract{pauses: paused(15, 40), fees: first}, monthly, yes},
		{"paused twice in a row", contract{pauses: paused(15, 25, 25, 0), fees: first}, monthly, yes},
		{"paused while unpaid", contract{pauses: paused(25, 0), fees: first}, monthly, no},
		{"paused and barred", contract{pauses: paused(15, 0), bars: []orders.Order{order(feed.ActionBar, "", 7)}}, nil, no},
		{"resumed, and did not pay", contract{pauses: paused(15, 25), fees: first}, monthly, no},
		{"resumed at its end, and paid", contract{pauses: paused(25, 30), fees: second}, monthly, yes},
		{"resumed at its end, and did not pay", contract{pauses: paused(15, 30), fees: first}, monthly, unknown},
		{"paused at noon, in arrears", contract{pauses: []orders.Pause{{StartedAt: (20*day + day/2) * 1_000_000}}, fees: first}, late, yes},
	} {
		if c.k.Offering = "home"; c.k.CreatedAt == 0 {
			c.k.CreatedAt = -5 * day * 1_000_000
		}
		x := &run{Request: Request{Offering: "home"}, versions: []*tariff.Offering{{ID: "home", Version: 1, Recurring: c.fees}}}
		if got := x.served(&c.k, 0, month); got != c.want {
			t.Errorf("%s: %d, want %d", c.name, got, c.want)
		}
	}
}

// Version 2 came on day 10, version 3 on day 20. Who has a grandfathered one keeps it.
func TestTheVersionInForce(t *testing.T) {
	x := &run{versions: []*tariff.Offering{{Version: 1, ValidFrom: 1}, {Version: 2, ValidFrom: 10, Grandfathered: true}, {Version: 3, ValidFrom: 20}}}
	for _, c := range []struct {
		since, at int64
		want      uint32
	}{{0, 0, 1}, {0, 9, 1}, {0, 10, 2}, {0, 25, 2}, {12, 25, 2}, {20, 25, 3}} {
		if got := x.inForceAt(c.since, c.at); got.Version != c.want {
			t.Errorf("had since %d, at %d: version %d, want %d", c.since, c.at, got.Version, c.want)
		}
	}
}
