package fsm

import "meridian/edge/command"

// noAccess reports whether an offering must not authorise a login at a NAS of a service.
func (s *State) noAccess(o *version, service string) bool {
	return s.Level >= command.LevelAccess && o != nil && !o.LogsInAt(service)
}

// trespasses reports a session that its subscription's offering would not authorise now.
func (s *State) trespasses(sub *Subscription, sess *Session) bool {
	o := s.inForce(sub, s.seconds())
	return o != nil && !o.Access() && s.noAccess(o, s.nas[sess.nas()].gives(sess.Called))
}

// losesAccess reports whether a change of offering would take network access from a subscription.
func (s *State) losesAccess(sub *Subscription, to *version) bool {
	from := s.inForce(sub, s.seconds())
	return s.Level >= command.LevelAccess && from != nil && from.Access() && !to.Access()
}
