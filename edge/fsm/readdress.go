package fsm

import (
	"strings"

	"meridian/edge/command"
	"meridian/edge/session"
)

// An address changes at an unknown time between two reports. From command.LevelRouters on, that interval has a usage
// record of its own, which names the former addresses.

// leaveAddresses closes the open record of a session whose addresses are about to change.
func (s *State) leaveAddresses(sess *Session) {
	s.cut(sess)
	if x := sess.remark(); !x.Readdressed {
		x.Readdressed, x.Since = true, sess.Meter.Event
		x.Former = append(strings.Fields(sess.FramedIP+" "+sess.ipv6()), x.Networks()...)
	}
}

// recordChange writes the record of the interval in which the addresses have changed, if they have. The session had so
// many records before that interval.
func (s *State) recordChange(sess *Session, records uint32) {
	x := sess.remarks
	if x == nil || !x.Readdressed {
		return
	}
	if sess.Cuts == records && records > 0 && sess.Uncut == 0 {
		s.recordAddresses(sess)
	} else {
		s.cut(sess) // if it has no record and no usage, no time has passed since its start
	}
	x.Readdressed, x.Since, x.Former = false, 0, nil
}

// changesAddresses reports whether a request has an address or prefix that the session lacks.
func (sess *Session) changesAddresses(c *command.Accounting) bool {
	if sess.details == nil {
		return c.FramedIP != "" && c.FramedIP != sess.FramedIP
	}
	return sess.readdresses(c) || sess.reroutes(c)
}

// withoutOldAddresses returns a request that newer ones have overtaken without the addresses that those have replaced.
func (s *State) withoutOldAddresses(sess *Session, c *command.Accounting, r session.Report) *command.Accounting {
	if s.Level < command.LevelRouters || r.Event >= sess.Meter.Event || !sess.changesAddresses(c) {
		return c
	}
	late, have := *c, sess.Sent()
	late.Details.Routes = ""
	for sent, kept := range map[*string]string{
		&late.FramedIP: sess.FramedIP, &late.Details.FramedIPv6: have.FramedIPv6,
		&late.Details.FramedPrefix: have.FramedPrefix, &late.Details.DelegatedPrefix: have.DelegatedPrefix,
	} {
		if kept != "" {
			*sent = ""
		}
	}
	return &late
}

// takesAddress reports whether a request's address replaces the one that a session or leg has. An IPv6 address does
// not displace an IPv4 one.
func (s *State) takesAddress(have string, c *command.Accounting) bool {
	return have == "" || c.FramedIP != c.Details.FramedIPv6 || s.Level >= command.LevelRouters && strings.Contains(have, ":")
}
