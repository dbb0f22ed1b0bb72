package fsm

import (
	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// applyReserve grants a session slot and, for a metered subscription, a hold.
func (s *State) applyReserve(c *command.Reserve) command.Result {
	refuse := func(r command.Reason) command.Result {
		return command.Result{Code: command.Refused, Reason: r}
	}
	sub, o, reason := s.admitKey(c)
	if reason != command.ReasonNone {
		return refuse(reason)
	}
	inSeconds := o.metersIn(tariff.Seconds)
	called := s.number(o, c.Called)
	if !o.reaches(called) {
		return refuse(command.ReasonDestination)
	}
	if s.bars(sub, o, called) {
		return refuse(command.ReasonBarredZone)
	}
	if r := s.reservations[c.Key]; r != nil && r.Subscription == sub.ID && r.Called == called && r.Service == o.aside() {
		return command.Result{LimitUnits: r.told(), Seconds: inSeconds}
	}
	if sess := s.sameSession(sub, o, c); sess != nil {
		return command.Result{LimitUnits: s.limitAgain(sess, sub, o), Seconds: inSeconds}
	}
	if r := s.reservations[c.Key]; r != nil { // the login was another subscription's, or the call goes elsewhere
		s.dropReservation(r)
	}
	if s.Level >= command.LevelRedial {
		s.makeRoom(sub, o, c)
	} else if !o.zoned || s.taken(sub, o) >= o.own.SessionLimit { // a line may have calls beside each other
		s.takeOver(sub, o, c)
	}
	if s.taken(sub, o) >= o.own.SessionLimit {
		return refuse(command.ReasonSessionLimit)
	}
	r := &Reservation{
		Key: c.Key, NAS: c.NAS, SessionID: c.SessionID, CallingStation: c.CallingStation, NASPort: c.NASPort, Called: called,
		Subscription: sub.ID, Service: o.aside(), Until: s.seconds() + s.Policy.ReservationTTL,
	}
	if s.Level >= command.LevelRedial {
		r.details = &loginDetails{Attributes: c.Details.Attributes, made: s.seconds(), outer: c.Details.Outer}
	}
	if o.Metered() && !isGardenKey(c.Key) {
		if c.Details.Present {
			s.freeMoney(sub, o, c, called)
		}
		if !s.affordsOthers(sub, o, called) {
			return refuse(command.ReasonNoBalance)
		}
		at := charging.Session{Context: o.context(called, s.seconds())}
		s.foresee(&at, sub, o, nil, false)
		if r.Limit = s.hold(sub, o, &at, s.owes(sub, o, nil), &r.Hold); r.Limit == 0 {
			s.releaseHold(&r.Hold, sub.Account)
			if s.till.result.Ended {
				return refuse(command.ReasonMaximum)
			}
			s.want(sub, called, o, &at)
			return refuse(command.ReasonNoBalance)
		}
		s.wantNext(sub, called, o, &at, r.Hold, r.Limit)
		s.grantLogin(sub, o, c, &at, r)
	}
	if !isGardenKey(c.Key) {
		for _, unused := range s.gardenLogins(sub) { // or this login's session might adopt one, and be free
			s.dropReservation(unused)
		}
	}
	sub.reserveFor(r)
	s.beforeReservation(r)
	s.reservations[r.Key] = r
	s.pending.add(r)
	s.wakeReservation(r, r.Until)
	return command.Result{LimitUnits: r.told(), Seconds: inSeconds}
}

// admit finds the subscription of a login and the offering in force, as the service that
// is asked for has it, and says why it may not go online.
func (s *State) admit(login, service, nas string) (*Subscription, *version, command.Reason) {
	sub, o, reason := s.standingAt(s.logins.get(login), nas)
	if reason != command.ReasonNone {
		return sub, o, reason
	}
	if o = o.of(service); o == nil || s.noAccess(o, service) {
		return sub, nil, command.ReasonService
	}
	return sub, o, s.open(sub, o)
}

// open says whether the profile in force bars the service.
func (s *State) open(sub *Subscription, o *version) command.Reason {
	if o.switched {
		if _, p := s.profile(sub, o); p.BarService {
			return command.ReasonNoBalance
		}
	}
	return command.ReasonNone
}

// standing says why a subscription is not served at all.
func (s *State) standing(sub *Subscription) (*Subscription, *version, command.Reason) {
	return s.standingAt(sub, "")
}

// standingAt is standing for a login at a NAS. An account that moves with that NAS is served until its release.
func (s *State) standingAt(sub *Subscription, nas string) (*Subscription, *version, command.Reason) {
	switch {
	case s.Fenced || s.Gathering:
		return nil, nil, command.ReasonFenced
	case sub == nil:
		return nil, nil, command.ReasonUnknown
	case sub.Terminated:
		return sub, nil, command.ReasonTerminated
	case sub.seldom().move != nil && !s.goesWith(sub.seldom().move, nas):
		return sub, nil, command.ReasonMoving
	case sub.Barred && !s.lifted(sub):
		return sub, nil, command.ReasonBarred
	case len(sub.pauses()) > 0 && !s.lifted(sub):
		return sub, nil, sub.pauseReason()
	case s.BacklogUse() >= backlogFull:
		return sub, nil, command.ReasonBacklog
	}
	o := s.inForce(sub, s.seconds())
	switch {
	case o == nil:
		return sub, nil, command.ReasonNoOffering
	case s.lifted(sub): // its fees cannot be paid while it is stopped
	case sub.overLimit() && !s.inDebt(sub):
		return sub, o, command.ReasonOverLimit
	case sub.unpaid(o):
		return sub, o, command.ReasonUnpaid
	}
	return sub, o, command.ReasonNone
}

// sameSession finds the open session that this very request had reserved: a
// request that arrives again after its Start gets the first answer.
func (s *State) sameSession(sub *Subscription, o *version, c *command.Reserve) *Session {
	if s.Level >= command.LevelRedial {
		return s.reauthenticated(sub, o, c)
	}
	for _, sess := range sub.open() {
		if sess.ReserveKey == c.Key && c.SessionID != "" && sess.Key.ID == c.SessionID {
			return sess
		}
	}
	return nil
}

// takeOver closes a session of the same line and service: the subscriber's equipment logs in
// again there, so its Stop was lost. Usage that is reported later still counts.
func (s *State) takeOver(sub *Subscription, o *version, c *command.Reserve) {
	if c.CallingStation == "" && c.NASPort == "" {
		return
	}
	for i := len(sub.open()) - 1; i >= 0; i-- {
		sess := sub.open()[i]
		if o.same(sess.Service) && sess.Key.NAS == c.NAS && sess.CallingStation == c.CallingStation && sess.NASPort == c.NASPort {
			s.close(sess, causeLostService, false)
		}
	}
}

// openCount counts open sessions of a service, leaving out those that their NAS forgot when it
// restarted.
func (s *State) openCount(sub *Subscription, o *version) int {
	n := 0
	for _, sess := range sub.open() {
		if o.same(sess.Service) && !s.forgotten(sess) && s.takesSlot(sess) {
			n++
		}
	}
	return n
}

// adopt gives a session the reservation that its login made.
func (s *State) adopt(sess *Session) {
	var r *Reservation
	for _, key := range []string{
		ReserveKey(sess.Key.NAS, sess.Key.ID, "", "", sess.Login),
		ReserveKey(sess.Key.NAS, "", sess.CallingStation, sess.NASPort, sess.Login),
	} {
		if r = s.reservations[key]; r != nil && r.Subscription == sess.Subscription {
			break
		}
		r = nil
	}
	s.takeReservation(sess, r)
}

// takeReservation moves a reservation's slot and hold to a session; r may be nil.
func (s *State) takeReservation(sess *Session, r *Reservation) {
	if r == nil {
		return
	}
	if r.details != nil {
		d := sess.extra()
		d.login, d.granted = line{r.CallingStation, r.NASPort}, r.details.granted
		fill(&d.Circuit, r.details.Circuit) // some NAS send it only with the login
	}
	s.pending.remove(r)
	s.beforeReservation(r)
	delete(s.reservations, r.Key)
	sub := s.subscriptions.get(r.Subscription)
	sub.unreserve(r)
	o := s.inForce(sub, s.seconds())
	if x := o.of(sess.Service); x == nil || x.aside() != r.Service { // the report names no number, or the registry has changed
		sess.Service = r.Service
	}
	sess.ReserveKey, sess.Hold, sess.Limit = r.Key, r.Hold, r.Limit
	if sess.Called == "" {
		sess.Called = r.Called
	}
	if o != nil {
		sess.HoldUntil = s.holdEnd(sess, o)
	}
}

// ReserveKey builds the key of a reservation: NAS and Acct-Session-Id, or without
// one the line (Calling-Station-Id, NAS-Port-Id), and the login.
func ReserveKey(nas, sessionID, callingStation, nasPort, login string) string {
	if sessionID != "" {
		return nas + "\x00s\x00" + sessionID + "\x00" + login
	}
	return nas + "\x00l\x00" + callingStation + "\x00" + nasPort + "\x00" + login
}

// renewHold keeps a metered session's hold alive and ahead of its usage. A
// session that has nothing left and can get nothing is cut off by a Disconnect.
func (s *State) renewHold(sess *Session, left unpaid) {
	sub := s.subscriptionOf(sess)
	if sub == nil {
		return
	}
	o := s.inForce(sub, s.seconds()).of(sess.Service)
	if o == nil || !o.Metered() || sess.walled() || s.unheld(sess, o) {
		return
	}
	s.beforeSession(sess)
	lapsed := sess.HoldUntil == 0
	sess.HoldUntil = s.holdEnd(sess, o)
	used := sess.usedOf(o)
	granting, raises := s.grantSize(sess, o)
	if sess.details != nil && (granting == 0 || raises && sess.Limit == 0) { // the price or the unit has changed
		sess.details.granted = 0
	}
	if left.other || !o.reaches(sess.Called) {
		s.disconnect(sess)
		return
	}
	s.affordsOthers(sub, o, sess.Called) // it goes on until a report is not paid
	if sess.Disconnect || !lapsed && !left.first && sess.Limit-used >= (o.quota+1)/2 {
		return
	}
	c, err := s.ahead(sess, sub, o)
	if err != nil {
		return
	}
	more := s.hold(sub, o, c, s.owes(sub, o, sess), &sess.Hold)
	if more == 0 {
		s.want(sub, sess.Called, o, c)
		s.disconnect(sess)
		return
	}
	s.wantNext(sub, sess.Called, o, c, sess.Hold, more)
	if limit := used + more; limit > sess.Limit {
		sess.Limit = limit
		if granting > 0 {
			return
		}
		s.queueFor(sess, &Effect{Kind: EffectLimit, Limit: limit, Seconds: o.metersIn(tariff.Seconds)})
	}
}

func (s *State) disconnect(sess *Session) {
	if !sess.Disconnect {
		s.beforeSession(sess)
		sess.Disconnect = s.queueFor(sess, &Effect{Kind: EffectDisconnect})
	}
}

func (s *State) dropReservation(r *Reservation) {
	s.pending.remove(r)
	s.beforeReservation(r)
	delete(s.reservations, r.Key)
	if sub := s.subscriptions.get(r.Subscription); sub != nil {
		sub.unreserve(r)
		s.releaseHold(&r.Hold, sub.Account)
	}
}

// releaseHold gives back what is held; then what the region owes (borrowed, asked
// back by the centre) is served first.
func (s *State) releaseHold(hold *[]verify.Part, account string) {
	for _, p := range *hold {
		b := s.bucket(p.Bucket)
		s.beforeBucket(b)
		b.Release(p.Amount)
		if feed.IsBudget(b.ID) {
			s.settle(b)
		}
	}
	*hold = nil
	s.freed(account)
}

// freed lets an account's money that has become free serve what is owed first, then
// what lapsed.
func (s *State) freed(account string) {
	for _, b := range s.bucketsOf(account) {
		s.settle(b)
	}
	for _, sub := range s.subscriptionsOf(account) { // what is free now may pay a period that lapsed
		for _, b := range s.own[sub.ID] {
			if b.Debt() > 0 {
				s.settle(b)
			}
		}
		if sub.Lapsed {
			s.renewSoon(sub)
		}
	}
}

// settle repays what was borrowed and returns what the centre asks back.
func (s *State) settle(b *balance.Bucket) {
	s.beforeBucket(b)
	if n := b.RepayBut(s.deferred(b)); n > 0 {
		s.emit(journal.Entry{Kind: journal.KindRepaid, Account: b.Account, Bucket: b.ID, Unit: b.Unit, Amount: n, Detail: lentBy(b)})
		if b.Made == nil && b.Debt() == 0 {
			s.wakeClosing(b.Account)
		}
	}
	if n := s.returnAsked(b); n > 0 {
		s.emit(journal.Entry{Kind: journal.KindReturned, Account: b.Account, Bucket: b.ID, Unit: b.Unit, Amount: n})
		s.withinLimit(b)
	}
}
