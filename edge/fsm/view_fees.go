package fsm

import (
	"cmp"
	"strings"

	"meridian/internal/pure/feed"
)

// Fees says how the fees of subscriptions stand. It is not ok until the region has its time and
// all that its epoch begins with.
func (s *State) Fees(ids []string) (v feed.FeeStatuses, ok bool) {
	if s.Now == 0 || s.Gathering {
		return v, false
	}
	v = feed.FeeStatuses{At: s.Now, Subscriptions: make([]*feed.FeeStatus, len(ids))}
	for i, id := range ids {
		sub := s.subscriptions.get(id)
		if sub == nil || sub.seldom().move != nil {
			continue
		}
		fee := &feed.FeeStatus{PaidUntil: sub.PaidUntil, Next: sub.wake, Terminated: sub.Terminated}
		if sub.feesStopped() && len(sub.pauses()) == 0 {
			fee.UnpaidSince = cmp.Or(sub.Contract.Paused, s.seconds())
		}
		if sub.overLimit() && (fee.UnpaidSince == 0 || s.debtPlan(sub) == nil) {
			fee.InDebt, fee.OverLimit = s.inDebt(sub), !s.inDebt(sub)
		}
		if cash := s.cashOf(sub.Account); cash != nil && s.lacksUsageMoney(sub) {
			fee.NoMoney, fee.MoneyUsedUp = cash.Postpaid, !cash.Postpaid
		}
		v.Subscriptions[i] = fee
	}
	return v, true
}

// lacksUsageMoney reports whether a subscription is offline because nothing is left to pay for its usage.
func (s *State) lacksUsageMoney(sub *Subscription) bool {
	if s.inService(sub) {
		return false
	}
	o := s.inForce(sub, s.seconds())
	if o == nil {
		return false
	}
	main := o.of("")
	return main != nil && !s.affordsLogin(sub, main)
}

// ipv6 lists a session's IPv6 address and prefixes for its usage records; see journal.Entry.IPv6.
// Sessions have them only from command.LevelIdentity on.
func (sess *Session) ipv6() string {
	if sess.details == nil {
		return ""
	}
	return strings.TrimSpace(sess.details.FramedIPv6 + " " + strings.Join(sess.details.Prefixes(), " "))
}
