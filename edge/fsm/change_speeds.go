package fsm

import "meridian/edge/command"

// A line may stay online for months, so a plan change sends the new speeds to its running sessions.

// sessionAllowed is what a running session is allowed.
type sessionAllowed struct {
	sess *Session
	Authorization
}

// allowedNow lists what a subscription's sessions are allowed, for those whose speeds a CoA can change.
func (s *State) allowedNow(sub *Subscription) (list []sessionAllowed) {
	if s.Level < command.LevelQuirks {
		return nil
	}
	for _, sess := range sub.open() {
		if sess.credit != nil || sess.ofFlows() || sess.walled() || !s.takesCoA(sess.nas()) {
			continue
		}
		if a, ok := s.authorizationOf(sess, sess.nas()); ok {
			list = append(list, sessionAllowed{sess, a})
		}
	}
	return list
}

// followPlan sends the profile of a new plan to the sessions that had another under the old one. It goes the way of a
// speed cap, which sends both speeds also for a plan without switches, and repeats a CoA that has failed.
func (s *State) followPlan(sub *Subscription, before []sessionAllowed) {
	for _, was := range before {
		sess := was.sess
		now, ok := s.authorizationOf(sess, sess.nas())
		same := now.UpBps == was.UpBps && now.DownBps == was.DownBps && now.Garden == was.Garden
		if !ok || !sess.Open || same && sess.profile == "" {
			continue
		}
		if o := s.inForce(sub, s.seconds()).of(sess.Service); o.cappable() {
			s.beforeSession(sess)
			sess.profile = cappedProfile
			s.switchCapped(sub, sess, o)
		}
	}
}
