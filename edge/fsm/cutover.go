package fsm

import (
	"meridian/edge/command"
	"meridian/internal/feed"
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

// beforeCutOver reports whether a session's first record reaches back before the cut-over.
func (s *State) beforeCutOver(sess *Session) bool {
	if sess.Offering != "" {
		return false
	}
	sub := s.subscriptionOf(sess)
	return sub != nil && sub.cutOver != 0 && sess.CutMeter.Event < int64(sub.cutOver)
}

// takeBaseline records counters that reach back before the cut-over without a price, because they cannot be divided.
// It reports whether it did. A Stop closes the record itself.
func (s *State) takeBaseline(sess *Session, c *command.Accounting) bool {
	if !s.beforeCutOver(sess) {
		return false
	}
	if sess.Uncut = max(s.seconds(), 1); c.Status != command.Stop {
		s.cut(sess)
	}
	return true
}
