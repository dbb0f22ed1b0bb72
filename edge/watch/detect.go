// Package watch finds the signs of early alarms.
package watch

import (
	"maps"
	"slices"
	"time"

	"meridian/edge/activity"
)

// A Trend takes a sample every SampleEach, and judges the last hour by its quarters.
const (
	SampleEach = time.Minute
	perQuarter = 15
	quarters   = 4
)

// Trend tells when a growing figure will reach a limit. The zero value is ready.
type Trend struct{ samples []float64 }

// Add takes the next sample.
func (t *Trend) Add(value float64) {
	t.samples = append(t.samples[max(len(t.samples)-quarters*perQuarter+1, 0):], value)
}

// Reaches reports whether the limit will be reached within the horizon, and when. It compares the lowest value of each
// quarter and goes by the smallest rise, so neither a spike, a single step nor the sawtooth of snapshots is a trend.
func (t *Trend) Reaches(limit float64, horizon time.Duration) (in time.Duration, ok bool) {
	if len(t.samples) < perQuarter || limit <= 0 || horizon <= 0 {
		return 0, false
	}
	floor := func(ago int) float64 { return slices.Min(t.samples[len(t.samples)-(ago+1)*perQuarter:][:perQuarter]) }
	if floor(0) >= limit {
		return 0, true
	}
	if len(t.samples) < quarters*perQuarter {
		return 0, false
	}
	rise := min(floor(0)-floor(1), floor(1)-floor(2), floor(2)-floor(3))
	if rise <= 0 {
		return 0, false
	}
	left := max((limit-floor(0))/rise-1, 0) * float64(perQuarter*SampleEach) // the floor of a rising figure is a quarter old
	if left > float64(horizon) {
		return 0, false
	}
	return time.Duration(left), true
}

// A surge has surgeFactor times the usual refusals, and they are at least one login in surgeShare.
const (
	surgeFactor = 3
	surgeShare  = 5
)

// Surge notices that far more logins are rejected than before. The zero value is ready.
type Surge struct {
	Usual  uint64 // refusals per interval; it stands still during a surge, which would otherwise become usual
	active bool
}

// Look judges the last of some equal intervals. least is the fewest refusals that matter; 0 turns it off.
func (s *Surge) Look(points []activity.Counts, least uint64) bool {
	last := points[len(points)-1]
	if !s.active {
		var before []uint64
		for _, p := range points[:len(points)-1] {
			if p.Accepted+p.Rejected+p.Accounting > 0 { // otherwise the nodes may not have been running
				before = append(before, p.Rejected)
			}
		}
		if len(before) == 0 {
			return false
		}
		s.Usual = slices.Max(before) // the first interval after a start is only partly counted
		if slices.Sort(before); len(before) > 2 {
			s.Usual = before[len(before)/2]
		}
	}
	s.active = least > 0 && last.Rejected >= max(least, surgeFactor*s.Usual) && last.Rejected*surgeShare >= last.Rejected+last.Accepted
	return s.active
}

// forgetSilence is how long a NAS without sessions stays silent before it counts as out of use.
const forgetSilence = 24 * time.Hour

// Silence notices NAS that have stopped sending. The zero value is ready.
type Silence struct{ since map[string]time.Time }

// Look returns the silent NAS. One stays silent when its sessions time out, since that is no recovery.
func (s *Silence) Look(all []activity.NAS, now time.Time, after time.Duration) []string {
	silent := map[string]time.Time{}
	for _, nas := range all {
		switch since := s.since[nas.ID]; {
		case after == 0 || now.Sub(nas.LastHeard) < after:
		case nas.Sessions > 0:
			silent[nas.ID] = now
		case now.Sub(since) < forgetSilence:
			silent[nas.ID] = since
		}
	}
	s.since = silent
	return slices.Sorted(maps.Keys(silent))
}
