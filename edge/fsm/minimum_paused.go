package fsm

import (
	"meridian/edge/command"
	"meridian/internal/pure/feed"
)

// A minimum spend is due for the days of its period on which the service was not paused.

// pausedSince returns when the oldest of some pauses began, or else now.
func (s *State) pausedSince(pauses []feed.Pause) int64 {
	since := s.seconds()
	for _, p := range pauses {
		since = min(since, p.Since)
	}
	return since
}

// daysPaused counts the days that the running pauses take from a period's minimum before an instant.
func (s *State) daysPaused(sub *Subscription, o *version, c *counted, until int64) int64 {
	if len(sub.pauses()) == 0 {
		return 0
	}
	from := max(c.from, s.minimumSince(sub, c.component))
	return o.plan.DaysOff(s.pausedSince(sub.pauses()), until, from, c.until)
}

// keepPauses ends all pauses but some, and notes the paused days that the remaining ones do not cover.
func (s *State) keepPauses(sub *Subscription, left []feed.Pause) {
	if o := s.minimumsInPause(sub); o != nil {
		for k := range sub.seldom().counted {
			if c := &sub.rare.counted[k]; o.Minimum(c.component, 1, 1) > 0 {
				c.paused += s.daysPaused(sub, o, c, s.pausedSince(left))
			}
		}
	}
	sub.keeps().pauses = left
}

// minimumsInPause charges the minimums of the periods that have ended while a service is paused. It returns the version
// in force, or nil if there is no minimum to count.
func (s *State) minimumsInPause(sub *Subscription) *version {
	if s.Level < command.LevelSold || len(sub.pauses()) == 0 || sub.Contract.Activated == 0 {
		return nil
	}
	o := s.inForce(sub, s.seconds())
	if o == nil || !o.minimal {
		return nil
	}
	s.beforeSubscription(sub)
	s.minimums(sub, o, s.seconds()-s.Policy.StaleAfter)
	return o
}

// pausedIn returns the paused days that earlier plans have counted in a period.
func (sub *Subscription) pausedIn(period *counted) (days int64) {
	for _, c := range sub.seldom().counted {
		if c.component == period.component && c.until == period.until {
			days = max(days, c.paused)
		}
	}
	return days
}
