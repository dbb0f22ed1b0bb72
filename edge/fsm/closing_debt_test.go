package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// leaverInDebt has a terminated subscription whose account has not repaid 1.00 of offline credit.
func leaverInDebt(t *testing.T, level uint64) *region {
	r := newRegion(t, eur, perGigabyte())
	r.s.Level = level
	r.grant(eur, 0, 5*eur)
	r.ok(&command.SetMode{Mode: command.Isolated})
	r.login("s1")
	r.acct(command.Start, "s1", t0, 0, 0)
	r.acct(command.Stop, "s1", t0, 60, 400_000_000) // 2.00
	r.ok(&command.SetMode{Mode: command.Connected})
	r.terminate("end", "sub", "u")
	r.acknowledgeAndWait()
	return r
}

func (r *region) acknowledgeAndWait() {
	for range 4 {
		r.apply(&command.Acked{Epoch: r.s.Epoch, Seq: r.s.Seq, Hash: r.s.Head})
		r.tick(closingPoll)
	}
}

func TestALeaverInDebtRests(t *testing.T) {
	t.Run("until the customer pays", func(t *testing.T) {
		r := leaverInDebt(t, command.LevelDebtRests)
		r.want("the next look at it", r.s.NextRenewal(), 0)
		r.reloaded()
		r.grant(eur+eur/2, 0, 5*eur)
		r.acknowledgeAndWait()
		r.want("closed after a part payment", r.s.subscriptions.get("sub") == nil, false)
		r.want("the next look after a part payment", r.s.NextRenewal(), 0)
		r.grant(4*eur, 0, 5*eur)
		r.acknowledgeAndWait()
		r.want("repaid", r.sum(journal.KindRepaid), eur)
		r.want("closed", r.s.subscriptions.get("sub") == nil, true)
		r.want("returned", r.sum(journal.KindReturned), 2*eur)
	})
	t.Run("until the account has another service", func(t *testing.T) {
		r := leaverInDebt(t, command.LevelDebtRests)
		r.feed(feed.KindSubscription, "two", &feed.Subscription{ID: "two", Account: "a", Login: "v", Offering: "volume"})
		r.acknowledgeAndWait()
		r.want("closed", r.s.subscriptions.get("sub") == nil, true)
		r.grant(4*eur, 0, 5*eur)
		r.want("repaid", r.sum(journal.KindRepaid), eur)
	})
	t.Run("from its level on", func(t *testing.T) {
		r := leaverInDebt(t, command.LevelDebtRests-1)
		r.want("the next look below the level", r.s.NextRenewal(), r.s.seconds()+closingPoll)
		r.ok(&command.SetLevel{Level: command.LevelDebtRests})
		r.tick(closingPoll)
		r.want("the next look", r.s.NextRenewal(), 0)
	})
}
