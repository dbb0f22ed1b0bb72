package fsm

import (
	"meridian/edge/balance"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// payLinear is a short way for the commonest metered report: the price is linear, and the first
// bucket that has money has more than the usage costs and outlasts it. It does what usePart would, without
// wallet or tally. False: it is no such report, and nothing has changed.
func (s *State) payLinear(sess *Session, sub *Subscription, o *version, u rating.Use) bool {
	if o.linear == nil || sess.rated != nil || u.Quantity <= 0 || sess.Key.Start < 0 || len(s.own[sub.ID]) > 0 {
		return false
	}
	was := sess.Rating
	before, fitted := o.linear.Cost(was.Quantity)
	after, fits := o.linear.Cost(was.Quantity + u.Quantity)
	if !fitted || !fits || before != was.Charged { // the latter: another version has charged
		return false
	}
	until := u.To
	if o.metersIn(tariff.Seconds) {
		until = max(until, sess.Key.Start+was.Quantity+u.Quantity)
	}
	cost := after - before
	b, has := s.firstMoney(sess, sub, o)
	if has <= int64(cost) || b.Expires != 0 && b.Expires <= until {
		return false
	}
	sess.Rating = rating.State{Quantity: was.Quantity + u.Quantity, Charged: after}
	addSlice(&sess.Slices, rating.Slice{Rule: o.linear.Rule, Quantity: u.Quantity, Amount: cost})
	if cost > 0 {
		s.pay(sess, b, int64(cost))
		s.receipt.paid(sess, b, int64(cost))
	}
	return true
}

// firstMoney is the first of an account's buckets that has money for a session, and how much: what
// is available and what the session holds. Nil and 0 when none has.
func (s *State) firstMoney(sess *Session, sub *Subscription, o *version) (*balance.Bucket, int64) {
	for _, b := range s.bucketsOf(sub.Account) {
		if b.Unit != journal.Unit(o.Currency) || b.Made != nil && b.Made.Allowance != "" {
			continue
		}
		has := b.Available()
		for _, h := range sess.Hold {
			if h.Bucket == b.ID {
				has += h.Amount
			}
		}
		if has > 0 {
			return b, has
		}
	}
	return nil, 0
}
