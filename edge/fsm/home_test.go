package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// flatWithBytes is the flat rate with 100 octets for its 30 days.
func flatWithBytes() *tariff.Offering {
	o := flat()
	o.Usage = tariff.PerUnit(tariff.Bytes, 0, 1_000_000_000)
	o.Allowances = []tariff.Allowance{{Name: "own", Unit: tariff.Bytes, Amount: 100, Priority: -1, Every: &tariff.Period{Unit: tariff.Day, Count: 30}}}
	return o
}

// moveTo orders a move and has the centre tell of it.
func (r *region) moveTo(to string) {
	r.t.Helper()
	r.feed(feed.KindOrder, "go", &feed.Order{ID: "go", Subscription: "sub", Action: feed.ActionMove, To: to})
	sub, _ := r.s.Subscription("sub")
	r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: sub.Offering, Moving: to, Birthday: r.born})
}

func (r *region) settled() {
	r.t.Helper()
	for range 2 {
		r.apply(&command.Acked{Epoch: r.s.Epoch, Seq: r.s.Seq, Hash: r.s.Head})
		r.tick(closingPoll)
	}
}

// arrive has another region take over what the last entry released, with so much money
// and so many octets of its account.
func arrive(t *testing.T, from *region, cash money.Amount, octets int64, offerings ...*tariff.Offering) *region {
	t.Helper()
	e := from.last()
	if e.Kind != journal.KindReleased {
		t.Fatalf("nothing was released: %s", from.kinds())
	}
	to := &region{t: t, s: New(), version: map[string]uint64{}, now: from.now}
	to.ok(&command.Configure{Region: "south", Policy: command.DefaultPolicy(), Level: command.Level})
	to.ok(&command.OpenEpoch{Epoch: 1})
	to.ok(&command.SetMode{Mode: command.Connected})
	to.tick(0)
	for _, o := range offerings {
		to.feed(feed.KindOffering, feed.OfferingKey(o.ID, o.Version), o)
	}
	to.feed(feed.KindNAS, "nas", &feed.NAS{ID: "nas", Address: "127.0.2.1", Vendor: "generic"})
	to.grant(cash, 0, 0)
	for _, g := range from.entries {
		if g.Kind == journal.KindGiven && g.Bucket == g.OwnBucket() {
			to.feed(feed.KindLease, g.Bucket, &feed.Lease{Bucket: g.Bucket, Account: "a", Unit: g.Unit, Epoch: 1, Granted: octets})
		}
	}
	to.feed(feed.KindHome, "sub", &feed.Home{Subscription: feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: offerings[0].ID, Birthday: from.born},
		With: from.with, Epoch: 1, From: "north", Order: "go", State: e.State})
	return to
}

// What payments brought moves too: the next home gives nothing for a payment a second
// time, and takes back what the first one gave.
//
//	north: 100.00, 1.00 for a payment of 10.00; 101.00 are returned
//	south: 0.40 of the bonus for 4.00 of the payment, the rest for all of it: 100.00
func TestMoveCarriesBonuses(t *testing.T) {
	r := newRegion(t, 100*eur, bonusTariff(""))
	r.topUp("p", 10*eur)
	r.moveTo("south")
	r.settled()
	r.want("returned, with the allowance of 1.00", r.sum(journal.KindReturned), 102*eur)
	to := arrive(t, r, 101*eur, int64(eur), bonusTariff(""))
	again := &feed.Order{ID: "another", Subscription: "sub", Action: feed.ActionTopUp, Payment: "p", Amount: 10 * eur, NotBefore: t0, Epoch: 1}
	to.want("answer", to.ordered(again), "refused: a bonus was given for payment p")
	to.want("taken back", to.takeBack("p", 4*eur), "executed")
	to.want("money", to.available(), 101*eur-40*eur/100)
	to.want("taken back whole", to.takeBack("p", 10*eur), "executed")
	to.want("money", to.available(), 100*eur)
	to.reloaded()
}

// An order that comes when its account has left is refused, and is carried out when it
// comes again with the account.
func TestMoveThereAndBack(t *testing.T) {
	r := newRegion(t, 25*eur, flatWithBytes())
	r.moveTo("south")
	r.settled()
	home := &feed.Home{Subscription: feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "flat"}, Epoch: 1, From: "south", Order: "back", State: r.last().State}
	for _, want := range []string{"refused: subscription is not served here", "executed"} {
		r.feed(feed.KindOrder, "bar", &feed.Order{ID: "bar", Subscription: "sub", Action: feed.ActionBar})
		r.want("answer", r.last().Detail, want)
		r.feed(feed.KindHome, "sub", home)
	}
	r.want("charged", r.sum(journal.KindRecurring), 10*eur)
}

// The centre may say something new of a subscription before it hears that this region has
// released or closed it: that begins no other one here, which would be charged anew.
func TestRowOfASubscriptionThatHasLeft(t *testing.T) {
	for what, row := range map[string]feed.Subscription{"released": {Moving: "south"}, "closed": {Terminated: true}} {
		r := newRegion(t, 25*eur, flatWithBytes())
		if row.Moving != "" {
			r.moveTo("south")
		} else {
			r.feed(feed.KindOrder, "end", &feed.Order{ID: "end", Subscription: "sub", Action: feed.ActionTerminate})
			r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "flat", Terminated: true})
		}
		r.settled()
		wrote := len(r.entries)
		row.ID, row.Account, row.Login, row.Offering, row.OverdueSince = "sub", "a", "u", "flat", t0
		r.feed(feed.KindSubscription, "sub", &row)
		r.settled()
		if _, served := r.s.Subscription("sub"); served || len(r.entries) != wrote {
			t.Errorf("%s: served again %t, wrote %s", what, served, r.kinds())
		}
	}
}

// A subscription that the old home did not have comes with the account and begins at the new
// one; of what the old home had, and has ended since, nothing comes.
func TestMoveWithANewSubscription(t *testing.T) {
	r := newRegion(t, 25*eur, flatWithBytes())
	r.moveTo("south")
	r.settled()
	row := func(id string) feed.Subscription {
		return feed.Subscription{ID: id, Account: "a", Login: id, Offering: "flat"}
	}
	home := &feed.Home{Subscription: row("sub"), With: []feed.Subscription{row("two")}, Epoch: 1, From: "south", Order: "back", State: r.last().State}
	r.feed(feed.KindHome, "sub", home)
	old, _ := r.s.Subscription("sub")
	r.want("paid until", old.PaidUntil, int64(t0+30*86400))
	begins, _ := r.s.Subscription("two")
	r.want("of the new one", begins.PaidUntil, int64(0))
	r.reloaded()

	r = newRegion(t, 25*eur, flatWithBytes())
	r.moveTo("south")
	r.settled()
	home.Subscription, home.With, home.State = row("two"), nil, r.last().State
	r.feed(feed.KindHome, "two", home)
	r.want("subscriptions", r.s.Count().Subscriptions, 1)
	r.reloaded()
}

// A session that goes on while its account is away is the account's again when it is back, on a
// node that was there as on one that was started since.
func TestMoveBackToAnOpenSession(t *testing.T) {
	r := newRegion(t, 25*eur, flatWithBytes())
	report := func(after int64) {
		r.tick(after)
		r.apply(&command.Accounting{NAS: "nas", SessionID: "x", Login: "u", Status: command.Interim, Event: r.now, Seconds: r.now - t0, In: uint64(r.now - t0)})
	}
	report(60)
	r.moveTo("south")
	r.tick(r.s.Policy.StaleAfter + 1)
	r.settled()
	state := lastOf(r, journal.KindReleased).State
	report(60)
	r.feed(feed.KindHome, "sub", &feed.Home{Subscription: feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "flat"}, Epoch: 1, From: "south", Order: "back", State: state})
	other, err := Load(r.s.Dump())
	if err != nil {
		t.Fatal(err)
	}
	r.want("open sessions", len(r.s.subscriptions.get("sub").open()), 1)
	r.want("of the other node", len(other.subscriptions.get("sub").open()), 1)
}

// An account comes back while its region begins a new epoch, and takes the feed again with a
// row of when it was there first: it goes on with what it has paid.
func TestMoveBackIntoANewEpoch(t *testing.T) {
	r := newRegion(t, 25*eur, flatWithBytes())
	r.moveTo("south")
	r.settled()
	row := feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "flat"}
	home := &feed.Home{Subscription: row, Epoch: 2, From: "south", Order: "back", State: r.last().State}
	r.reopen()
	r.version = map[string]uint64{}
	r.feed(feed.KindOffering, "flat@1", flatWithBytes())
	r.feed(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 2, Granted: 15 * eur})
	r.feed(feed.KindSubscription, "sub", &row)
	r.feed(feed.KindHome, "sub", home)
	r.feed(feed.KindEpoch, "north", &feed.Epoch{Region: "north", Epoch: 2, At: r.now})
	r.tick(400)
	sub, _ := r.s.Subscription("sub")
	r.want("paid until", sub.PaidUntil, int64(t0+30*86400))
	r.want("left", r.available(), 15*eur)
}

// The minimum of the running period is due at the next home too, where that began an epoch in
// it before the account came.
func TestMoveKeepsTheMinimum(t *testing.T) {
	to := newRegion(t, 0, atLeast())
	to.reopen()
	to.version = map[string]uint64{}
	to.feed(feed.KindOffering, "least@1", atLeast())
	to.feed(feed.KindEpoch, "north", &feed.Epoch{Region: "north", Epoch: 2, At: to.now})
	to.tick(400)
	r := newRegion(t, 3*eur, atLeast())
	r.tick(1000)
	r.moveTo("south")
	r.settled()
	to.tick(r.now - to.now)
	to.feed(feed.KindLease, "a/cash", &feed.Lease{Bucket: "a/cash", Account: "a", Unit: "EUR", Epoch: 2, Granted: 3 * eur})
	to.feed(feed.KindHome, "sub", &feed.Home{Subscription: feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "least"}, Epoch: 2, From: "west", Order: "go", State: r.last().State})
	to.reach(february + 3600)
	to.want("17 days of January", to.sum(journal.KindRecurring), money.Amount(1_100_000))
}

// What was sold at the home before is not sold again by the next, which does not know its
// id: neither at once nor dated ahead. Events that are later than any of before are sold.
func TestMoveSellsNothingAgain(t *testing.T) {
	r := newRegion(t, 100*eur, films())
	at := r.now
	sale := &command.Event{ID: "m1", Subscription: "sub", Usage: "sms", Event: at, Quantity: 5}
	r.ok(sale)
	r.want("sold", r.sold(), eur/2)
	r.moveTo("south")
	r.settled()
	to := arrive(t, r, 100*eur-eur/2, 0, films())
	to.want("again", to.apply(sale).Reason, command.ReasonEventTime)
	to.tick(clockAhead)
	to.want("again, later", to.apply(sale).Reason, command.ReasonEventTime)
	to.reloaded()
	to.want("again, reloaded", to.apply(sale).Reason, command.ReasonEventTime)
	to.want("sold again", to.sold(), money.Amount(0))
	to.tick(1)
	to.want("a new one", to.sell("m2", "sms", 5, "").Code, command.OK)
	to.want("charged", to.sold(), eur/2)
}

// A subscription moves in the middle of its period: nothing is charged and given again
// by the next home, and the next period is charged and given there, once.
//
//	north: 25.00, 10.00 for 30 days from t0, 100 octets, 40 used; 15.00 and 60 octets are returned
//	south: a move takes days; 25 octets used; from day 30 on 10.00 and 100 octets in place of the 35, 5.00 left
func TestMove(t *testing.T) {
	r := newRegion(t, 25*eur, flatWithBytes())
	r.acct(command.Start, "s1", t0, 0, 0)
	r.acct(command.Interim, "s1", t0, 60, 40)
	r.feed(feed.KindOrder, "later", &feed.Order{ID: "later", Subscription: "sub", Action: feed.ActionBar, NotBefore: t0 + 99*86400})
	r.moveTo("south")
	r.want("disconnects", r.disconnects(), 1)
	r.want("a login", r.login("s2").Reason, command.ReasonMoving)
	r.settled()
	r.want("released while a session is open", strings.Contains(r.kinds(), "home_released"), false)
	loaded, err := Load(r.s.Dump())
	if err != nil || !bytes.Equal(loaded.Dump(), r.s.Dump()) {
		t.Fatalf("differs after a round trip: %v", err)
	}
	r.acct(command.Stop, "s1", t0, 200, 40)
	r.settled()
	e := r.last()
	r.want("released", e.Kind.String()+" "+e.Detail+" by "+e.Ref, "home_released south by go")
	r.want("returned", r.sum(journal.KindReturned), 15*eur+60)
	r.want("answers", r.answers(), "go ")
	r.want("subscriptions", r.s.Count().Subscriptions, 0)
	r.want("a login", r.login("s3").Reason, command.ReasonUnknown)

	to := arrive(t, r, 15*eur, 60, flatWithBytes())
	view, _ := to.s.Subscription("sub")
	to.want("paid until", view.PaidUntil, int64(t0+30*86400))
	to.want("charged on arrival", to.kinds(), "epoch ")
	to.acct(command.Start, "s9", to.now, 0, 0)
	to.acct(command.Stop, "s9", to.now, 60, 25)
	to.want("left of the allowance", to.s.buckets.get("north/1/3").Available(), int64(35))
	to.now = t0 + 30*86400 - 1
	to.tick(0)
	to.want("charged before the period ends", to.sum(journal.KindRecurring), 0)
	to.tick(2)
	to.want("charged", to.sum(journal.KindRecurring), 10*eur)
	to.want("for", lastOf(to, journal.KindRecurring).Ref, "sub/recurring/"+plain(int64(t0+30*86400)))
	to.want("ended", to.sum(journal.KindExpired), 35)
	to.want("given", to.sum(journal.KindGiven), 100)
	to.want("left", to.available(), 5*eur)
	if loaded, err := Load(to.s.Dump()); err != nil || !bytes.Equal(loaded.Dump(), to.s.Dump()) {
		t.Fatalf("differs after a round trip: %v", err)
	}
}

func lastOf(r *region, kind journal.Kind) (e journal.Entry) {
	for _, x := range r.entries {
		if x.Kind == kind {
			e = x
		}
	}
	return e
}

// The period ends while the subscription is between two homes: what falls due before
// the release is charged by the old home, what falls due after it by the new one, for
// the same stretch in either case, and once.
func TestMoveAtTheBoundary(t *testing.T) {
	boundary := int64(t0 + 30*86400)
	for _, c := range []struct {
		name            string
		released        int64 // at about
		arrives         int64
		charged, onward int // by the old home for the new period, by the new one
	}{
		{"before the boundary, arriving after it", boundary - 10*closingPoll, boundary + 5000, 0, 1},
		{"after the boundary", boundary + 10*closingPoll, boundary + 5000, 1, 0},
		{"before the boundary, arriving before it", boundary - 10*closingPoll, boundary - 10, 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRegion(t, 25*eur, flatWithBytes())
			r.now = c.released - 3*closingPoll
			r.tick(0)
			r.moveTo("south")
			r.settled()
			r.want("charged at the old home", r.sum(journal.KindRecurring), money.Amount(1+c.charged)*10*eur)
			left := 25*eur - r.sum(journal.KindRecurring)
			r.now = c.arrives
			to := arrive(t, r, left, 100, flatWithBytes())
			to.tick(1)
			to.want("charged at the new home", to.sum(journal.KindRecurring), money.Amount(c.onward)*10*eur)
			to.now = boundary + 86400
			to.tick(0)
			to.want("charged in all", r.sum(journal.KindRecurring)+to.sum(journal.KindRecurring), 20*eur)
			view, _ := to.s.Subscription("sub")
			to.want("paid until", view.PaidUntil, boundary+30*86400)
			to.want("left", to.available(), 5*eur)
			r.want("given by the old home", r.sum(journal.KindGiven), 100+100*c.charged)
			to.want("given by the new home", to.sum(journal.KindGiven), 100-100*c.charged)
		})
	}
}

// What keeps a move from being begun, and a region from owning what is not its.
func TestMoveRefused(t *testing.T) {
	detail := func(r *region, o feed.Order) string {
		o.ID, o.Subscription, o.Action = "x", "sub", feed.ActionMove
		r.feed(feed.KindOrder, "x", &o)
		return r.last().Detail
	}
	r := newRegion(t, eur, perGigabyte())
	r.want("to itself", detail(r, feed.Order{To: "north"}), "refused: region north is its home")
	r = newRegion(t, eur, perGigabyte())
	for i := range feed.MaxMoved {
		id := fmt.Sprint("line", i)
		r.feed(feed.KindSubscription, id, &feed.Subscription{ID: id, Account: "a", Login: id, Offering: "volume"})
	}
	r.want("with too many others", detail(r, feed.Order{To: "south"}), "refused: the account has 501 subscriptions, at most 500 move together")
	r = newRegion(t, eur, perGigabyte())
	r.grant(eur, 0, 5*eur)
	r.ok(&command.SetMode{Mode: command.Isolated})
	r.login("s1")
	r.acct(command.Start, "s1", t0, 0, 0)
	r.acct(command.Stop, "s1", t0, 60, 400_000_000)
	r.want("with a debt", detail(r, feed.Order{To: "south"}), "refused: the account owes 1000000 of what it was lent while the region was cut off: order it again, the centre repays what it knows of")
	r = newRegion(t, eur, perGigabyte())
	r.moveTo("south")
	r.want("twice", detail(r, feed.Order{To: "west"}), "refused: it moves to region south already")

	r.settled()
	state := r.last().State
	home := feed.Home{Subscription: feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "volume"}, Epoch: 2, From: "south", State: state}
	r.feed(feed.KindHome, "sub", &home)
	r.want("a home of another epoch", r.s.Count().Subscriptions, 0)
	check := func(state []byte) error {
		home.State = state
		return CheckHome(&home)
	}
	if err := check(state); err != nil {
		t.Error(err)
	}
	if check(append([]byte{9}, state[1:]...)) == nil {
		t.Error("a state of another format was taken")
	}
	for i := range state {
		if check(state[:i]) == nil {
			t.Fatalf("a state cut at %d of %d was taken", i, len(state))
		}
	}
	held := len("\x06volume\x01")
	first := append([]byte{1}, state[2+len("\x03sub"):]...)                                         // as it was of one subscription alone
	if err := check(slices.Replace(first, 1+held, 2+held, []byte("\x04flat\x14")...)); err != nil { // one offering before, and until when
		t.Errorf("format 1: %v", err)
	}
}
