package fsm

import (
	"slices"

	"meridian/edge/command"
)

// From command.LevelMoves on, an account that moves waits only for what shows signs of life, and both regions know its
// logins for a while.

const (
	startGrace = 10 // seconds for which a move waits for the Start of an accepted login

	movingRecord = "moving/" // and a login that is about to arrive, or has left
	movingKnown  = 3600      // seconds
)

// leaves reports whether a subscription is on its way by those rules.
func (s *State) leaves(sub *Subscription) bool {
	return s.Level >= command.LevelMoves && sub.seldom().move != nil && !sub.Terminated
}

// centrePoll is the seconds after which a subscription that waits for the centre is looked at again.
func (s *State) centrePoll(sub *Subscription) int64 {
	if s.leaves(sub) && s.Mode == command.Connected {
		return 1
	}
	return closingPoll
}

// busy is Subscription.busy by the rules of the region's level.
func (s *State) busy(sub *Subscription, now int64) int64 {
	if !s.leaves(sub) {
		return sub.busy(now)
	}
	way := sub.seldom().move
	starting := func(r *Reservation) bool { return now < s.madeAt(r)+startGrace && !s.goesWith(way, r.NAS) }
	if sub.seldom().moving == "" || slices.ContainsFunc(s.pending.of(sub), starting) {
		return now + s.centrePoll(sub)
	}
	for _, sess := range slices.Concat(sub.open(), s.closed[sub.ID]) {
		if s.mayReport(sub, sess) && !s.carries(way, sess) {
			return now + closingPoll // or sooner, if it ends
		}
	}
	return 0
}

// mayReport reports whether a session seems to be alive. One that the region has closed does only if it has reported
// since. Credit control ends its own sessions.
func (s *State) mayReport(sub *Subscription, sess *Session) bool {
	if sess.credit != nil || sess.ofFlows() {
		return sess.Open
	}
	if sess.Final || s.forgotten(sess) || !sess.Open && (!sess.surplus() || s.seconds() >= s.staleAt(sess)) {
		return false
	}
	o := s.inForce(sub, s.seconds()).of(sess.Service)
	return o == nil || !s.silent(sess, o)
}

// wakeLeaving has the next tick look at a subscription that may no longer have to wait for a session.
func (s *State) wakeLeaving(sub *Subscription) {
	if sub != nil && s.leaves(sub) {
		s.wakeRenewal(sub, s.seconds()+1)
	}
}

// endLines charges and closes what an account has left when it is released.
func (s *State) endLines(account string) {
	for _, sub := range s.subscriptionsOf(account) {
		for _, r := range slices.Clone(s.pending.of(sub)) {
			s.dropReservation(r)
		}
		for _, sess := range slices.Clone(sub.open()) {
			s.close(sess, causeAdminReset, false)
		}
		s.noteMoving(sub.Login)
	}
}

// noteMoving has a login refused as moving, and not as unknown, while the region does not serve it.
func (s *State) noteMoving(login string) {
	if s.Level >= command.LevelMoves && !s.Gathering && s.Now != 0 {
		s.putRecord(movingRecord+login, "1")
		s.wakeRecord(movingRecord+login, s.seconds()+movingKnown)
	}
}

// noteArrived ends that.
func (s *State) noteArrived(login string) {
	if s.isMoving(login) {
		s.dropRecord(movingRecord + login)
	}
}

func (s *State) isMoving(login string) bool { return s.records[movingRecord+login] != "" }
