package fsm

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// answers are the orders that were answered, with "!" where one was refused.
func (r *region) answers() (out string) {
	for _, e := range r.entries {
		if e.Kind == journal.KindOrder {
			out += e.Ref + strings.Repeat("!", strings.Count(e.Detail, "refused")) + " "
		}
	}
	return out
}

// Orders that come before an epoch serves are carried out as they were placed, before
// those that come after, also on a node that was started again meanwhile. A bonus is that
// of the payment's time, and the order finds the contract that begins with the epoch.
func TestOrdersOfANewEpochComeAsTheyWerePlaced(t *testing.T) {
	r := newRegion(t, 0, bonusTariff(""))
	r.reopen()
	r.version = map[string]uint64{}
	o := bonusTariff("")
	o.Promotions[0].Until = r.now - 50
	r.feed(feed.KindOffering, "minutes@1", o)
	send := func(x feed.Order) {
		x.Subscription, x.Epoch = "sub", 2
		r.feed(feed.KindOrder, x.ID, &x)
	}
	send(feed.Order{ID: "c", Action: feed.ActionUnbar, PlacedAt: 30})
	send(feed.Order{ID: "d", Action: feed.ActionBar, PlacedAt: 20})
	send(feed.Order{ID: "z", Action: feed.ActionTopUp, PlacedAt: 10, Payment: "p", Amount: 10 * eur, NotBefore: r.now - 100})
	r.feed(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 2, Granted: int64(10 * eur)})
	r.feed(feed.KindEpoch, "north", &feed.Epoch{Region: "north", Epoch: 2, Services: 1, At: r.now})
	r.feed(feed.KindService, "sub", &feed.Service{Subscription: feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "minutes"}, Version: 1, Epoch: 2, At: r.now, Offering: "minutes"})
	r.want("it serves", r.s.Gathering, false)
	r.reloaded()
	send(feed.Order{ID: "a", Action: feed.ActionBar, PlacedAt: 40})
	r.want("before the next tick", r.answers(), "")
	r.tick(1)
	r.want("in order", r.answers(), "z d c a ")
	r.want("barred in the end", r.s.subscriptions.get("sub").Barred, true)
	r.want("with the bonus", r.available(), 11*eur)
	send(feed.Order{ID: "b", Action: feed.ActionUnbar, PlacedAt: 50})
	r.want("at once", r.answers(), "z d c a b ")
}

// Two orders for one instant come as they were placed, and a move that waits keeps where
// it goes to through a restart.
func TestOrdersOfOneInstant(t *testing.T) {
	r := newRegion(t, 10*eur, perGigabyte())
	for i, x := range []feed.Order{{ID: "b", Action: feed.ActionBar}, {ID: "a", Action: feed.ActionUnbar}, {ID: "m", Action: feed.ActionMove, To: "south"}} {
		x.Subscription, x.NotBefore, x.PlacedAt = "sub", r.now+100, int64(i+1)
		r.feed(feed.KindOrder, x.ID, &x)
	}
	r.reloaded()
	r.tick(100)
	r.want("in order", r.answers(), "b a m ")
	r.want("to", r.s.subscriptions.get("sub").seldom().move.to, "south")
}

// At the bound an order that would wait is refused, one that is due is carried out, and those
// that wait go on.
func TestWaitingOrdersHaveABound(t *testing.T) {
	r := newRegion(t, 25*eur, perGigabyte())
	later := func(id string) {
		r.feed(feed.KindOrder, id, &feed.Order{ID: id, Subscription: "sub", Action: feed.ActionBar, NotBefore: r.now + 100})
	}
	later("first")
	for i := range MaxWaiting - 1 {
		r.s.waiting[fmt.Sprint("x", i)] = order{wake: 1 << 50}
	}
	later("beyond")
	r.want("the answer", r.last().Ref+" "+r.last().Detail, "beyond refused: 100000 orders wait here for their time already: place it again when it is due")
	r.feed(feed.KindOrder, "now", &feed.Order{ID: "now", Subscription: "sub", Action: feed.ActionBar})
	r.want("one that is due", r.last().Ref+" "+r.last().Detail, "now executed")
	r.want("waiting", r.s.Count().Waiting, MaxWaiting)
	r.tick(200)
	r.want("the first", r.last().Ref+" "+r.last().Detail, "first executed")
}
