package fsm

import (
	"cmp"
	"container/heap"

	"meridian/edge/command"
)

type timerKind uint8

const (
	timerReservation timerKind = iota + 1
	timerSession
	timerRenewal
	timerNASBoot
	timerOrder
	timerRecord
)

// timer is one due item. Items of equal time come in the order of kind and name,
// so that every replica handles them alike. A timer is valid only while the item
// it names still has its due time as wake: moving a wake leaves the old timer to
// be passed over.
type timer struct {
	due     int64
	kind    timerKind
	id      string
	session *Session // of a timerSession
}

type timerHeap []timer

func (h timerHeap) Len() int { return len(h) }
func (h timerHeap) Less(i, j int) bool {
	a, b := h[i], h[j]
	c := cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.kind, b.kind), cmp.Compare(a.id, b.id))
	if c == 0 && a.kind == timerSession {
		c = compareSession(a.session.Key, b.session.Key)
	}
	return c < 0
}
func (h timerHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }

// Push and Pop are container/heap's.
func (h *timerHeap) Push(x any) { *h = append(*h, x.(timer)) }

// Pop removes the last element.
func (h *timerHeap) Pop() any {
	old := *h
	t := old[len(old)-1]
	*h = old[:len(old)-1]
	return t
}

func (h *timerHeap) due(now int64) (timer, bool) {
	if len(*h) == 0 || (*h)[0].due > now {
		return timer{}, false
	}
	return heap.Pop(h).(timer), true
}

// handleTimer runs a due item and tells whether it was still valid.
func (s *State) handleTimer(t timer) bool {
	switch t.kind {
	case timerReservation:
		if r := s.reservations[t.id]; r != nil && r.wake == t.due {
			s.dropReservation(r)
			return true
		}
	case timerSession:
		if t.session.wake == t.due && s.sessions[t.session.Key] == t.session {
			s.sessionDue(t.session)
			return true
		}
	case timerRenewal:
		if sub := s.subscriptions.get(t.id); sub != nil && sub.wake == t.due {
			s.beforeSubscription(sub)
			sub.wake = 0
			s.runStandby(sub)
			s.renewAll(sub)
			s.forgetFormer(sub)
			s.windUp(sub)
			return true
		}
	case timerNASBoot:
		if n := s.nas[t.id]; n != nil && n.wake == t.due {
			n.wake = 0
			s.sweepBoot(n)
			return true
		}
	case timerOrder:
		return s.orderDue(&t)
	case timerRecord:
		return s.recordDue(&t)
	}
	return false
}

func (s *State) wakeReservation(r *Reservation, at int64) {
	s.beforeReservation(r)
	r.wake = at
	heap.Push(&s.timers, timer{due: at, kind: timerReservation, id: r.Key})
}

// wakeSession sets the session's next due time. A wake that only moves later
// keeps the queued timer, which then finds nothing to do and queues the next:
// one interim costs no heap operation.
func (s *State) wakeSession(sess *Session, at int64) {
	if sess.wake != 0 && sess.wake <= at {
		return
	}
	s.beforeSession(sess)
	sess.wake = at
	heap.Push(&s.timers, timer{due: at, kind: timerSession, session: sess})
}

func (s *State) wakeRenewal(sub *Subscription, at int64) {
	if sub.wake != 0 && sub.wake <= at {
		return
	}
	s.beforeSubscription(sub)
	sub.wake = at
	heap.Push(&s.timers, timer{due: at, kind: timerRenewal, id: sub.ID})
}

func (s *State) wakeNASBoot(n *NAS, at int64) {
	n.wake = at
	heap.Push(&s.timers, timer{due: at, kind: timerNASBoot, id: n.ID})
}

// nextSessionDue is when the session needs attention next.
func (s *State) nextSessionDue(sess *Session) int64 {
	if !sess.Open {
		return s.closedDue(sess)
	}
	next := s.staleAt(sess)
	if sess.Uncut != 0 {
		next = min(next, s.cutAt(sess))
	}
	if len(sess.Hold) > 0 {
		next = min(next, sess.HoldUntil)
	}
	if x := sess.credit; x != nil && x.head != nil && x.head.abortAt != 0 {
		next = min(next, x.head.abortAt)
	}
	if sess.walled() {
		next = min(next, s.seconds()+gardenCheck)
	}
	return next
}

// cutAge is the age at which uncut usage is cut. The centre gets none of it while the
// region is isolated, and each record is room that the backlog has for the next weeks: so
// the longer that lasts, the rarer cuts are, at most a day apart.
func (s *State) cutAge() int64 {
	if s.Mode != command.Isolated {
		return s.Policy.CutAge
	}
	alone := (s.Now - s.ModeSince) / 1_000_000
	return max(s.Policy.CutAge, min(alone/12, 86400))
}

// closedDue is when a closed session needs attention next.
func (s *State) closedDue(sess *Session) int64 {
	if whole := s.wholeUntil(sess); whole > s.seconds() {
		return whole
	}
	return s.forgetAt(sess)
}

// forgetAt is when no report of a closed session is taken any more: by region time
// or by the NAS's clock, whichever is later, but at most a day later.
func (s *State) forgetAt(sess *Session) int64 {
	return min(max(sess.Seen, sess.Meter.Event), sess.Seen+86400) + s.Policy.TombstoneLife
}

func (s *State) sessionDue(sess *Session) {
	s.beforeSession(sess)
	sess.wake = 0
	now := s.seconds()
	switch {
	case !sess.Open && now >= s.forgetAt(sess):
		s.cut(sess)
		s.forget(sess)
		return
	case !sess.Open && now >= s.wholeUntil(sess):
		s.cut(sess)
		if s.bury(sess); s.sessions[sess.Key] != sess {
			return
		}
		s.wakeSession(sess, s.forgetAt(sess))
		return
	case sess.Open && now >= s.staleAt(sess):
		if s.close(sess, causeLostService, false); sess.ofFlows() {
			return
		}
	default:
		s.checkGarden(sess)
		s.checkGroup(sess)
		if sess.Uncut != 0 && now >= s.cutAt(sess) {
			s.cut(sess)
		}
		if len(sess.Hold) > 0 && now >= sess.HoldUntil {
			s.releaseHold(&sess.Hold, sess.Account)
			sess.HoldUntil = 0
		}
	}
	s.wakeSession(sess, s.nextSessionDue(sess))
}
