package fsm

import (
	"strings"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
)

// clockTolerance is how far a NAS's clock may be from region time before its dates are corrected, in seconds.
const clockTolerance = 300

const tooOld = "older than closed sessions are remembered"

// applyDetailed takes a Start, Interim-Update or Stop that has details. It looks for a session that began when the
// request says, then for a parent session, then for a session whose dates have shifted, and last opens a new one.
func (s *State) applyDetailed(nas *NAS, c *command.Accounting, r session.Report) command.Result {
	sess, dated := s.locate(c, r)
	if res, ofLeg := s.applyToLegs(c, r, sess); ofLeg {
		return res
	}
	if sess == nil && c.Details.Parent != "" {
		if res, isService := s.applyServiceSession(nas, c, r); isService {
			return res
		}
	}
	t := s.findTombstone(c, dated, sess)
	if t != nil && sess != nil && (dated.Seconds > int64(t.seconds) || sess.skew() != 0) {
		t = nil // the tombstone is of another subscriber's session, or of an earlier one with this id
	}
	if sess == nil && t == nil {
		sess, t, dated = s.relocate(c, r)
	}
	if sess == nil && t == nil {
		sess, dated = s.followCounters(c, r)
	}
	switch {
	case sess == nil && t == nil, sess != nil && t == nil && s.startsAgain(sess, c, dated):
		return s.begin(nas, c, r, "")
	case s.expired(dated.Event):
		s.quarantine(c, tooOld)
		return command.Result{Code: command.Quarantined}
	case t != nil:
		if m := t.meter(); dated.Seconds < 0 && repeats(m, dated) {
			dated.Seconds, dated.Event = m.Seconds, m.Event
		}
		return s.late(*t, c, dated)
	}
	s.beforeSession(sess)
	if d := sess.details; d != nil && d.via != "" { // the parent reports for itself from now on
		d.via, sess.Final = "", false
	}
	if sess.Final && dated.Seconds < 0 { // a repeated Stop is not a longer session
		dated.Seconds, dated.Event = sess.Meter.Seconds, sess.Meter.Event
	}
	s.claim(sess, c)
	if sess.unused() && c.Status != command.Start {
		if res, joined := s.joinLine(s.subscriptionOf(sess), sess, nil, c, r); joined {
			return res
		}
	}
	dated = s.withoutEarlierStops(sess, c, dated)
	s.followStopStart(sess, c, dated)
	return s.report(sess, nas, c, s.plausibleTime(sess, c, dated))
}

func (s *State) expired(event int64) bool { return event < s.seconds()-s.Policy.TombstoneLife }

func (sess *Session) skew() int64 {
	if sess.details == nil {
		return 0
	}
	return sess.details.skew
}

// locate finds the session of a request among those with its id, and returns the report in that session's dates.
// Sessions that began within the tolerance are ranked by their attributes, then by how near their start is.
func (s *State) locate(c *command.Accounting, r session.Report) (best *Session, dated session.Report) {
	most, nearest := -1, int64(0)
	dated = r
	for sess := s.bySessionID.first(c.NAS, c.SessionID); sess != nil; sess = sess.later {
		x, away, ok := s.dates(sess, c, r)
		if !ok || sess.credit != nil {
			continue
		}
		rank := s.affinity(sess, c, c.Status == command.Start)
		if rank < 0 {
			continue
		}
		if rank *= 2; !sess.Final || x.Seconds <= sess.Meter.Seconds && covers(sess.Meter, x) {
			rank++ // a session that has stopped rarely uses more
		}
		if rank > most || rank == most && away <= nearest {
			best, dated, most, nearest = sess, x, rank, away
		}
	}
	return best, dated
}

// dates converts a report to the session's dates, and tells how far from the session's start it says it began. The
// NAS's clock may have been set right since the skew was measured.
func (s *State) dates(sess *Session, c *command.Accounting, r session.Report) (dated session.Report, away int64, ok bool) {
	start := sess.Key.Start
	off := r.Start() - start
	if r.Seconds < 0 {
		off = r.Event - sess.Meter.Event - (s.arrived(c) - sess.Seen)
	}
	if skew := sess.skew(); c.Details.Dated && abs(off-skew) < abs(off) {
		r.Event -= skew
	}
	away = abs(r.Start() - start)
	if r.Seconds < 0 { // it does not say when it began: the newest session that began before it is nearest
		return r, away, start <= r.Event+session.StartTolerance
	}
	return r, away, away <= session.StartTolerance
}

// affinity ranks how well the attributes of a request fit a session with the same id; it is negative if they are of
// another session. Attributes may change during a session, so only a strict comparison takes any one difference for
// proof.
func (s *State) affinity(sess *Session, c *command.Accounting, strict bool) int {
	here, there := placeOf(c), sess.place()
	device, station, port := otherNAS(here.device, there.device), otherStation(here.station, there.station), differ(here.port, there.port)
	if device && station || strict && (device || station || port) {
		return -1
	}
	named := c.Login != "" && (c.Login == sess.Login || sess.details != nil && c.Login == sess.details.UserName)
	if (!named || c.Login != sess.Login) && !s.mayOwn(sess, c, named, device || station, strict) {
		return -1
	}
	return rankOf(named, c.Details.Subscription == sess.Subscription, !device, !station, !port, !differ(c.FramedIP, sess.FramedIP))
}

// mayOwn reports whether a request whose User-Name is not the session's login can be of that session all the same.
// named says that the NAS has used this name for the session before, elsewhere that its device or station differs.
func (s *State) mayOwn(sess *Session, c *command.Accounting, named, elsewhere, strict bool) bool {
	owner := s.subscriptions.get(c.Details.Subscription)
	if owner == nil && !named {
		owner = s.logins.get(c.Login)
	}
	switch {
	case owner != nil && owner.ID == sess.Subscription, !elsewhere && keepsOwner(sess, c):
		return true
	case owner != nil && sess.Subscription != "":
		// A captive portal may rename a running session. Its counters go on, so it stays one session.
		return !strict && !elsewhere && sess.Open && sameStation(c.CallingStation, sess.CallingStation)
	case named:
		return true
	}
	return !elsewhere && (!strict || !differ(c.Login, sess.Sent().UserName))
}

// covers reports whether a meter has counted at least the octets of a report.
func covers(m session.Meter, r session.Report) bool { return r.In <= m.In && r.Out <= m.Out }

// hasCounted reports whether a report has at least the octets of a meter, or may have if its counters wrapped.
func hasCounted(r session.Report, m session.Meter) bool {
	return r.In >= m.In && r.Out >= m.Out || !r.Giga && max(m.In, m.Out) >= 1<<31
}

// startsAgain reports whether a Start is of a new session that has the id of one that has just ended.
func (s *State) startsAgain(sess *Session, c *command.Accounting, r session.Report) bool {
	if c.Status != command.Start || sess.details != nil && sess.details.via != "" {
		return false
	}
	after := r.Event >= sess.Meter.Event
	if sess.Open { // only a date tells it from a copy of the session's own Start
		return after && sess.Meter.Seconds > 1 && (c.Details.Dated || c.Details.HasDelay)
	}
	if after && r.Event > sess.Key.Start+1 {
		return true
	}
	fresh := after && r.Event > sess.Key.Start || !c.Details.Dated && c.Details.Delay == 0
	return fresh && expects(s.reservationFor(s.subscriptionOf(sess), c), c)
}

// claim gives a subscriber to a session whose first requests named none, unless usage was recorded without one.
func (s *State) claim(sess *Session, c *command.Accounting) {
	if sess.Subscription != "" || !sess.Open || sess.Uncut != 0 || sess.Cuts != 0 {
		return
	}
	sub := s.ownerOf(c)
	if _, passed := s.formerHolder(c, sub); sub == nil || passed {
		return
	}
	s.unindexOpen(sess)
	sess.Login, sess.Subscription, sess.Account = sub.Login, sub.ID, sub.Account
	if o := s.inForce(sub, s.seconds()).of(sess.Service); o != nil {
		sess.Called = strings.Clone(s.number(o, c.Called))
	}
	s.share(sess)
	s.indexOpen(sess)
	s.takeReservation(sess, s.reservationFor(sub, c))
	s.admitSession(sess)
}

// begin opens the session of a request that belongs to none. via is the id of the service that reports in its place.
func (s *State) begin(nas *NAS, c *command.Accounting, r session.Report, via string) command.Result {
	sub := s.ownerOf(c)
	reserved := s.reservationFor(sub, c)
	skew := s.skewOf(c, sub, reserved)
	resolved, sent := *c, r
	resolved.Event, r.Event = c.Event-skew, r.Event-skew
	if s.ownerInDoubt(c, sub, reserved) {
		sub, resolved.Login = nil, ""
	} else if sub != nil {
		resolved.Login = sub.Login
	}
	if sub != nil && reserved == nil {
		resolved.Login = s.withHolder(&resolved).Login
		if resolved.Login != sub.Login {
			sub = s.logins.get(resolved.Login)
		}
	}
	if s.expired(r.Event) {
		s.quarantine(&resolved, tooOld)
		return command.Result{Code: command.Quarantined}
	}
	if via == "" {
		if res, joined := s.joinLine(sub, nil, reserved, c, sent); joined {
			return res
		}
	}
	if s.turnsAway(nas, &resolved, r) {
		return command.Result{Code: command.Quarantined}
	}
	sess := s.openSession(nas, &resolved, s.freeStart(c, r.Start()))
	if sess.ReserveKey == "" {
		s.takeReservation(sess, reserved)
	}
	s.keepSent(sess, c)
	if c.Details.Quirks.Reversed {
		sess.remark().reversed = true
	}
	d := sess.extra()
	d.skew, d.via = skew, strings.Clone(via)
	if via == "" {
		d.parent = strings.Clone(c.Details.Parent)
	}
	s.absorbServices(sess)
	s.followClass(sess, c)
	s.startClock(sess, c, r, reserved)
	s.startNetworks(sess, c)
	if c.Status != command.Stop {
		s.closeSameID(sess, func(other *Session) bool { return other.Key.Start < sess.Key.Start })
		s.admitSession(sess)
	}
	s.report(sess, nas, c, r)
	return command.Result{}
}

// ownerInDoubt reports whether a session whose Start was lost has one subscriber's name and another's Class, and no
// recent login says which is right. Nobody is charged for it.
func (s *State) ownerInDoubt(c *command.Accounting, sub *Subscription, reserved *Reservation) bool {
	if s.Level < command.LevelRouters || c.Status == command.Start || sub == nil || reserved != nil || !c.Details.HasClass {
		return false
	}
	class := s.subscriptions.get(c.Details.Subscription)
	return class != nil && class != sub && !class.Terminated
}

// freeStart is the first second from start on at which no session with the request's id is known to have begun.
// Two devices behind one address may give the same id in the same second, and a session's key must be unique.
func (s *State) freeStart(c *command.Accounting, start int64) int64 {
	for s.sessions[journal.SessionKey{NAS: c.NAS, ID: c.SessionID, Start: start}] != nil ||
		s.tombs.live > 0 && s.tombs.get(verify.TombstoneKey(c.NAS, c.SessionID), uint32(start)) != nil {
		start++
	}
	return start
}

// closeSameID closes those of the subscriber's other sessions with the same id and device that are chosen: a NAS
// gives no id to two sessions at once. No Disconnect is sent, since it would end the wrong one.
func (s *State) closeSameID(sess *Session, chosen func(*Session) bool) {
	for other := s.bySessionID.first(sess.Key.NAS, sess.Key.ID); other != nil; other = other.later {
		if other != sess && other.Open && other.Login == sess.Login && other.place().beside(sess.place()) && chosen(other) {
			s.close(other, causeLostService, false)
		}
	}
}
