package fsm

import (
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// shares is flatWithBytes with 100 octets a month for the whole account, at most 70 of them for each.
func shares() *tariff.Offering {
	o := flatWithBytes()
	o.Allowances = append(o.Allowances, tariff.Allowance{Name: "pool", Unit: tariff.Bytes, Amount: 100, Priority: -2, Every: &tariff.Period{Unit: tariff.Month, Count: 1},
		Anchor: tariff.Calendar, Shared: &tariff.Shared{Pool: "family", PerChild: 70}})
	return o
}

// use is a whole session of a login.
func (r *region) use(login, id string, octets uint64) {
	r.t.Helper()
	for _, status := range []command.Status{command.Start, command.Stop} {
		r.ok(&command.Accounting{NAS: "nas", SessionID: id, Login: login, Status: status, Event: r.now, Out: octets * uint64(status-command.Start) / uint64(command.Stop-command.Start), Giga: true})
	}
}

// A family moves as a whole, by one entry: what ended before is closed first, and one that was
// sold meanwhile comes along. The next home goes on with the pool and with who used how much of
// it, and charges each its next period, once. A fixed address stays with the network.
//
//	north: 100.00, three fees of 10.00; of the pool 50 octets by sub, 30 by tv: 20 are left
//	south: 40 octets by sub: 20 of the pool, up to its 70, the rest of its own
func TestFamilyMoves(t *testing.T) {
	r := newRegion(t, 100*eur, shares())
	row := func(id string, set func(*feed.Subscription)) {
		s := feed.Subscription{ID: id, Account: "a", Login: id, Offering: "flat"}
		if id == "sub" {
			s.Login = "u"
		}
		set(&s)
		r.feed(feed.KindSubscription, id, &s)
	}
	as := func(*feed.Subscription) {}
	moving := func(s *feed.Subscription) { s.Moving = "south" }
	row("tv", func(s *feed.Subscription) { s.Address = "192.0.2.17" })
	row("old", as)
	r.use("u", "s1", 50)
	r.use("tv", "s2", 30)
	r.feed(feed.KindOrder, "end", &feed.Order{ID: "end", Subscription: "old", Action: feed.ActionTerminate})
	r.feed(feed.KindOrder, "go", &feed.Order{ID: "go", Subscription: "sub", Action: feed.ActionMove, To: "south"})
	r.want("answer", r.last().Detail, "executed: fixed addresses end with it: 192.0.2.17 of tv")
	r.feed(feed.KindOrder, "too", &feed.Order{ID: "too", Subscription: "tv", Action: feed.ActionMove, To: "south"})
	r.want("another's move", r.last().Detail, "refused: it moves to region south already")
	r.want("a login of another", r.s.FindLogin("tv", "nas", "").Reason, command.ReasonMoving)
	row("new", as)
	r.want("a login of one that was sold meanwhile", r.s.FindLogin("new", "nas", "").Reason, command.ReasonMoving)
	row("sub", moving)
	row("tv", moving)
	r.settled()
	r.settled()
	row("new", moving)
	r.settled()
	r.settled()
	r.want("released before the one that ended is closed", strings.Contains(r.kinds(), "home_released"), false)
	row("old", func(s *feed.Subscription) { s.Terminated = true })
	r.reloaded()
	r.settled()
	r.settled()
	r.want("closed", r.count(journal.KindClosed), 1)
	r.want("released", r.count(journal.KindReleased), 1)
	r.want("subscriptions", r.s.Count().Subscriptions, 0)
	r.want("returned", r.sum(journal.KindReturned), 100*eur-r.sum(journal.KindRecurring)+20+2*100)

	r.with = []feed.Subscription{{ID: "tv", Account: "a", Login: "tv", Offering: "flat"}, {ID: "new", Account: "a", Login: "new", Offering: "flat"}}
	to := arrive(t, r, 60*eur, 100, shares())
	to.want("on arrival", to.kinds(), "epoch given ")
	to.want("given to the one that had nothing yet", to.last().Subscription, "new")
	var pool journal.Entry
	for _, e := range r.entries {
		if e.Kind == journal.KindGiven && e.Detail == "pool" {
			pool = e
		}
	}
	to.use("u", "s9", 40)
	b := to.s.buckets.get(pool.Bucket)
	to.want("of the pool by sub", b.Made.UsedBy("sub"), int64(70))
	to.want("of the pool by tv", b.Made.UsedBy("tv"), int64(30))
	to.now = t0 + 30*86400 + 3600
	to.tick(0)
	to.want("next periods", to.count(journal.KindRecurring), 3)
	to.reloaded()
}
