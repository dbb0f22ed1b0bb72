package fsm

import (
	"fmt"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

const cent = money.Amount(money.Micro / 100)

// bonusTariff gives an allowance of 1.00 once, for 30 days, which pays before money,
// and for top-ups 10 % from 10.00, 20 % from 25.00 and 15.00 from 50.00 to gives.
func bonusTariff(gives string) *tariff.Offering {
	o := perMinute()
	o.Allowances = []tariff.Allowance{{Name: "bonus", Unit: tariff.Money, Amount: int64(eur), Priority: -10, ValidFor: &tariff.Period{Unit: tariff.Day, Count: 30}}}
	o.Promotions = []tariff.Promotion{{ID: "top-up", Name: "Top-up bonus", Kind: tariff.TopUpBonus, Gives: gives, PerPerson: 3, Until: t0 + 400*86400, Bonus: []tariff.BonusTier{
		{From: 10 * eur, Percent: tariff.Hundred / 10}, {From: 25 * eur, Percent: tariff.Hundred / 5}, {From: 50 * eur, Amount: 15 * eur}}}}
	return o
}

func (r *region) topUp(payment string, amount money.Amount) string {
	r.t.Helper()
	o := &feed.Order{ID: "bonus/" + payment, Subscription: "sub", Action: feed.ActionTopUp, Payment: payment, Amount: amount, NotBefore: r.now, Epoch: r.s.Epoch}
	return r.ordered(o)
}

func (r *region) takeBack(payment string, amount money.Amount) string {
	r.t.Helper()
	return r.ordered(&feed.Order{ID: "bonus/" + payment + "/" + amount.String(), Subscription: "sub", Action: feed.ActionTakeBack, Payment: payment, Amount: amount, Epoch: r.s.Epoch})
}

// ordered sends an order, twice, and returns the answer.
func (r *region) ordered(o *feed.Order) string {
	r.t.Helper()
	before := len(r.entries)
	r.feed(feed.KindOrder, o.ID, o)
	said := ""
	for _, e := range r.entries[before:] {
		if e.Kind == journal.KindOrder && e.Ref == o.ID {
			said += e.Detail
		}
	}
	before = len(r.entries)
	r.feed(feed.KindOrder, o.ID, o)
	r.want("entries of an order that comes again", len(r.entries)-before, 0)
	return said
}

func (r *region) bonus() money.Amount {
	sum := int64(0)
	for _, b := range r.s.own["sub"] {
		sum += b.Available()
	}
	return money.Amount(sum)
}

// By hand: each row is one payment, of which a part may be taken back after usage at
// 1.00 a minute, which the bonus pays first (1.00 of it is there from the beginning).
func TestTopUpBonusByHand(t *testing.T) {
	for _, c := range []struct {
		paid    money.Amount
		given   money.Amount
		minutes int64
		back    money.Amount
		taken   money.Amount
		says    string
		left    money.Amount // of the bonus in the end
	}{
		{999 * cent, 0, 0, 0, 0, "", 1 * eur},
		{10 * eur, 1 * eur, 0, 10 * eur, 1 * eur, "executed", 1 * eur},
		{2499 * cent, 2499 * cent / 10, 0, 0, 0, "", eur + 2499*cent/10},
		{25 * eur, 5 * eur, 3, 25 * eur, 3 * eur, "executed: 2.00 of the bonus is spent or held and stays", 0}, // 6.00 − 3.00 = 3.00 left of 5.00 asked
		{50 * eur, 15 * eur, 0, 20 * eur, 6 * eur, "executed", 10 * eur},                                       // two fifths
		{50 * eur, 15 * eur, 16, 50 * eur, 0, "executed: 15.00 of the bonus is spent or held and stays", 0},
		{30_000_001, 6_000_000, 0, 1, 1, "executed", 7_000_000 - 1}, // the customer keeps 6 × 30 ÷ 30.000001, rounded down
	} {
		r := newRegion(t, 100*eur, bonusTariff("bonus"))
		said := r.topUp("p", c.paid)
		r.want("given for "+c.paid.String(), r.sum(journal.KindBonus), c.given)
		if (c.given == 0) != strings.HasPrefix(said, "refused: no promotion") {
			t.Errorf("%s: answered %q", c.paid, said)
		}
		if c.minutes > 0 {
			start := r.now
			r.acct(command.Start, "s", start, 0, 0)
			r.tick(60 * c.minutes)
			r.acct(command.Stop, "s", start, 60*c.minutes, 0)
		}
		if c.back > 0 {
			if said = r.takeBack("p", c.back); said != c.says {
				t.Errorf("%s less %s: answered %q, want %q", c.paid, c.back, said, c.says)
			}
		}
		r.want("taken back", r.sum(journal.KindBonusBack), c.taken)
		r.want("bonus left", r.bonus(), c.left)
		r.reloaded()
	}
}

// No bonus can be kept by taking its payment back once so many others were given that it is
// forgotten: who has had as many as a subscription remembers gets none until a payment is too
// old to be taken back.
func TestNoBonusIsForgottenTooEarly(t *testing.T) {
	o := bonusTariff("")
	o.Promotions[0].PerPerson, o.Promotions[0].Until = 0, 0
	r := newRegion(t, 100*eur, o)
	for i := range maxGifts {
		r.want("bonus", r.topUp(fmt.Sprint("p", i), 10*eur), "executed")
	}
	r.want("one more", strings.HasPrefix(r.topUp("more", 10*eur), "refused: subscription sub has had 600 bonuses within 540 days"), true)
	r.reloaded()
	r.want("the first", r.takeBack("p0", 10*eur), "executed")
	r.want("money", r.available(), 100*eur+(maxGifts-1)*eur)
	r.tick(giftLife)
	r.want("much later", r.topUp("later", 10*eur), "executed")
	r.want("remembered", len(r.s.subscriptions.get("sub").seldom().gifts), 1)
	r.reloaded()
}

// A payment brings one bonus: however often its order comes, under whatever id, and at
// most as often as the promotion says for one person, however many subscriptions he has.
func TestTopUpBonusOnce(t *testing.T) {
	r := newRegion(t, 100*eur, bonusTariff(""))
	r.feed(feed.KindSubscription, "tv", &feed.Subscription{ID: "tv", Account: "a", Login: "tv", Offering: r.s.subscriptions.get("sub").Offering})
	for _, p := range []string{"p1", "p2", "p3", "p4"} {
		r.topUp(p, 10*eur)
	}
	r.want("money after four top-ups, three of which bring 1.00", r.available(), 103*eur)
	again := &feed.Order{ID: "another", Subscription: "sub", Action: feed.ActionTopUp, Payment: "p1", Amount: 10 * eur, NotBefore: r.now, Epoch: 1}
	r.want("answer", r.ordered(again), "refused: a bonus was given for payment p1")
	r.want("in two steps", r.takeBack("p1", 4*eur)+" "+r.takeBack("p1", 10*eur), "executed executed")
	r.want("money", r.available(), 102*eur)
	r.want("unknown payment", r.takeBack("p9", eur), "refused: no bonus for payment p9 is known here")
	r.reloaded()
}

// A promotion is asked at the time of the payment; an order of an ended epoch gives
// nothing, and what the new epoch's first payment brings is a bucket of its own.
func TestTopUpBonusOfThePaymentsTimeAndEpoch(t *testing.T) {
	r := newRegion(t, 100*eur, bonusTariff("bonus"))
	late := &feed.Order{ID: "late", Subscription: "sub", Action: feed.ActionTopUp, Payment: "late", Amount: 10 * eur, NotBefore: t0, Epoch: 1}
	r.s.offerings["minutes"][0].Promotions[0].Until = r.now
	r.want("paid before the promotion ended, told after it", r.ordered(late), "executed")
	r.want("paid after", r.topUp("after", 10*eur), "refused: no promotion of the account's offerings gives anything for 10.00")
	old := &feed.Order{ID: "old", Subscription: "sub", Action: feed.ActionTopUp, Payment: "old", Amount: 10 * eur, NotBefore: t0, Epoch: 7}
	r.want("of another epoch", r.ordered(old), "")
	r.want("given in all", r.sum(journal.KindBonus), eur)
}

// Who is not served yet gets the bonus at once, and the allowance beside it when the
// fee is paid. A bonus that is over ends before the next is given.
func TestTopUpBonusBesideItsAllowance(t *testing.T) {
	o := bonusTariff("bonus")
	o.Recurring = tariff.EachDays(20*eur, 30)
	o.Usage, o.Reservation = nil, tariff.Reservation{}
	r := newRegion(t, 15*eur, o)
	r.want("not served: nothing given", len(r.s.own["sub"]), 0)
	r.topUp("p", 10*eur)
	r.want("bonus alone", r.bonus(), eur)
	r.reloaded()
	r.grant(30*eur, 0, 0)
	r.want("with the allowance of 1.00", r.bonus(), 2*eur)
	r.want("allowances given", r.sum(journal.KindGiven), eur)
	r.tick(30*86400 + 10)
	r.topUp("q", 10*eur)
	r.want("the first is over", r.bonus(), eur)
	r.want("expired", r.sum(journal.KindExpired), 2*eur)
	b := r.s.own["sub"][0]
	r.want("ends", b.Expires, r.now+30*86400)
	r.reloaded()
}

// The home's clock is behind the centre's: a payment that is taken back before the home has
// come to its time leaves no bonus.
func TestBonusTakenBackBeforeItIsGiven(t *testing.T) {
	r := newRegion(t, 100*eur, bonusTariff(tariff.MoneyBalance))
	r.login("s")
	had, at := r.available(), r.now+60
	for _, o := range []feed.Order{{ID: "bonus/p", Action: feed.ActionTopUp}, {ID: "bonus/p/50.00", Action: feed.ActionTakeBack}} {
		o.Subscription, o.Payment, o.Amount, o.NotBefore, o.Epoch = "sub", "p", 50*eur, at, r.s.Epoch
		r.want("answered before its time", r.ordered(&o), "")
	}
	r.tick(61)
	r.want("given", r.sum(journal.KindBonus), 15*eur)
	r.want("taken back", r.sum(journal.KindBonusBack), 15*eur)
	r.want("left", r.available(), had)
}

// A newcomer brings something once, to who brought him and to himself, when his first payment
// has stood for the days that the promotion asks.
func TestNewcomerBringsABonus(t *testing.T) {
	o := bonusTariff(tariff.MoneyBalance)
	o.Promotions = []tariff.Promotion{
		{ID: "friend", Name: "Bring a friend", Kind: tariff.Referral, Days: 30, PerPerson: 2, Bonus: []tariff.BonusTier{{From: 10 * eur, Amount: 5 * eur}}},
		{ID: "hello", Name: "Hello", Kind: tariff.Welcome, Bonus: []tariff.BonusTier{{Percent: tariff.Hundred / 10}}}}
	r := newRegion(t, 100*eur, o)
	had, begin := r.available(), r.now
	order := func(a feed.Action, of string, amount money.Amount) *feed.Order {
		id := feed.Newcomer(a, of)
		return &feed.Order{ID: id, Subscription: "sub", Action: a, Payment: id, Amount: amount, NotBefore: begin, Epoch: r.s.Epoch}
	}
	back := func(of string, amount money.Amount) *feed.Order {
		o := order(feed.ActionReferral, of, amount)
		o.ID, o.Action = o.ID+"/"+amount.String(), feed.ActionTakeBack
		return o
	}
	r.want("himself, at once", r.ordered(order(feed.ActionWelcome, "sub-account", 20*eur)), "executed")
	r.want("a tenth of his payment", r.available()-had, 2*eur)
	for _, of := range []string{"a", "b", "c", "d", "e"} {
		r.want("who brought "+of+", before the days are over", r.ordered(order(feed.ActionReferral, of, 10*eur)), "")
	}
	before := len(r.entries)
	r.want("all of b's payment", r.ordered(back("b", 10*eur)), "executed: nothing had been given yet")
	r.want("so b brings", r.entries[before].Ref+" "+r.entries[before].Detail, "referral/b refused: the payment was taken back")
	before = len(r.entries)
	leaves := order(feed.ActionReferral, "d", 10*eur)
	leaves.ID, leaves.Action = "referral/d/left", feed.ActionForgo
	r.want("d leaves", r.ordered(leaves), "executed")
	r.want("so d brings", r.entries[before].Ref+" "+r.entries[before].Detail, "referral/d refused: the newcomer has left")
	r.want("a part of c's payment", r.ordered(back("c", 4*eur)), "")
	r.reloaded()
	r.tick(30*86400 - 1)
	r.want("a second too early", r.available()-had, 2*eur)
	r.tick(1)
	r.want("a, c without its part, and no third", r.available()-had, 2*eur+5*eur+3*eur)
	r.want("a, taken back later", r.ordered(back("a", 10*eur)), "executed")
	leaves.ID, leaves.Payment = "referral/a/left", "referral/a"
	r.want("a leaves later", r.ordered(leaves), "refused: no such bonus waits here")
	r.want("c alone", r.available()-had, 2*eur+3*eur)
}

// A bonus to a pool is the account's: whoever pays in, all its subscriptions use it.
func TestTopUpBonusToAPool(t *testing.T) {
	o := bonusTariff("bonus")
	o.Allowances[0].Amount, o.Allowances[0].Shared = 0, &tariff.Shared{Pool: "family"}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 100*eur, o)
	r.feed(feed.KindSubscription, "tv", &feed.Subscription{ID: "tv", Account: "a", Login: "tv", Offering: o.ID})
	r.want("given", r.topUp("p", 50*eur), "executed")
	pool := r.s.allowanceBucket(r.s.subscriptions.get("tv"), &o.Allowances[0])
	r.want("for both", pool == r.s.allowanceBucket(r.s.subscriptions.get("sub"), &o.Allowances[0]), true)
	r.want("in the pool", money.Amount(pool.Available()), 15*eur)
	had := r.available()
	start := r.now
	for _, status := range []command.Status{command.Start, command.Stop} {
		r.ok(&command.Accounting{NAS: "nas", SessionID: "s", Login: "tv", Status: status, Event: start + 60*int64(status-command.Start)/int64(command.Stop-command.Start), Seconds: 60 * int64(status-command.Start) / int64(command.Stop-command.Start)})
	}
	r.want("money pays nothing", r.available(), had)
	r.want("the pool does", money.Amount(pool.Available()) < 15*eur, true)
	r.reloaded()
	r.want("taken back, but for what is spent", strings.HasPrefix(r.takeBack("p", 50*eur), "executed: "), true)
	r.want("nothing is left", r.s.allowanceBucket(r.s.subscriptions.get("tv"), &o.Allowances[0]).Available(), 0)
}
