package fsm

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// moved tells what was given, lent and used since it was asked last, in millions.
func (r *region) moved() string {
	var out []string
	for _, e := range r.entries {
		switch e.Kind {
		case journal.KindGiven, journal.KindExpired, journal.KindBorrowed, journal.KindRepaid, journal.KindCharge:
			out = append(out, fmt.Sprint(e.Kind, " ", e.Amount/1_000_000))
		}
	}
	r.entries = nil
	return strings.Join(out, ", ")
}

// By hand: of 1 GB in January 1.1 GB are used, so February has 0.9 GB, of which 1.05 are
// used: March has 0.85 GB. Nothing of it costs money, which others would pay.
func TestOverageIsCarriedOn(t *testing.T) {
	o := perGigabyte()
	const gb = 1_000_000_000
	o.Allowances = []tariff.Allowance{{Name: "data", Unit: tariff.Bytes, Amount: gb, Priority: -1, Every: &tariff.Period{Unit: tariff.Month, Count: 1}, Anchor: tariff.Calendar, CarryOverage: true}}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, eur, o)
	r.want("given", r.moved(), "given 1000")
	b := r.s.allowanceBucket(r.s.subscriptions.get("sub"), &o.Allowances[0])
	use := func(id string, mb uint64) {
		t.Helper()
		if res := r.login(id); res.Code != command.OK {
			t.Fatalf("%s: %+v", id, res)
		}
		start := r.now
		r.acct(command.Start, id, start, 0, 0)
		r.reloaded()
		r.acct(command.Stop, id, start, 100, mb*1_000_000)
		b = r.s.allowanceBucket(r.s.subscriptions.get("sub"), &o.Allowances[0])
	}
	use("one", 950)
	use("two", 150)
	r.want("January", r.moved(), "charge 950, borrowed 100, charge 150")
	r.reach(february + 10)
	r.want("February", r.moved(), "given 1000, repaid 100")
	use("three", 1050)
	r.want("of 900", r.moved(), "borrowed 150, charge 1050")
	r.reach(march + 10)
	b = r.s.allowanceBucket(r.s.subscriptions.get("sub"), &o.Allowances[0])
	r.want("March", fmt.Sprint(r.moved(), "; ", b.Available(), " ", b.Debt(), " ", r.available()), "given 1000, repaid 150; 850000000 0 1.00")
}

// A session that goes on while its subscription moves, and the region is cut off, is lent
// nothing any more: what its money cannot pay is overrun.
func TestWhoMovesIsLentNothing(t *testing.T) {
	r := newRegion(t, eur, perGigabyte())
	r.grant(eur, 0, eur)
	r.login("s")
	r.acct(command.Start, "s", t0, 0, 0)
	r.feed(feed.KindOrder, "o", &feed.Order{ID: "o", Subscription: "sub", Action: feed.ActionMove, To: "south"})
	r.ok(&command.SetMode{Mode: command.Isolated})
	r.acct(command.Interim, "s", t0, 60, 300_000_000) // 1.50
	b := r.s.buckets.get("a/cash")
	r.want("lent", b.Debt(), 0)
	r.want("overrun", r.s.OverrunSum, eur/2)
}

// By hand: of 5.00 a month calls of 3.00 and 4.00 take 7.00, and nothing of the
// subscriber's own 1.00. February has 3.00, of which 1.00 is used, and then 6.00 more: the
// 4.00 that are ahead when he leaves nobody pays. They are given.
func TestOverageOfMoneyIsCarriedOn(t *testing.T) {
	o := perMinute()
	o.Allowances = []tariff.Allowance{{Name: "talk", Unit: tariff.Money, Amount: 5 * int64(eur), Priority: -1, Every: &tariff.Period{Unit: tariff.Month, Count: 1}, Anchor: tariff.Calendar, CarryOverage: true}}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, eur, o)
	call := func(id string, minutes int64) {
		t.Helper()
		if res := r.login(id); res.Code != command.OK || res.LimitUnits != 7200 {
			t.Fatalf("%s: %+v", id, res)
		}
		start := r.now
		r.acct(command.Start, id, start, 0, 0)
		r.reloaded()
		r.acct(command.Stop, id, start, minutes*60, 0)
	}
	call("one", 3)
	call("two", 4)
	r.want("January", r.moved(), "given 5, charge 3, borrowed 2, charge 4")
	r.reach(february + 10)
	call("three", 1)
	r.want("February", r.moved(), "given 5, repaid 2, charge 1")
	call("four", 6)
	r.want("his own money", r.available(), eur)
	r.feed(feed.KindOrder, "end", &feed.Order{ID: "end", Subscription: "sub", Action: feed.ActionTerminate})
	r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: o.ID, Terminated: true})
	r.settled()
	r.settled()
	r.want("closed", r.last().Kind, journal.KindReturned)
	r.want("at the end", r.moved(), "borrowed 4, charge 6, given 4, repaid 4")
}

// By hand: a pool has 100 octets a month, each child at most 70 of it, ahead or not, and 100 of
// its own. One uses 90, which are 70 of the pool, the other 170: 30 of the pool, its own, and 40
// of February's, which has 60 then.
func TestOverageOfAPoolIsCarriedOn(t *testing.T) {
	o := shares()
	o.Allowances[len(o.Allowances)-1].CarryOverage = true
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 100*eur, o)
	r.feed(feed.KindSubscription, "tv", &feed.Subscription{ID: "tv", Account: "a", Login: "tv", Offering: "flat"})
	pool := func() string {
		b := r.s.allowanceBucket(r.s.subscriptions.get("sub"), &o.Allowances[len(o.Allowances)-1])
		return fmt.Sprint(b.Available(), " ", b.Debt(), " ", b.Made.UsedBy("sub"), " ", b.Made.UsedBy("tv"))
	}
	r.use("u", "s1", 90)
	r.use("tv", "s2", 170)
	r.reloaded()
	r.want("January: left, ahead, by each", pool(), "0 40 70 70")
	r.reach(february + 10)
	r.want("February", pool(), "60 0 0 0")
	r.use("tv", "s3", 65)
	r.terminate("end", "tv", "tv")
	r.settled()
	r.settled()
	r.want("another goes on", pool(), "0 5 0 65")
	r.terminate("end2", "sub", "u")
	r.settled()
	r.settled()
	r.want("closed", r.count(journal.KindClosed), 2)
	r.want("lent and repaid", r.sum(journal.KindBorrowed), r.sum(journal.KindRepaid))
}

// Random calls over days, paid by an allowance of money and one of minutes that the account
// shares, both carried on, come to the same by `meridian rate`.
func TestOverageCostsTheSameInATrial(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(3, 110))
	lent := 0
	for run := range 60 {
		o := voice()
		day := &tariff.Period{Unit: tariff.Day, Count: 1}
		o.Allowances = []tariff.Allowance{
			{Name: "talk", Unit: tariff.Money, Amount: 1 + rng.Int64N(2_000_000), Priority: -1, Every: day, Anchor: tariff.Calendar, CarryOverage: rng.IntN(3) > 0, Filter: tariff.Filter{Zones: []string{"mobile"}}},
			{Name: "minutes", Unit: tariff.Seconds, Amount: 1 + rng.Int64N(1000), Priority: -2, Every: day, Anchor: tariff.Calendar, CarryOverage: rng.IntN(3) > 0, Shared: &tariff.Shared{Pool: "family", PerChild: rng.Int64N(2000)}, Filter: tariff.Filter{Zones: []string{"home"}}},
		}
		if rng.IntN(3) == 0 {
			o.Allowances[0].Rollover = &tariff.Rollover{Max: rng.Int64N(1_000_000), Add: true}
		}
		var sessions []spoken
		for d := range int64(6) {
			for _, s := range randomSessions(rng, 3, "+4930123", "+49151", "0151", "030") { // none over midnight
				s.start = t0 + 60 + d*86400 + int64(len(sessions)%3)*2000
				sessions = append(sessions, s)
			}
		}
		cash := money.Amount(1+rng.Int64N(30)) * eur
		want, got := asTrial(t, o, cash, sessions), asEdge(t, o, cash, sessions)
		if want != got {
			t.Fatalf("run %d: the trial says %s, the edge %s\n%+v\n%+v", run, want, got, o.Allowances, sessions)
		}
		if !strings.Contains(got, "money") {
			lent++
		}
	}
	if lent == 0 {
		t.Error("in no run the allowances paid for all")
	}
}

// What was used ahead of an allowance that the next offering lacks keeps nobody from moving:
// no period comes for it, so the home gives it when it lets the account go.
func TestWhoLeftAnAllowanceMoves(t *testing.T) {
	o := perMinute()
	o.Allowances = []tariff.Allowance{{Name: "talk", Unit: tariff.Money, Amount: int64(eur), Priority: -1, Every: &tariff.Period{Unit: tariff.Month, Count: 1}, Anchor: tariff.Calendar, CarryOverage: true}}
	r := newRegion(t, 10*eur, o, perGigabyte())
	r.acct(command.Start, "s", t0, 0, 0)
	r.acct(command.Stop, "s", t0, 240, 0)
	r.feed(feed.KindOrder, "change", &feed.Order{ID: "change", Subscription: "sub", Action: feed.ActionChange, Offering: "volume"})
	r.moveTo("south")
	r.settled()
	r.settled()
	r.want("released", r.count(journal.KindReleased), 1)
	r.want("lent, given and repaid", fmt.Sprint(r.sum(journal.KindBorrowed), " ", r.sum(journal.KindGiven), " ", r.sum(journal.KindRepaid)), "3.00 4.00 3.00")
}

// What was used ahead moves along: the old home gives it, and the periods of the next one make up
// for it. By hand, of a pool of 100 octets a month, however often its account moves:
//
//	January 350 used: 250 ahead · February 30 used: 180 ahead · March: 80 ahead · April: 20 are left
func TestOverageMovesAlong(t *testing.T) {
	for _, moves := range []int{0, 1, 2} {
		o := flatWithBytes()
		o.Allowances[0].CarryOverage, o.Allowances[0].Every = true, &tariff.Period{Unit: tariff.Month, Count: 1}
		o.Allowances[0].Anchor, o.Allowances[0].Shared = tariff.Calendar, &tariff.Shared{Pool: "family", PerChild: 1000}
		if err := o.Publishable(); err != nil {
			t.Fatal(err)
		}
		r := newRegion(t, 500*eur, o)
		given := int64(0)
		move := func(region string) {
			r.moveTo(region)
			r.settled()
			given += int64(r.sum(journal.KindGiven) - r.sum(journal.KindExpired))
			money := 500*eur - r.sum(journal.KindRecurring)
			r.want("released", fmt.Sprint(r.last().Kind, r.last().Detail), "home_released"+region)
			r.want("lent and repaid", r.sum(journal.KindBorrowed), r.sum(journal.KindRepaid))
			to := arrive(t, r, money, 0, o)
			to.want("lent on arrival", to.sum(journal.KindBorrowed), to.sum(journal.KindExpired))
			to.reloaded()
			to.version["subscriptionsub"] = 1 // the row that made it the home
			r = to
		}
		pool := func() string {
			b := r.s.allowanceBucket(r.s.subscriptions.get("sub"), &o.Allowances[0])
			return fmt.Sprint(b.Available(), " ", b.Debt(), " ", b.Made.UsedBy("sub"))
		}
		r.use("u", "s1", 350)
		if r.want("January", pool(), "0 250 350"); moves > 0 {
			move("south")
			r.want("January, after a move", pool(), "0 250 350")
		}
		r.reach(february + 10)
		r.use("u", "s2", 30)
		if r.want("February", pool(), "0 180 30"); moves > 1 {
			move("north")
		}
		r.reach(march + 10)
		r.want("March", pool(), "0 80 0")
		r.reach(march + 31*86400 + 10)
		r.want("April", pool(), "20 0 0")
		r.want("given by all homes together", given+int64(r.sum(journal.KindGiven)-r.sum(journal.KindExpired)), 400)
	}
}
