package fsm

import (
	"fmt"
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// Who is not barred loses nothing of a fee in arrears by an order that lifts a bar. By hand: 10.00
// for 30 days, or a part of them; with a bar from day 10 to day 15 it is due when that is lifted, and
// the next 30 days end on day 45.
func TestUnbarCountsFeesInArrears(t *testing.T) {
	const days = 86400
	for _, c := range []struct {
		barred bool
		want   string // charged by day 30, and by day 45
	}{{false, "10.00 10.00"}, {true, "10.00 20.00"}} {
		o := flat()
		o.Recurring[0].Due = tariff.Arrears
		r := newRegion(t, 50*eur, o)
		order := func(action feed.Action) {
			r.feed(feed.KindOrder, string(action), &feed.Order{ID: string(action), Subscription: "sub", Action: action})
			r.want(string(action), r.last().Kind, journal.KindOrder)
		}
		r.tick(10 * days)
		if c.barred {
			order(feed.ActionBar)
		}
		r.tick(5 * days)
		order(feed.ActionUnbar)
		r.tick(15 * days)
		half := r.sum(journal.KindRecurring)
		r.tick(15 * days)
		if got := fmt.Sprint(half, " ", r.sum(journal.KindRecurring)); got != c.want {
			t.Errorf("barred before %t: charged %s, want %s", c.barred, got, c.want)
		}
	}
}
