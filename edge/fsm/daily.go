package fsm

import (
	"strconv"
	"time"

	"meridian/edge/command"
)

// Daily records: see docs/development/design/sessions.md.
const (
	// dailyFromCutAge is the least cut_age with which a region writes daily records. A shorter one asks for fresh data.
	dailyFromCutAge = 3600
	// longestDaily closes a daily record whose NAS never reports the next day.
	longestDaily = 26 * 3600
)

// isDaily reports whether the session's open record is a daily one.
func (sess *Session) isDaily() bool { return sess.dailyHour != 0 }

// flatVersion returns the version of a session that may have daily records, or nil. Its first record is never daily, so
// that the centre learns of the session.
func (s *State) flatVersion(sess *Session) *version {
	if s.Level < command.LevelAlwaysOn || s.Policy.CutAge < dailyFromCutAge || sess.Cuts == 0 {
		return nil
	}
	if len(sess.Slices) > 0 || sess.rated != nil || sess.credit != nil || sess.Subscription == "" || sess.ofFlows() {
		return nil
	}
	if o := s.offeringVersion(sess.Offering, sess.Version).of(sess.Service); o != nil && len(o.meters) == 0 {
		return o
	}
	return nil
}

// readdresses reports whether a request gives the session another address or prefix.
func (sess *Session) readdresses(c *command.Accounting) bool {
	differs := func(have, sent string) bool { return sent != "" && sent != have }
	if differs(sess.FramedIP, c.FramedIP) && c.FramedIP != c.Details.FramedIPv6 {
		return true
	}
	have, sent := sess.details, &c.Details
	if have == nil {
		return sent.Present
	}
	return differs(have.FramedIPv6, sent.FramedIPv6) || differs(have.FramedPrefix, sent.FramedPrefix) ||
		differs(have.DelegatedPrefix, sent.DelegatedPrefix)
}

// keepDaily decides, after a request of an open session, whether its record stays open until midnight.
func (s *State) keepDaily(sess *Session, readdressed bool) {
	o := s.flatVersion(sess)
	if o == nil {
		if sess.isDaily() {
			s.cut(sess)
		}
		return
	}
	began, _ := o.plan.Local(sess.CutMeter.Event)
	today, _ := o.plan.Local(sess.Meter.Event)
	switch {
	case readdressed:
		s.recordAddresses(sess)
	case sess.Uncut == 0:
	case began != today:
		s.cut(sess)
	case sess.isDaily() || sess.CutMeter.Event >= s.ClosedUntil:
		sess.late = false
		s.setDailyHour(sess, hourOf(sess.Meter.Event))
	}
}

// recordAddresses writes a record, also without usage.
func (s *State) recordAddresses(sess *Session) {
	sess.Uncut = max(s.seconds(), 1)
	s.cut(sess)
}

// noteLegAddresses takes the addresses that a session had before its legs changed. If it has others now, it closes the
// open record with the old ones, and records the new ones.
func (s *State) noteLegAddresses(sess *Session, address string, sent Sent) {
	d := sess.details
	if !sess.Open || address == sess.FramedIP && sent.FramedIPv6 == d.FramedIPv6 && sent.FramedPrefix == d.FramedPrefix &&
		sent.DelegatedPrefix == d.DelegatedPrefix {
		return
	}
	newAddress, newSent := sess.FramedIP, d.Sent
	sess.FramedIP, d.Sent = address, sent
	if s.Level >= command.LevelRouters {
		s.leaveAddresses(sess)
	} else {
		s.cut(sess)
		defer s.recordAddresses(sess)
	}
	sess.FramedIP, d.Sent = newAddress, newSent
}

func (s *State) setDailyHour(sess *Session, hour int64) {
	if !sess.Open || sess.dailyHour == hour {
		sess.dailyHour = hour
		return
	}
	s.releaseWatermark(sess)
	sess.dailyHour = hour
	s.holdWatermark(sess)
}

// holdWatermark keeps the watermark before the first usage of an open session that may still be charged. After a daily
// record, that is the usage after its last request.
func (s *State) holdWatermark(sess *Session) {
	if sess.isDaily() {
		s.behind.add(sess.dailyHour)
		s.daily.add(sess.CutMeter.Event)
	} else {
		s.behind.add(sess.CutMeter.Event)
	}
}

func (s *State) releaseWatermark(sess *Session) {
	if sess.isDaily() {
		s.behind.drop(sess.dailyHour)
		s.daily.drop(sess.CutMeter.Event)
	} else {
		s.behind.drop(sess.CutMeter.Event)
	}
}

// dailyLag is the Ref of a watermark: see journal.Entry.DailyLag.
func (s *State) dailyLag() string {
	if len(s.daily) == 0 || s.daily[0].begin >= s.ClosedUntil {
		return ""
	}
	return strconv.FormatInt(s.ClosedUntil-s.daily[0].begin, 10)
}

// cutAt is when a timer closes the session's open record.
func (s *State) cutAt(sess *Session) int64 {
	if sess.isDaily() {
		return sess.Uncut + longestDaily
	}
	return sess.Uncut + s.cutAge()
}

// cutOrder ranks the open records for CutAll: the oldest first, and daily ones last, because billing does not need them.
func (sess *Session) cutOrder() int64 {
	if sess.isDaily() {
		return sess.Uncut + 1<<40
	}
	return sess.Uncut
}

// openDay returns the date of the session's open daily record, or "".
func (s *State) openDay(sess *Session) string {
	o := s.flatVersion(sess)
	if o == nil || !sess.isDaily() {
		return ""
	}
	day, _ := o.plan.Local(sess.Meter.Event)
	return time.Unix(day*86400, 0).UTC().Format(time.DateOnly)
}
