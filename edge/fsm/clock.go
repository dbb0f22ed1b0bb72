package fsm

import "slices"

// MaxAhead is how far the clocks may run ahead of the time that has passed before
// region time stops following them, in microseconds: five minutes.
const MaxAhead = 5 * 60 * 1_000_000

// MaxOutage is how far they may be ahead of region time when no node knows what has passed,
// since all were down, in microseconds: 31 days.
const MaxOutage = 31 * 86400 * 1_000_000

// TimeGuard decides at the leader whether the nodes' clocks may move region time.
// One wrong clock must not make sessions stale, tombstones forgotten or periods
// due, for region time never goes back. The zero value is ready; it belongs to one
// process and is not part of the state.
type TimeGuard struct {
	began bool
	sure  bool  // a person has looked at the clocks
	base  int64 // region time at the first look, or the clocks' median if that is later
	since int64 // what had passed then
}

// Lead tells a node that comes to lead what time it is by the leaders before it, and what
// has passed here. Otherwise a fail-over would take whatever the clocks say by then.
func (g *TimeGuard) Lead(now, passed int64) { *g = TimeGuard{began: true, base: now, since: passed} }

// Confirm has the next look take whatever the clocks say.
func (g *TimeGuard) Confirm() { *g = TimeGuard{sure: true} }

// Plausible tells whether a tick may carry clocks, in Unix microseconds: those of a
// majority of members, and their median not further ahead than time has passed
// here. now is region time, 0 when there is none; passed is this process's
// monotonic time, in microseconds. ahead is how far the median is beyond what is
// plausible, 0 when it is not.
//
// It begins at region time if the clocks are behind that: a node whose clock was
// wrong when it began to lead is then right again as soon as the clock is. It does
// not begin with clocks that are more than MaxOutage ahead of it.
func (g *TimeGuard) Plausible(clocks []int64, members int, now, passed int64) (ahead int64, ok bool) {
	if 2*len(clocks) <= members {
		return 0, false
	}
	median := slices.Sorted(slices.Values(clocks))[(len(clocks)-1)/2]
	if !g.began {
		if now != 0 && median-now > MaxOutage && !g.sure {
			return median - now, false
		}
		g.began, g.base, g.since = true, max(median, now), passed
		return 0, true
	}
	if ahead = median - g.base - (passed - g.since); ahead > MaxAhead {
		return ahead, false
	}
	return 0, true
}
