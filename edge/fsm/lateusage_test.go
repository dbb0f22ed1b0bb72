package fsm

import (
	"fmt"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// What a session used before the offering was changed twice goes on by the session's own price:
// the offering between began later, and so did the one in force. By hand: 0.5 GB at 5.00.
func TestLateUsageGoesOnByTheSessionsPrice(t *testing.T) {
	between, now := perGigabyte(), perGigabyte()
	between.ID, between.ValidFrom = "between", t0+100
	now.ID, now.ValidFrom, now.Usage[0].Rates[0].Price.Amount = "now", t0+200, 50*eur
	r := newRegion(t, 100*eur, perGigabyte(), between, now)
	r.acct(command.Start, "s", t0, 0, 0)
	r.acct(command.Interim, "s", t0, 50, 100_000_000)
	for _, to := range []string{"between", "now"} {
		r.tick(110)
		r.feed(feed.KindOrder, to, &feed.Order{ID: to, Subscription: "sub", Action: feed.ActionChange, Offering: to})
		r.want(to, r.last().Detail, "executed")
	}
	r.acct(command.Stop, "s", t0, 60, 500_000_000)
	r.want("charged", r.sum(journal.KindCharge), 5*eur/2)
}

// An account comes back from a region whose clock is ahead, with an offering that is not valid
// here yet. What a session of before reports then has the session's price, and is not left
// without one. By hand: 0.5 GB at 5.00.
func TestLateUsageBeforeTheOfferingIsValid(t *testing.T) {
	const ahead = t0 + 90_000
	between, now := perGigabyte(), perGigabyte()
	between.ID, between.ValidFrom = "between", ahead
	now.ID, now.ValidFrom = "now", ahead
	r := newRegion(t, 100*eur, perGigabyte(), between, now)
	r.acct(command.Start, "s", t0, 0, 0)
	r.acct(command.Interim, "s", t0, 50, 100_000_000)
	r.moveTo("south")
	r.tick(r.s.Policy.StaleAfter + 1)
	r.settled()
	to := arrive(t, r, 100*eur, 0, perGigabyte(), between, now)
	to.version["subscriptionsub"] = 1
	to.reach(ahead)
	for _, id := range []string{"between", "now"} {
		to.tick(1)
		to.feed(feed.KindOrder, id, &feed.Order{ID: id, Subscription: "sub", Action: feed.ActionChange, Offering: id})
		to.want(id, to.last().Detail, "executed")
	}
	to.moveTo("north")
	to.settled()
	r.feed(feed.KindHome, "sub", &feed.Home{Subscription: feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "now"}, Epoch: 1, From: "south", Order: "back", State: lastOf(to, journal.KindReleased).State})
	r.grant(200*eur, 0, 0)
	r.acct(command.Stop, "s", t0, 60, 500_000_000)
	e := lastOf(r, journal.KindUsage)
	r.want("priced by", e.Usage.Offering, "volume")
	r.want("charged", r.sum(journal.KindCharge), 5*eur/2)
}

// changed has the subscription change its offering, one after another.
func (r *region) changed(after int64, offerings ...string) {
	r.t.Helper()
	for _, to := range offerings {
		r.tick(after)
		r.feed(feed.KindOrder, fmt.Sprint(to, r.now), &feed.Order{ID: fmt.Sprint(to, r.now), Subscription: "sub", Action: feed.ActionChange, Offering: to})
		r.want(to, r.last().Detail, "executed")
	}
}

// Usage that is reported after several changes has the price of the offering that was in force when
// it happened, also of a session of which nothing was known. By hand: GBs at 5.00 until +110, at 7.00
// until +210, then at 50.00.
func TestLateUsageHasThePriceOfItsTime(t *testing.T) {
	second, third := perGigabyte(), perGigabyte()
	second.ID, second.Usage[0].Rates[0].Price.Amount = "second", 7*eur
	third.ID, third.Usage[0].Rates[0].Price.Amount = "third", 50*eur
	for _, c := range []struct {
		name  string
		event int64 // end of a session of 10 s, after t0
		want  money.Amount
	}{{"before both", 60, 5 * eur}, {"between", 160, 7 * eur}, {"now", 250, 50 * eur}} {
		r := newRegion(t, 100*eur, perGigabyte(), second, third)
		r.tick(9)
		r.changed(100, "second", "third")
		r.reloaded()
		r.tick(50)
		r.acct(command.Stop, "s", t0+c.event-10, 10, 1_000_000_000)
		r.want(c.name, r.sum(journal.KindCharge), c.want)
	}
}

// Who keeps a version that newer subscribers do not get any more keeps it for late usage too.
func TestLateUsageHasTheVersionThatWasHeld(t *testing.T) {
	list, other := versions(1), perGigabyte()
	other.ID = "other"
	r := newRegion(t, 100*eur, append(list, other)...)
	r.days(15)
	r.changed(100, "other", other.ID)
	r.acct(command.Stop, "s", r.now-500, 10, 1_000_000_000)
	r.want("charged", r.sum(journal.KindCharge), eur)
}

// What was in force is remembered for as long as any report may be of that time, and takes no room
// after that.
func TestFormerOfferingsAreForgotten(t *testing.T) {
	second, third := perGigabyte(), perGigabyte()
	second.ID, third.ID = "second", "third"
	r := newRegion(t, 100*eur, perGigabyte(), second, third)
	r.changed(100, "second", "third")
	r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "third"})
	sub := r.s.subscriptions.get("sub")
	r.want("remembered", len(sub.seldom().former), 2)
	for range 14 {
		r.tick(86400)
	}
	r.want("while a session of before may report", len(sub.seldom().former), 2)
	r.tick(86400)
	if sub.rare != nil {
		t.Errorf("it still keeps %+v", *sub.rare)
	}
}
