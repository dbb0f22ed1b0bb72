package fsm

import (
	"bytes"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// terminate has the home end a subscription, and the centre tell of it.
func (r *region) terminate(order, id, login string) {
	r.t.Helper()
	r.feed(feed.KindOrder, order, &feed.Order{ID: order, Subscription: id, Action: feed.ActionTerminate})
	r.feed(feed.KindSubscription, id, &feed.Subscription{ID: id, Account: "a", Login: login, Offering: "volume", Terminated: true})
}

func (r *region) disconnects() (n int) {
	for _, e := range r.s.Effects(10) {
		if e.Kind == EffectDisconnect {
			n++
		}
	}
	return n
}

func (r *region) last() journal.Entry { return r.entries[len(r.entries)-1] }

// A terminated subscription is closed when its session has ended and the centre has
// all that was written: what is left goes back, and the region forgets it.
func TestClosing(t *testing.T) {
	r := newRegion(t, 10*eur, perGigabyte())
	r.login("s1")
	r.acct(command.Start, "s1", t0, 0, 0)
	r.acct(command.Interim, "s1", t0, 60, 100_000_000) // 0.50
	r.terminate("end", "sub", "u")
	r.want("a Disconnect is queued", r.disconnects(), 1)
	r.want("a login", r.login("s2").Reason, command.ReasonTerminated)
	r.acked()
	r.tick(3 * closingPoll)
	r.want("closed while a session is open", strings.Contains(r.kinds(), "closed"), false)
	r.acct(command.Stop, "s1", t0, 200, 200_000_000) // 1.00 in all
	r.tick(closingPoll)
	r.want("closed before the centre has the last charge", strings.Contains(r.kinds(), "closed"), false)
	r.acked()
	r.tick(closingPoll)
	n := len(r.entries)
	r.want("the last entries", r.entries[n-2].Kind.String()+" "+r.entries[n-1].Kind.String(), "closed returned")
	r.want("of", r.entries[n-2].Subscription, "sub")
	r.want("returned", r.last().Amount, 9*eur)
	r.want("left", r.available(), 0)
	r.want("subscriptions", r.s.Count().Subscriptions, 0)
	r.want("a login after it", r.login("s3").Reason, command.ReasonUnknown)
	loaded, err := Load(r.s.Dump())
	if err != nil || !bytes.Equal(loaded.Dump(), r.s.Dump()) {
		t.Fatalf("differs after a round trip: %v", err)
	}

	// A Stop that is repeated changes nothing; one that knows more is recorded, at no price.
	r.want("the Stop again", r.acct(command.Stop, "s1", t0, 200, 200_000_000).Code, command.Repeated)
	r.acct(command.Stop, "s1", t0, 210, 300_000_000)
	r.want("a late report", r.last().Kind.String()+": "+r.last().Detail, "quarantine: subscription sub is not served here any more")
	r.want("octets", r.last().Usage.OutOctets, 100_000_000)
	r.want("charged in all", r.sum(journal.KindCharge), 1*eur)

	// A grant that was under way goes back too; a later subscription has what it is granted.
	r.grant(12*eur, money.Amount(returnAll), 0)
	r.want("a late grant returned", r.sum(journal.KindReturned), 11*eur)
	r.feed(feed.KindSubscription, "next", &feed.Subscription{ID: "next", Account: "a", Login: "v", Offering: "volume"})
	r.grant(17*eur, 11*eur, 0)
	r.want("of a new lease", r.available(), 5*eur)
}

// What keeps a terminated subscription from being closed.
func TestClosingWaits(t *testing.T) {
	closed := func(r *region) bool { return strings.Contains(r.kinds(), "closed") }
	settled := func(r *region) {
		for range 2 {
			r.apply(&command.Acked{Epoch: r.s.Epoch, Seq: r.s.Seq, Hash: r.s.Head})
			r.tick(closingPoll)
		}
	}
	t.Run("for the row that tells of its end", func(t *testing.T) {
		r := newRegion(t, 10*eur, perGigabyte())
		r.feed(feed.KindOrder, "end", &feed.Order{ID: "end", Subscription: "sub", Action: feed.ActionTerminate})
		settled(r)
		r.want("closed", closed(r), false)
		// A new password that was given before the centre knew.
		r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "volume", Password: []byte("new")})
		r.want("a login", r.login("s1").Reason, command.ReasonTerminated)
		r.feed(feed.KindSubscription, "sub", &feed.Subscription{ID: "sub", Account: "a", Login: "u", Offering: "volume", Terminated: true})
		settled(r)
		r.want("closed", closed(r), true)
	})
	t.Run("for a session that may report on", func(t *testing.T) {
		r := newRegion(t, 10*eur, perGigabyte())
		r.login("s1")
		r.acct(command.Start, "s1", t0, 0, 0)
		r.terminate("end", "sub", "u")
		for _, e := range r.s.Effects(10) {
			r.ok(&command.EffectsDone{Done: []command.EffectResult{{ID: e.ID, Outcome: command.EffectNoSession}}})
		}
		settled(r)
		r.want("closed", closed(r), false)
		r.acct(command.Stop, "s1", t0, 60, 100_000_000) // it comes late, and is charged
		r.want("charged", r.sum(journal.KindCharge), eur/2)
		r.tick(r.s.Policy.StaleAfter)
		settled(r)
		r.want("closed", closed(r), true)
		r.want("returned", r.sum(journal.KindReturned), 10*eur-eur/2)
	})
	t.Run("for what was borrowed", func(t *testing.T) {
		r := newRegion(t, eur, perGigabyte())
		r.grant(eur, 0, 5*eur)
		r.ok(&command.SetMode{Mode: command.Isolated})
		r.login("s1")
		r.acct(command.Start, "s1", t0, 0, 0)
		r.acct(command.Stop, "s1", t0, 60, 400_000_000) // 2.00, of which 1.00 is borrowed
		r.want("borrowed", r.sum(journal.KindBorrowed), eur)
		r.terminate("end", "sub", "u")
		settled(r)
		r.want("closed", closed(r), false)
		r.grant(4*eur, 0, 5*eur)
		settled(r)
		r.want("repaid", r.sum(journal.KindRepaid), eur)
		r.want("closed", closed(r), true)
		r.want("returned", r.sum(journal.KindReturned), 2*eur)
	})
	t.Run("the money, for another subscription of the account", func(t *testing.T) {
		r := newRegion(t, 10*eur, perGigabyte())
		r.feed(feed.KindSubscription, "two", &feed.Subscription{ID: "two", Account: "a", Login: "v", Offering: "volume"})
		r.terminate("end", "sub", "u")
		settled(r)
		r.want("closed", closed(r), true)
		r.want("left", r.available(), 10*eur)
		r.terminate("end2", "two", "v")
		settled(r)
		r.want("left", r.available(), 0)
		r.want("returned", r.sum(journal.KindReturned), 10*eur)
	})
}
