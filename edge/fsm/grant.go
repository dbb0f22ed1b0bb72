package fsm

import (
	"cmp"

	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// A session holds money for one quota. If the NAS were told that quota as its limit, it would end a session that uses
// the quota up before the limit can be raised. In that case it is told a grant instead: a larger limit, which the
// subscriber's money covers at that moment but which is not held.

// The largest grants.
const (
	mostGrantedBytes   = 1 << 44
	mostGrantedSeconds = 30 * 86400
)

// A grant lasts for grantIntervals at full speed, and is raised when half of it is left, so one lost interim update or
// CoA does not end the session.
const grantIntervals = 4

// perInterval is the most that a session can use from one report until a CoA after the next one has arrived, or 0 if
// the offering does not bound that.
func (v *version) perInterval(interim int64) int64 {
	seconds := longestGap(interim) + secondsToDisconnect
	switch {
	case interim == 0:
		return 0
	case v.metersIn(tariff.Seconds):
		return seconds
	case v.up == 0 || v.down == 0:
		return 0
	}
	return min(v.up/8+v.down/8, mostGrantedBytes/seconds) * seconds
}

// grantSize is how many units a NAS is told ahead, and whether CoA can raise that. It is 0 if the quota is enough. A NAS
// that cannot be told more later is told all that the money buys. Calls are excepted from that: several may run at once,
// and their limit may be the only thing that ends them.
func (v *version) grantSize(interim int64, raisesVolume, raisesTime bool) (size int64, raises bool) {
	most, raises := int64(mostGrantedBytes), raisesVolume
	if v.metersIn(tariff.Seconds) {
		most, raises = mostGrantedSeconds, raisesTime
	}
	step := v.perInterval(interim)
	switch {
	case step == 0 || !raises && !v.zoned:
		return max(most, v.quota), raises
	case v.quota >= 2*step:
		return 0, raises
	}
	return min(grantIntervals*step, most), raises
}

// affordable is how many of so many units the subscriber's free money and a hold pay for. It changes nothing.
func (s *State) affordable(sub *Subscription, o *version, at *charging.Session, hold []verify.Part, units int64) int64 {
	now, trial := s.seconds(), at.Clone()
	w := s.fill(sub, o, hold, nil)
	s.paying(w, sub, o, &trial, now, hold)
	if err := charging.Debit(o.plan, &trial, w, rating.Use{Quantity: units, From: now, To: now}, charging.Part, &s.till.result); err != nil {
		return 0
	}
	return s.till.result.Paid
}

// grantLogin sets the grant of a new reservation.
func (s *State) grantLogin(sub *Subscription, o *version, c *command.Reserve, at *charging.Session, r *Reservation) {
	if !c.Details.Present || r.details == nil {
		return
	}
	if size, _ := o.grantSize(s.interim(o, c.NAS), c.Details.RaisesVolume, c.Details.RaisesTime); size > 0 {
		r.details.granted = max(s.affordable(sub, o, at, r.Hold, size), r.Limit)
	}
}

// told is the limit of the reservation's Access-Accept.
func (r *Reservation) told() int64 {
	if r.details == nil {
		return r.Limit
	}
	return cmp.Or(r.details.granted, r.Limit)
}

// told is the limit that the session's NAS has, 0 = none.
func (sess *Session) told() int64 {
	if sess.details == nil {
		return sess.Limit
	}
	return cmp.Or(sess.details.granted, sess.Limit)
}

// grantSize is that of the version for a session; 0 if its NAS is told the hold's limit.
func (s *State) grantSize(sess *Session, o *version) (size int64, raises bool) {
	if d := sess.details; d != nil && d.Known {
		return o.grantSize(s.interim(o, sess.nas()), d.raisesVolume, d.raisesTime)
	}
	return 0, false
}

// usedOf is how many of the units that a limit counts the session has used.
func (sess *Session) usedOf(o *version) int64 {
	if o.metersIn(tariff.Bytes) {
		return int64(sess.Meter.In + sess.Meter.Out)
	}
	return sess.Meter.Seconds
}

// regrant raises a session's grant to size units ahead, as far as the money goes, and reports whether it rose.
func (s *State) regrant(sess *Session, sub *Subscription, o *version, size int64) bool {
	if s.grantedAll(sess, sub, o) {
		return false
	}
	at, err := s.ahead(sess, sub, o)
	if err != nil {
		return false
	}
	limit := max(sess.usedOf(o)+s.affordable(sub, o, at, sess.Hold, size), sess.Limit)
	if limit <= sess.details.granted {
		return false
	}
	s.beforeSession(sess)
	sess.details.granted = limit
	return true
}

// grantedAll reports whether a session's grant already covers all that the money buys. That holds at most reports of a
// prepaid session, and for a linear price it needs no trial debit. False means only that a trial debit must decide.
func (s *State) grantedAll(sess *Session, sub *Subscription, o *version) bool {
	left := sess.details.granted - sess.usedOf(o)
	if o.linear == nil || sess.rated != nil || sess.Offering != o.ID || sess.Version != o.Version || len(s.own[sub.ID]) > 0 ||
		left < 0 || sess.Limit > sess.details.granted {
		return false
	}
	before, ok := o.linear.Cost(sess.Rating.Quantity)
	beyond, fits := o.linear.Cost(sess.Rating.Quantity + left + 1)
	if !ok || !fits || before != sess.Rating.Charged {
		return false
	}
	lacking := int64(beyond - before)
	for _, h := range sess.Hold {
		lacking -= h.Amount
	}
	for _, b := range s.bucketsOf(sub.Account) {
		if lacking <= 0 || b.Unit != journal.Unit(o.Currency) || b.Made != nil {
			return false
		}
		lacking -= max(b.Available(), 0)
		if s.Mode == command.Isolated {
			lacking -= max(b.Allowance-b.Debt(), 0)
		}
	}
	return lacking > 0
}

// renewGrant raises the NAS's limit by CoA when half of the grant is used.
func (s *State) renewGrant(sess *Session) {
	sub := s.subscriptionOf(sess)
	if sub == nil || sess.details == nil || sess.Disconnect || sess.walled() {
		return
	}
	o := s.inForce(sub, s.seconds()).of(sess.Service)
	if o == nil || !o.Metered() || s.unheld(sess, o) {
		return
	}
	size, raises := s.grantSize(sess, o)
	if size == 0 || !raises || sess.details.granted-sess.usedOf(o) >= size/2 || !s.regrant(sess, sub, o, size) {
		return
	}
	if !s.queueFor(sess, &Effect{Kind: EffectLimit, Limit: sess.details.granted, Seconds: o.metersIn(tariff.Seconds)}) {
		sess.details.granted = 0
	}
}

// limitAgain is the limit for a re-authentication, whose Access-Accept can raise it without CoA.
func (s *State) limitAgain(sess *Session, sub *Subscription, o *version) int64 {
	if size, raises := s.grantSize(sess, o); size > 0 && !raises && o.Metered() {
		s.regrant(sess, sub, o, size)
	}
	return sess.told()
}
