package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
)

// A quota that costs nothing more, since a minimum or a started block has paid for it, is there:
// the session goes on. By hand: a minute costs 1.00, and 20.00 are paid with the first.
func TestWhatIsPaidForAheadGoesOn(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(u *tariff.Usage){
		"minimum": func(u *tariff.Usage) { u.MinEvent = 20 * eur },
		"block":   func(u *tariff.Usage) { u.Rates[0].Next = 1200 },
	} {
		o := perMinute()
		o.Reservation.Quota = 300
		change(&o.Usage[0])
		r := newRegion(t, 100*eur, o)
		r.acct(command.Start, "s", t0, 0, 0)
		for at := int64(60); at <= 1200; at += 60 {
			r.tick(60)
			r.acct(command.Interim, "s", t0, at, 0)
			for _, sess := range r.s.sessions {
				if sess.Disconnect || sess.Limit <= at {
					t.Fatalf("%s: after %d s it is cut off (%t), or may go on to %d s", name, at, sess.Disconnect, sess.Limit)
				}
			}
		}
		r.acct(command.Stop, "s", t0, 1200, 0)
		r.want(name, r.sum(journal.KindCharge), 20*eur)
	}
}

// Who has no money left has what he paid for until it ends, also where that is less than a quota.
// By hand: 20.00 pay for 20 minutes, and nothing beyond them.
func TestWhatIsPaidForEndsWithTheMoney(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(u *tariff.Usage){
		"minimum": func(u *tariff.Usage) { u.MinEvent = 20 * eur },
		"block":   func(u *tariff.Usage) { u.Rates[0].Next = 1200 },
	} {
		o := perMinute()
		o.Reservation.Quota = 300
		change(&o.Usage[0])
		r := newRegion(t, 20*eur, o)
		r.acct(command.Start, "s", t0, 0, 0)
		sess := r.s.subscriptions.get("sub").open()[0]
		for at := int64(60); at < 1200; at += 60 {
			r.tick(60)
			r.acct(command.Interim, "s", t0, at, 0)
			if sess.Disconnect || sess.Limit <= at || sess.Limit > 1200 {
				t.Fatalf("%s: after %d s it is cut off (%t), or may go on to %d s", name, at, sess.Disconnect, sess.Limit)
			}
		}
		r.want(name+": it may go on to", sess.Limit, 1200)
		r.tick(60)
		r.acct(command.Interim, "s", t0, 1200, 0)
		r.want(name+": it is cut off then", sess.Disconnect, true)
		r.acct(command.Stop, "s", t0, 1200, 0)
		r.want(name, r.sum(journal.KindCharge), 20*eur)
		r.want(name+": overrun", r.sum(journal.KindOverrun), 0)
	}
}

// A package that is bought with the first octet of a month is the subscriber's until it is used
// up: who has no money left logs in with the rest of it. By hand: 1 GB costs 5.00, of which
// 950 MB are used.
func TestRestOfAPackageLetsIn(t *testing.T) {
	t.Parallel()
	o := perGigabyte()
	const gb = 1_000_000_000
	o.Usage[0].Counted = tariff.ByPeriod
	o.Usage[0].Rates = []tariff.Rate{{Mode: tariff.Graduated, Tiers: []tariff.Tier{{Price: tariff.Price{Amount: 5 * eur, Per: gb}, Step: gb}}}}
	if err := o.Publishable(); err != nil {
		t.Fatal(err)
	}
	r := newRegion(t, 5*eur, o)
	r.acct(command.Start, "s", t0, 0, 0)
	r.acct(command.Stop, "s", t0, 600, 950_000_000)
	r.want("money left", r.available(), 0)
	r.want("octets that a login has", r.login("next").LimitUnits, 50_000_000)
	r.acct(command.Start, "next", r.now, 0, 0)
	r.acct(command.Stop, "next", r.now, 600, 50_000_001)
	r.want("the next package, that nobody pays", r.sum(journal.KindOverrun), 5*eur)
	r.reloaded()
	r.want("who owes it", r.login("third").Reason, command.ReasonNoBalance)
	r.grant(9*eur, 0, 0)
	r.want("with money for less than another", r.login("third").Reason, command.ReasonNoBalance)
	r.grant(10*eur, 0, 0)
	r.want("with money for another", r.login("third").Code, command.OK)
}
