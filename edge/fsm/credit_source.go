package fsm

import (
	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/tariff"
)

// Credit control charges what it grants, so it is the source of the usage that it covers. What RADIUS or flows report
// of the same subscriber, NAS and time is not charged again.

// underCredit reports whether a subscription has had a credit-control session that fits, between two times.
func (s *State) underCredit(sub *Subscription, from, to int64, fits func(*Session) bool) bool {
	if len(s.heads) == 0 || s.Level < command.LevelHolders || sub == nil {
		return false
	}
	for _, list := range [...][]*Session{sub.open(), s.closed[sub.ID]} {
		for _, sess := range list {
			if sess.credit == nil || sess.credit.debit != nil || sess.credit.head.isVacant() {
				continue
			}
			if sess.Key.Start < to && (sess.Open || sess.Meter.Event > from) && fits(sess) {
				return true
			}
		}
	}
	return false
}

// leftToCredit reports whether credit control charges what a RADIUS session has used since some time, which o would
// price.
func (s *State) leftToCredit(sess *Session, o *version, from int64) bool {
	if len(s.heads) == 0 || o == nil || sess.credit != nil || sess.ofFlows() || sess.ofFile() {
		return false
	}
	return s.underCredit(s.subscriptionOf(sess), from, sess.Meter.Event+session.StartTolerance, func(other *Session) bool {
		return other.nas() == sess.nas() && o.same(other.Service)
	})
}

// flowsUnderCredit reports whether credit control charges the bytes of some flows, at their NAS or by their address.
func (s *State) flowsUnderCredit(sub *Subscription, nas string, u *command.FlowUsage) bool {
	return s.underCredit(sub, min(u.From, u.To), u.To+1, func(sess *Session) bool {
		o := s.pricing(sess, sub, u.To).of(sess.Service)
		return o != nil && o.counts(tariff.Bytes) && (sess.nas() == nas || u.Fixed && sess.FramedIP == addressOf(u))
	})
}
