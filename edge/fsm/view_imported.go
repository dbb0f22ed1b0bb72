package fsm

import (
	"slices"

	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/verify"
)

// ImportCheck says what would become of a Stop that is made of a CDR.
type ImportCheck uint8

// Results of CheckImport.
const (
	ImportOK          ImportCheck = iota
	ImportRepeated                // its session is known, with the same usage
	ImportConflict                // its session id is known, with another start or usage
	ImportTooOld                  // the region would not remember having charged it
	ImportWait                    // the region has no room for it now
	ImportFuture                  // it has not ended yet
	ImportUnknown                 // no subscription has its login
	ImportNoService               // the offering does not price such usage
	ImportDestination             // the offering has no price for the number
	ImportBadCounters             // it has more bytes than the line can carry
	ImportOtherSource             // see State.ChargedLive

	// These are of a Holder. A later one says more about a record than an earlier one.
	ImportVacant       // nobody had the alias or identifier then
	ImportNotInService // the subscription had not begun, or had ended
	ImportBilled       // the subscription was still in another billing system
	ImportClosed       // the region does not serve the subscription any more
)

// importBacklog is the use of the backlog, in thousandths, from which files wait so that live sessions keep the rest.
const importBacklog = 750

// CheckImport changes nothing. It lets an importer keep a record for correction, which as a command would go to
// quarantine for good. maxAge is in seconds.
func (s *State) CheckImport(c *command.Accounting, maxAge int64) ImportCheck {
	if !s.serving() || s.Fenced || s.Gathering {
		return ImportWait
	}
	var known *session.Meter
	if sess := s.bySessionID.first(c.NAS, c.SessionID); sess != nil {
		known = &sess.Meter
	} else if s.tombs.live > 0 {
		s.tombs.each(verify.TombstoneKey(c.NAS, c.SessionID), func(t *tombstone) { known = new(t.meter()) })
	}
	r, sub := session.Report{Event: c.Event, Seconds: c.Seconds}, s.logins.get(c.Login)
	switch {
	case known != nil && *known == session.Meter{In: c.In, Out: c.Out, Seconds: c.Seconds, Event: c.Event}:
		return ImportRepeated
	case s.expired(c.Event) || c.Event < s.seconds()-maxAge || s.ofEndedEpoch(c, r):
		return ImportTooOld
	case known != nil:
		return ImportConflict
	case c.Event > s.seconds()+clockAhead:
		return ImportFuture
	case sub == nil:
		return ImportUnknown
	case !s.roomForEvents() || s.full(s.OnlineAt(c.NAS)) != "" || s.backlogAt(importBacklog):
		return ImportWait
	}
	service := s.nas[c.NAS].gives(c.Called)
	now, then := s.inForce(sub, s.seconds()).of(service), s.pricing(&Session{}, sub, r.Start()).of(service)
	if then == nil || c.In+c.Out == 0 && c.Called != "" && !slices.ContainsFunc(then.meters, func(i int) bool { return then.plan.Unit(i) == tariff.Seconds }) {
		return ImportNoService
	}
	called := ""
	if now != nil { // as in openSession
		called = s.number(now, c.Called)
	}
	if !then.reaches(called) {
		return ImportDestination
	}
	if s.wildRecord(sub, service, c) {
		return ImportBadCounters
	}
	return ImportOK
}
