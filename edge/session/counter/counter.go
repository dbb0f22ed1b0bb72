// Package counter reads the byte counters of RADIUS accounting. A counter that goes down has either wrapped at 32 bits
// or been reset, and an absent one is zero. Of these readings it takes the smaller, unless the session's history makes
// a wrap likely. A counter that rises by more than the line can carry is not believed.
// See docs/network/sessions.md.
package counter

import (
	"cmp"
	"math"

	"meridian/edge/session"
)

const (
	wrap = 1 << 32
	// nearWrap is how close to its end a counter must be to wrap in any session. Few resets happen just there.
	nearWrap = wrap / 16
)

// Reset is what one direction remembers after its counter went down. It is zero for most sessions.
type Reset struct {
	Base uint64 // bytes before the NAS's counter began again
	Low  uint64 // one more than the last value that was too low; 0 if the last one was in order
}

// last is the NAS's own counter at a session's total.
func (x Reset) last(total uint64) uint64 { return total - min(x.Base, total) }

// Resets has both directions.
type Resets struct{ In, Out Reset }

// Session is what is known before a report.
type Session struct {
	Start     int64
	Meter     session.Meter
	Speed     session.Speed
	Gigawords bool // it has sent them, so it never wraps
}

// secondsOf is the session time of a report, by its date if it has none.
func (s Session) secondsOf(r session.Report) int64 {
	if r.Seconds < 0 {
		return max(r.Event-s.Start, 0)
	}
	return r.Seconds
}

// Read returns the report with the session's totals in 64 bits, and whether it has chosen the smaller of two readings.
func (x *Resets) Read(s Session, r session.Report) (_ session.Report, doubtful bool) {
	at := interval{before: s.Meter.Seconds, elapsed: s.secondsOf(r) - s.Meter.Seconds, short: !r.Giga}
	in := direction{interval: at, Reset: &x.In, total: s.Meter.In, sent: r.In, speed: s.Speed.In}
	out := direction{interval: at, Reset: &x.Out, total: s.Meter.Out, sent: r.Out, speed: s.Speed.Out}
	wraps := !r.Giga && !s.Gigawords && in.allowsWrap() && out.allowsWrap() // a reset takes both down
	var doubtIn, doubtOut bool
	r.In, doubtIn = in.read(wraps)
	r.Out, doubtOut = out.read(wraps)
	r.Giga = true
	return r, doubtIn || doubtOut
}

type interval struct {
	before  int64 // the session's seconds at its last report
	elapsed int64 // negative for a late report
	short   bool  // the report has only 32 bits
}

type direction struct {
	interval
	*Reset
	total, sent, speed uint64
}

// last is the NAS's own counter as it was last taken.
func (d *direction) last() uint64 { return d.Reset.last(d.total) }

// value is the NAS's counter now, if it has not wrapped again.
func (d *direction) value() uint64 {
	if d.short && d.sent < wrap {
		return d.sent | d.last()&^math.MaxUint32
	}
	return d.sent
}

// carried is the most that the line can have carried since the last report.
func (d *direction) carried() uint64 {
	speed := min(cmp.Or(d.speed, session.MaxOctetsPerSecond), session.MaxOctetsPerSecond)
	return speed * unsigned(min(d.elapsed+session.StartTolerance, 1<<30))
}

// allowsWrap reports whether the counter has not gone down, or a wrap is the likely cause. It is if the counter was near
// its end, or if twice the session's mean speed would have taken it there.
func (d *direction) allowsWrap() bool {
	if d.value() >= d.last() {
		return true
	}
	toEnd := wrap - d.last()%wrap
	usual := min(d.total/unsigned(max(d.before, 1)), wrap) * unsigned(min(d.elapsed, 1<<30))
	return d.sent > 0 && d.Low == 0 && toEnd+d.sent <= d.carried() && toEnd <= max(nearWrap, 2*usual)
}

func (d *direction) read(wraps bool) (total uint64, doubtful bool) {
	value, last := d.value(), d.last()
	switch {
	case d.sent > session.MaxOctets: // the meter refuses it
		return d.sent, false
	case d.elapsed < 0 && (d.Base > 0 || d.short && last >= wrap): // it may be from before a reset or a wrap
		return d.total, false
	case d.Base > 0 && value >= d.Base && value > last && value-last > d.carried(): // the old counter goes on after all
		*d.Reset = Reset{}
		return max(value, d.total), true
	case value >= last:
		if d.elapsed > 0 {
			d.Low = 0
		}
		return d.total + value - last, false
	case d.elapsed <= 0:
		return d.total, false
	case wraps:
		return d.total + value + wrap - last, false
	case d.Low > 0 && d.sent >= d.Low: // it grows from below, so it was reset
		*d.Reset = Reset{Base: d.total}
		return d.total + d.sent, false
	}
	d.Low = d.sent + 1
	return d.total, true
}

func unsigned(n int64) uint64 {
	if n < 0 {
		return 0
	}
	return uint64(n)
}
