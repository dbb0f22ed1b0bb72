package fsm

import (
	"cmp"
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/tariff"
)

// Seconds after which a reservation that no session has adopted yields to another login of the subscription.
const (
	unusedAnonymous = 5  // if neither login names its device
	unusedOther     = 30 // if the logins are of different devices
)

// How sure it is that a session or reservation has been left behind; the surest is replaced first.
const (
	leftOnLine    = iota // the same port is in use again
	leftSilent           // it has missed two interim updates
	leftByDevice         // the same device logs in again
	leftShadowed         // its device has logged in since it last reported
	leftAnonymous        // neither names a device, and a Disconnect can end the old one
	leftUnused           // another device's reservation, unused for long
	inUse
)

// leftover is a session or a reservation that a login may replace.
type leftover struct {
	sess     *Session
	reserved *Reservation
	why      int
	seen     int64
}

// silent reports whether a session has missed two interim updates.
func (s *State) silent(sess *Session, o *version) bool {
	interim := s.interim(o, sess.nas())
	return interim > 0 && s.seconds()-sess.Seen > silence(interim)
}

func (s *State) takesCoA(nas string) bool { return s.nas[nas] != nil && s.nas[nas].CoA != "" }

// leftBehind compares a login with the place of an earlier session or reservation. The Calling-Station-Id of a call is a
// telephone line, which may have several calls, so a call is a redial only on the same port or where one call is the limit.
func (s *State) leftBehind(o *version, login, old place) int {
	switch {
	case o.zoned:
		if login.sameLine(old) || o.own.SessionLimit == 1 && login.agrees(old) && sameStation(login.station, old.station) {
			return leftByDevice
		}
		return inUse
	case login.sameLine(old):
		return leftOnLine
	case sameStation(login.station, old.station), login.port != "" && login.port == old.port && login.beside(old):
		return leftByDevice
	case login.beside(old) && s.takesCoA(old.nas):
		return leftAnonymous
	}
	return inUse
}

// leftovers lists what a login may replace, the surest first.
func (s *State) leftovers(sub *Subscription, o *version, login place) (list []leftover) {
	for _, sess := range sub.open() {
		if !o.same(sess.Service) || s.forgotten(sess) || sess.credit != nil {
			continue
		}
		why := min(s.leftBehind(o, login, sess.place()), s.leftBehind(o, login, sess.loginPlace()))
		if why == leftAnonymous && (otherStation(login.station, sess.CallingStation) || otherStation(login.station, sess.loginPlace().station)) {
			why = inUse
		}
		if s.silent(sess, o) {
			why = min(why, leftSilent)
		} else if !o.zoned && shadowed(sub, sess) {
			why = min(why, leftShadowed)
		}
		if why != inUse {
			list = append(list, leftover{sess: sess, why: why, seen: sess.Seen})
		}
	}
	for _, r := range s.pending.of(sub) {
		why, age := s.leftBehind(o, login, r.place()), s.seconds()-s.madeAt(r)
		if !o.zoned && (age >= unusedOther || age >= unusedAnonymous && login.beside(r.place())) { // a call rings before it starts
			why = min(why, leftUnused)
		}
		if why != inUse && r.Service == o.aside() {
			list = append(list, leftover{reserved: r, why: why, seen: s.madeAt(r)})
		}
	}
	slices.SortStableFunc(list, func(a, b leftover) int { return cmp.Or(cmp.Compare(a.why, b.why), cmp.Compare(a.seen, b.seen)) })
	return list
}

// shadowed reports whether a session's device has begun another session since this one last reported. The links of a
// multilink bundle begin together, and are not meant.
func shadowed(sub *Subscription, sess *Session) bool {
	return slices.ContainsFunc(sub.open(), func(other *Session) bool {
		return other.Service == sess.Service && sameStation(other.CallingStation, sess.CallingStation) &&
			other.Key.Start >= sess.Meter.Event && other.Key.Start > sess.Key.Start+unusedAnonymous
	})
}

// makeRoom replaces what a login has left behind: always on its own port, and otherwise as far as the session limit
// asks. Nothing more is replaced if that would not free a slot. Of sessions that may be alive it replaces one at most,
// so that devices which a Disconnect does not reach cannot add up.
func (s *State) makeRoom(sub *Subscription, o *version, c *command.Reserve) {
	if len(sub.open()) == 0 && sub.reserved == 0 {
		return
	}
	login := loginPlace(c)
	for _, x := range s.roomFor(sub, o, login) {
		if x.reserved != nil {
			s.dropReservation(x.reserved)
			continue
		}
		// Without another session id or port, the login may be a re-authentication of the running session.
		old := x.sess.loginPlace()
		other := c.SessionID != "" && !x.sess.hasID(c.SessionID) || c.SessionID == "" && (!login.agrees(old) || x.why == leftShadowed)
		s.replace(x.sess, other && (!s.mayGoOn(x.sess, c.CallingStation, c.Details.PPP) || login.beside(old) && !x.sess.hasAddress()))
	}
}

// roomFor chooses what makeRoom replaces.
func (s *State) roomFor(sub *Subscription, o *version, login place) []leftover {
	need, doubtful := s.taken(sub, o)-o.own.SessionLimit+1, false
	var chosen []leftover
	for _, x := range s.leftovers(sub, o, login) {
		alive := x.sess != nil && x.why != leftSilent
		if need <= 0 && x.why != leftOnLine || alive && doubtful {
			continue
		}
		chosen, doubtful, need = append(chosen, x), doubtful || alive, need-1
	}
	if need > 0 {
		return nil
	}
	return chosen
}

func loginPlace(c *command.Reserve) place {
	return place{nas: c.NAS, device: &c.Details.Attributes, line: line{c.CallingStation, c.NASPort}}
}

// replace closes a session in favour of a newer one. Usage that it reports later is still charged.
func (s *State) replace(sess *Session, disconnect bool) {
	if disconnect && s.takesCoA(sess.nas()) {
		s.disconnect(sess)
	}
	s.close(sess, causeLostService, false)
}

// freeMoney releases what a login's own leftovers hold, if the rest does not pay for a quota. A session that is alive
// after all holds again at its next report.
func (s *State) freeMoney(sub *Subscription, o *version, c *command.Reserve, called string) {
	if o.zoned || len(sub.open()) == 0 && sub.reserved == 0 {
		return
	}
	list := s.leftovers(sub, o, loginPlace(c))
	for _, sess := range sub.open() {
		if s.forgotten(sess) {
			list = slices.Insert(list, 0, leftover{sess: sess})
		}
	}
	for _, x := range list {
		at := charging.Session{Context: o.context(called, s.seconds())}
		s.foresee(&at, sub, o, nil, false)
		if s.affordable(sub, o, &at, nil, o.quota) >= o.quota {
			return
		}
		if x.reserved != nil {
			s.dropReservation(x.reserved)
		} else if len(x.sess.Hold) > 0 {
			s.beforeSession(x.sess)
			s.releaseHold(&x.sess.Hold, x.sess.Account)
			x.sess.HoldUntil = 0
		}
	}
}

// reauthenticated finds the open session whose id a login has, or to which it adds a stack.
func (s *State) reauthenticated(sub *Subscription, o *version, c *command.Reserve) *Session {
	for _, sess := range sub.open() {
		if (sess.hasID(c.SessionID) || s.secondLogin(sess, o, c)) && o.same(sess.Service) && !s.forgotten(sess) && loginPlace(c).beside(sess.loginPlace()) &&
			(sess.Limit > 0 && !sess.walled() || sess.ReserveKey == c.Key || !o.Metered()) {
			return sess
		}
	}
	return nil
}

// crowded reports whether the subscription's other sessions that are reporting fill the session limit.
func (s *State) crowded(sess *Session) bool {
	sub := s.subscriptionOf(sess)
	if sub == nil {
		return false
	}
	o := s.inForce(sub, s.seconds()).of(sess.Service)
	if o == nil {
		return false
	}
	n := 0
	for _, other := range sub.open() {
		if other != sess && o.same(other.Service) && !s.forgotten(other) && !s.silent(other, o) && !other.surplus() && s.takesSlot(other) {
			n++
		}
	}
	return n >= o.own.SessionLimit
}

func (sess *Session) surplus() bool { return sess.details != nil && sess.details.surplus }

// admitSession applies the session limit to a session that has just opened. Its login may have been answered without a
// reservation, so it replaces an earlier session of its own device here. Otherwise it is marked as surplus.
func (s *State) admitSession(sess *Session) {
	if s.forgotten(sess) || !s.crowded(sess) {
		return
	}
	sub := s.subscriptionOf(sess)
	if o := s.inForce(sub, s.seconds()).of(sess.Service); !o.zoned {
		for _, other := range sub.open() {
			own := sameStation(other.CallingStation, sess.CallingStation) || other.place().sameLine(sess.place())
			if other != sess && own && o.same(other.Service) && other.Key.Start <= sess.Key.Start && !other.surplus() && other.credit == nil {
				s.replace(other, !other.hasID(sess.Key.ID) && !s.mayGoOn(other, sess.CallingStation, sess.details != nil && sess.details.ppp))
				break
			}
		}
	}
	if s.crowded(sess) {
		sess.extra().surplus = true
	}
}

// enforceSurplus disconnects a surplus session at each of its reports until it ends or there is room for it.
func (s *State) enforceSurplus(sess *Session) {
	if !sess.surplus() {
		return
	}
	if s.crowded(sess) {
		s.disconnect(sess)
		return
	}
	sess.details.surplus, sess.details.unreachable = false, false
}

// comeBack handles a session that the region closed and that reports on. It opens again if there is room. If not, it
// stays closed and is disconnected; only when that fails and the subscriber still sends traffic does it count as online.
func (s *State) comeBack(sess *Session, c *command.Accounting, d session.Delta) {
	if sess.details != nil && sess.details.rebooted != 0 {
		return
	}
	s.closeSameID(sess, func(other *Session) bool { return c.Details.Present && other.Uncut == 0 && other.Cuts == 0 })
	switch {
	case !s.crowded(sess):
		s.reopen(sess)
	case sess.surplus() && sess.details.unreachable && d.In > 0:
		s.reopen(sess)
	default:
		sess.extra().surplus = true
		s.disconnect(sess)
	}
}

// dropReauthentication drops the reservation of a login that had replaced a session which goes on. That login was a
// re-authentication, and its money is needed for the session's usage.
func (s *State) dropReauthentication(sess *Session, c *command.Accounting) {
	sub := s.subscriptionOf(sess)
	if sub == nil || c.Status != command.Interim || s.forgotten(sess) {
		return
	}
	o := s.inForce(sub, s.seconds()).of(sess.Service)
	for _, r := range s.pending.of(sub) {
		if o != nil && !o.zoned && r.Service == o.aside() && r.SessionID == "" && r.place().agrees(sess.loginPlace()) {
			s.dropReservation(r)
			return
		}
	}
}

// yieldTo releases what the successors of a replaced session hold, if its late usage could not be paid otherwise. They
// hold what is left at their next report.
func (s *State) yieldTo(sess *Session, d session.Delta) {
	sub := s.subscriptionOf(sess)
	if sub == nil {
		return
	}
	o := s.inForce(sub, s.seconds()).of(sess.Service)
	if o == nil || !o.Metered() || o.zoned || sess.walled() {
		return
	}
	units := d.Seconds
	if o.metersIn(tariff.Bytes) {
		units = int64(min(d.In+d.Out, mostGrantedBytes))
	}
	if at, err := s.ahead(sess, sub, o); err != nil || s.affordable(sub, o, at, nil, units) >= units {
		return
	}
	for _, x := range s.leftovers(sub, o, sess.loginPlace()) {
		if r := x.reserved; r != nil && r.details != nil {
			s.beforeReservation(r)
			r.details.granted, r.Limit = r.told(), 0
			s.releaseHold(&r.Hold, sub.Account)
		} else if next := x.sess; next != nil && len(next.Hold) > 0 {
			s.beforeSession(next)
			next.extra().granted, next.Limit, next.HoldUntil = next.told(), 0, 0
			s.releaseHold(&next.Hold, next.Account)
		}
	}
}

// settleEffect notes the outcome of an effect beyond what levels before command.LevelRedial do, so that the session's
// next report tries again.
func (s *State) settleEffect(sess *Session, e *Effect, outcome command.EffectOutcome) {
	failed := outcome == command.EffectFailed
	switch {
	case e.Kind == EffectDisconnect:
		s.beforeSession(sess)
		if !sess.Open || sess.surplus() {
			sess.Disconnect = false
		}
		if outcome == command.EffectDone {
			s.disconnectAcked(sess)
		}
		if failed && sess.surplus() {
			sess.details.unreachable = true
		}
		if failed && s.Level >= command.LevelRouters {
			sess.remark().unreachable = true
		}
	case e.Kind == EffectProfile:
		s.settleSpeeds(sess, e, outcome)
	case e.Kind == EffectLimit && failed && sess.details != nil && sess.details.granted == e.Limit:
		s.beforeSession(sess)
		sess.details.granted = 0
	}
}
