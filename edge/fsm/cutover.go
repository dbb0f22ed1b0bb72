package fsm

import (
	"cmp"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// A migrated subscription comes from another billing system, which has charged its fees up to a date and its usage up
// to the cut-over. Both times come with its feed row.

// hasCutOver marks, above the speed cap in a dump, that the time of the cut-over follows.
const hasCutOver = 1 << 57

// startMigrated starts a new subscription in the state that its old system left it in. activate reads PaidUntil.
func (s *State) startMigrated(sub *Subscription, row *feed.Subscription) {
	if s.Level >= command.LevelCutOver && row.CutOver != 0 {
		sub.PaidUntil, sub.Barred = row.PaidUntil, row.Barred
	}
}

// pauseMigrated begins the contract of a migrated subscription that is paused before it was ever served.
func (s *State) pauseMigrated(sub *Subscription, o *version, now int64) {
	paidUntil := cmp.Or(sub.PaidUntil, int64(sub.cutOver))
	if s.Level >= command.LevelStopped && sub.cutOver != 0 && paidUntil <= now {
		s.fees(o).TakeOverPaused(&sub.Contract, paidUntil, now)
	}
}

// restoreMigrated begins, in a new epoch, the contract of a paused subscription that only its old system has charged.
// No fee in the ledger states its billing day.
func (s *State) restoreMigrated(sub *Subscription, e *feed.Service, now int64) {
	neverCharged := sub.cutOver != 0 && sub.Contract.Activated == 0 && len(e.Charged) == 0 && e.Subscription.FirstDay == 0
	if s.Level < command.LevelStopped || !neverCharged || len(e.Pauses) == 0 || sub.Terminated {
		return
	}
	o := s.inForce(sub, now)
	if o == nil {
		return
	}
	sub.PaidUntil = e.Subscription.PaidUntil
	if sub.PaidUntil > now {
		s.activate(sub, s.fees(o), now)
		return
	}
	s.pauseMigrated(sub, o, now)
}

// beforeCutOver reports whether a session's first record reaches back before the cut-over.
func (s *State) beforeCutOver(sess *Session) bool {
	if sess.Offering != "" {
		return false
	}
	sub := s.subscriptionOf(sess)
	if sub == nil || sub.cutOver == 0 || sess.CutMeter.Event >= int64(sub.cutOver) {
		return false
	}
	// A session that has logged in here is this region's, even if its NAS dates it a little earlier.
	loggedIn := sess.ReserveKey != "" || len(s.pending.of(sub)) > 0
	return s.Level < command.LevelHolders || !loggedIn || sess.CutMeter.Event < int64(sub.cutOver)-clockTolerance
}

// takeBaseline records counters that reach back before the cut-over or the epoch without a price, because they cannot
// be divided. It reports whether it did. A Stop closes the record itself.
func (s *State) takeBaseline(sess *Session, c *command.Accounting) bool {
	if !s.beforeCutOver(sess) && !s.beforeEpoch(sess) {
		return false
	}
	if sess.Uncut = max(s.seconds(), 1); c.Status != command.Stop {
		s.cut(sess)
	}
	return true
}

// allowanceAnchor is from when the periods of a new allowance count. While the old system's period runs, that is the
// contract's anniversary, so that the allowance renews with the fee.
func (sub *Subscription) allowanceAnchor(a *tariff.Allowance, now int64) int64 {
	if sub.cutOver != 0 && now < sub.Contract.Rest && a.Every != nil && a.ValidFor == nil {
		return sub.Contract.Activated
	}
	return now
}
