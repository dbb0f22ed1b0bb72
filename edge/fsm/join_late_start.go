package fsm

import (
	"fmt"
	"slices"
	"strconv"

	"meridian/edge/command"
)

// A session's time may run from its login. If its Start comes seconds later, its first report has more time than has
// passed since that Start, and seems to carry on the time and the counters of a short session before it.

func lateStartKey(c *command.Accounting) string { return fmt.Sprintf("late/%q%q", c.NAS, c.SessionID) }

// noteLateStart keeps the time from a newcomer's login to its Start, if that could pass for an earlier session's time.
func (s *State) noteLateStart(n *newcomer, earlier []*Session) {
	if s.Level < command.LevelLateStart || n.login == nil || n.c.Status != command.Start {
		return
	}
	delay := s.arrived(n.c) - s.madeAt(n.login)
	short := func(sess *Session) bool { return sess.Meter.Seconds <= 2*(delay+1) } // see carriesTime
	if delay > 0 && slices.ContainsFunc(earlier, short) {
		s.putRecord(lateStartKey(n.c), strconv.FormatInt(delay, 10))
		s.wakeRecord(lateStartKey(n.c), s.seconds()+mostAwaited)
	}
}

// startDelay returns the seconds that noteLateStart has kept for a request's session, or 0.
func (s *State) startDelay(c *command.Accounting) int64 {
	delay, _ := strconv.ParseInt(s.records[lateStartKey(c)], 10, 64) // none counts as 0
	return delay
}
