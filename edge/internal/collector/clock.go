package collector

import (
	"time"

	"meridian/edge/command"
)

// Milliseconds by which an exporter's clock may differ from region time.
const (
	clockSlack = 30_000  // beyond it, the clock is wrong
	mostBehind = 600_000 // up to it, a clock that is behind is still believed: the NAS dates its sessions by it too
	farOff     = 3_600_000

	clockJitter = 5_000 // two datagrams that agree this well have measured the error
)

// clock turns the times of one datagram into region time. All are Unix milliseconds.
type clock struct {
	export, arrived int64
	shift           int64
	wrong           bool
	either          bool // in a sandbox: a flow may be dated by the sandbox's calendar, as one from a capture is
	correctsEvents  bool // NAT events are moved by any error, because the IP lookup corrects the sessions too
}

func abs(n int64) int64 { return max(n, -n) }

func (c *Collector) clockOf(export, arrived int64, wall time.Time) clock {
	k, off := clock{export: export, arrived: arrived}, arrived-export
	if abs(off) <= clockSlack {
		return k
	}
	live := c.cfg.Sandbox && abs(wall.UnixMilli()-export) <= clockSlack
	if live || off < 0 || off > mostBehind {
		k.shift = off
	}
	k.wrong, k.either = !live, c.cfg.Sandbox && abs(off) > farOff
	k.correctsEvents = c.level >= command.LevelGiven
	return k
}

// dateEvent returns the time of a NAT event in Unix seconds.
func (k *clock) dateEvent(at int64) int64 {
	corrected := *k
	if k.correctsEvents {
		corrected.shift = k.arrived - k.export
	}
	_, at = corrected.date(at, at)
	return at
}

// date returns a flow's start and end in Unix seconds. A flow from the future is dated by its arrival.
func (k *clock) date(start, end int64) (from, to int64) {
	if !k.either || abs(end-k.export) <= abs(end-k.arrived) {
		start, end = start+k.shift, end+k.shift
	}
	if end > k.arrived+clockSlack {
		start = k.arrived
	}
	end = min(end, k.arrived)
	return min(start, end) / 1000, end / 1000
}
