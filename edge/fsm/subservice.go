package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/verify"
)

// applyServiceSession takes a request that may be of a service session: a second account of the traffic of a parent
// session, which a BNG sends under an id of its own. It is acknowledged and not charged. isService is false if the
// request is of a session of its own.
func (s *State) applyServiceSession(nas *NAS, c *command.Accounting, r session.Report) (res command.Result, isService bool) {
	certain := c.Details.IsService
	if !certain && s.standsAlone(c) {
		return res, false
	}
	parent := s.parentOf(c, r)
	asParent := *c
	asParent.SessionID = c.Details.Parent
	switch {
	case parent == nil && s.buriedParent(c, r):
	case parent == nil && certain: // one service stands in until the parent reports, which it may never do
		return s.begin(nas, &asParent, r, c.SessionID), true
	case parent == nil:
		return res, false
	case parent.details == nil || parent.details.via == "":
	case parent.details.via == c.SessionID:
		dated, _, _ := s.dates(parent, c, r)
		return s.report(parent, nas, &asParent, dated), true
	case c.Status == command.Stop && !covers(parent.Meter, r):
		s.quarantine(c, "a second service of a session that sends no accounting of its own")
		return command.Result{Code: command.Quarantined}, true
	}
	return res, true
}

// standsAlone reports whether a request follows a login of its own, or is of a session that is already charged.
func (s *State) standsAlone(c *command.Accounting) bool {
	for sess := s.bySessionID.first(c.NAS, c.SessionID); sess != nil; sess = sess.later {
		if sess.Open && sess.Login == s.loginOf(c) {
			return true
		}
	}
	r := s.reservationFor(s.logins.get(s.loginOf(c)), c)
	return expects(r, c) && !differ(r.NASPort, c.NASPort)
}

// parentOf finds the newest session that a request names as its parent and that was running beside it.
func (s *State) parentOf(c *command.Accounting, r session.Report) (parent *Session) {
	certain := c.Details.IsService
	for sess := s.bySessionID.first(c.NAS, c.Details.Parent); sess != nil; sess = sess.later {
		if s.affinity(sess, c, false) < 0 || !certain && !sess.place().agrees(placeOf(c)) {
			continue
		}
		x, _, _ := s.dates(sess, c, r)
		via := ""
		if sess.details != nil {
			via = sess.details.via
		}
		if !sess.Final || via == c.SessionID || within(x, sess.Meter.Event, certain && via == "") {
			parent = sess
		}
	}
	return parent
}

// within reports whether a session lay within a parent that ended at an instant. One that begins as the parent ends, or
// outlives it, is its successor unless it is certain to be a service.
func within(r session.Report, end int64, certain bool) bool {
	if certain {
		return r.Seconds < 0 || r.Start() <= end+session.StartTolerance
	}
	return (r.Start() < end || r.Seconds < 0) && r.Event <= end+session.StartTolerance
}

// buriedParent reports whether a request is of a service of a session of which only the tombstone is left.
func (s *State) buriedParent(c *command.Accounting, r session.Report) (found bool) {
	if s.tombs.live == 0 {
		return false
	}
	s.tombs.each(verify.TombstoneKey(c.NAS, c.Details.Parent), func(t *tombstone) {
		found = found || r.Seconds >= 0 && r.Start() >= int64(t.start)-session.StartTolerance && within(r, t.meter().Event, c.Details.IsService)
	})
	return found
}

// absorbServices removes the services of a new session whose Start came before the session's own, and gives the session
// the reservation that one of them adopted.
func (s *State) absorbServices(parent *Session) {
	sub := s.subscriptionOf(parent)
	if sub == nil || len(sub.open()) < 2 || parent.ReserveKey != "" {
		return
	}
	for _, sess := range slices.Clone(sub.open()) {
		d := sess.details
		if sess == parent || d == nil || d.parent != parent.Key.ID || sess.Uncut != 0 || sess.Cuts != 0 || !sess.place().agrees(parent.place()) {
			continue
		}
		s.beforeSession(sess)
		if parent.ReserveKey == "" {
			parent.ReserveKey, parent.Hold, parent.HoldUntil, parent.Limit = sess.ReserveKey, sess.Hold, sess.HoldUntil, sess.Limit
			parent.details.login, parent.details.granted, sess.Hold = d.login, d.granted, nil
		}
		s.close(sess, causeLostService, true)
		s.forget(sess)
	}
}
