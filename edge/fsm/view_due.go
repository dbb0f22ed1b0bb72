package fsm

// NextTimer returns when a tick will next have work, in Unix seconds, or 0. It may be too early, never too late.
func (s *State) NextTimer() int64 {
	switch {
	case s.changing != 0:
		return s.seconds()
	case len(s.timers) == 0:
		return 0
	}
	return max(s.timers[0].due, 1)
}

// NextRenewal is NextTimer for subscriptions and orders alone. It looks at every timer.
func (s *State) NextRenewal() (next int64) {
	for i := range s.timers {
		if t := &s.timers[i]; (t.kind == timerRenewal || t.kind == timerOrder) && (next == 0 || t.due < next) {
			next = t.due
		}
	}
	return next
}
