package counter

import (
	"cmp"
	"math/bits"

	"meridian/edge/session"
)

// A plan's speed is no hard limit: a NAS may not apply it, or may leave local traffic out. So there are two bounds.
// Bytes within the plan's are counted at once, and bytes beyond the port's never. Those between are counted when the
// next report confirms them.

const (
	// leastPort is the bytes a second of the slowest port that a line is taken to have: 1 Gbit/s.
	leastPort = 125_000_000
	// portFactor is how many times a port may exceed a session.Speed, which is twice the plan's speed.
	portFactor = 5
	// firstUsage is the bytes that a session's first usage may have however short it is.
	firstUsage = 4_000_000_000
)

// ByPlan is the most bytes that a line of a session.Speed carries in some seconds, with the tolerance of clocks.
func ByPlan(speed uint64, seconds int64) uint64 {
	return product(cmp.Or(speed, session.MaxOctetsPerSecond), seconds+session.StartTolerance)
}

// ByPort is the most bytes that such a line carries if nothing limits it to its plan.
func ByPort(speed uint64, seconds int64) uint64 {
	port := max(product(cmp.Or(speed, session.MaxOctetsPerSecond), portFactor), leastPort)
	return max(ByPlan(port, seconds), firstUsage)
}

func product(speed uint64, seconds int64) uint64 {
	high, low := bits.Mul64(speed, unsigned(seconds))
	if high != 0 {
		return session.MaxOctets
	}
	return min(low, session.MaxOctets)
}

// Watch is what one direction remembers of counters that stood still or rose too fast. It is zero for most sessions.
type Watch struct {
	Waited  int64  // seconds up to the last report in which nothing was counted
	High    uint64 // the last value, if it was too high to be counted
	Skipped uint64 // bytes by which the NAS's counter has jumped for good
	Held    bool   // High waits for the next report; otherwise it was refused
	Fast    bool   // the line has proved to be faster than its plan
}

// Guard keeps the bytes that a line cannot have carried out of its meter.
type Guard struct{ In, Out Watch }

// Arrival is what is known of a report beside its counters.
type Arrival struct {
	Passed int64 // seconds since the session's last report, by the region's clock
	Last   bool  // no report follows that could confirm it
	Lag    int64 // seconds by which the counters before a last report may have been out of date
	Alone  bool  // it is a record of a file or the like, which only the port's speed bounds
}

// Reading is a report with the session's totals in 64 bits.
type Reading struct {
	session.Report
	Doubtful bool          // the smaller of two readings was chosen
	Refused  session.Delta // bytes that will never be counted
}

// Read is Resets.Read, without the bytes that the line cannot have carried.
func (g *Guard) Read(s Session, x *Resets, r session.Report, at Arrival) Reading {
	seconds := s.secondsOf(r)
	common := check{Arrival: at, elapsed: seconds - s.Meter.Seconds, seconds: seconds}
	in, out := common, common
	in.Watch, in.reset, in.total, in.speed = &g.In, x.In, s.Meter.In, s.Speed.In
	out.Watch, out.reset, out.total, out.speed = &g.Out, x.Out, s.Meter.Out, s.Speed.Out
	r.In, r.Out = in.withoutJumps(r.In), out.withoutJumps(r.Out)

	var read Reading
	read.Report, read.Doubtful = x.Read(s, r)
	read.In, read.Refused.In = in.take(read.In, &x.In)
	read.Out, read.Refused.Out = out.take(read.Out, &x.Out)
	return read
}

// Release refuses the bytes that still wait for a report, and returns them.
func (g *Guard) Release(m session.Meter, x Resets) session.Delta {
	return session.Delta{In: g.In.release(x.In.last(m.In)), Out: g.Out.release(x.Out.last(m.Out))}
}

// release refuses what a held value has beyond a counter.
func (w *Watch) release(counter uint64) (refused uint64) {
	if w.Held && w.High > counter {
		refused = w.High - counter
	}
	w.Held = false
	return refused
}

// check is one direction of one report.
type check struct {
	Arrival
	*Watch
	reset            Reset // as it was before the report
	total, speed     uint64
	elapsed, seconds int64  // of session time: since the last report, negative for a late one, and in all
	sent             uint64 // the NAS's counter without its jumps
}

// withoutJumps takes the bytes that were skipped off a counter, for as long as it includes them.
func (c *check) withoutJumps(sent uint64) uint64 {
	last := c.reset.last(c.total)
	switch {
	case c.Skipped == 0:
	case sent >= c.Skipped && sent-c.Skipped >= last:
		sent -= c.Skipped
	case c.elapsed > 0 && sent > 0:
		c.Skipped, c.High, c.Held = 0, 0, false
	default: // it is late, or has no counter
		sent = 0
	}
	c.sent = sent
	return sent
}

// take returns the total to count of one that was read, and the bytes that are refused.
func (c *check) take(read uint64, reset *Reset) (total, refused uint64) {
	added, step := read-c.total, max(c.elapsed, c.Passed)
	span := c.Waited + step
	if c.total == 0 {
		span = max(span, c.seconds)
	}
	goesOn := c.High > 0 && c.sent >= c.High
	lagged := span + min(c.Lag, max(c.seconds-span, 0))
	switch {
	case added == 0:
		return c.total, c.standStill(span)
	case c.elapsed < 0 && !c.Last: // a late report confirms and refutes nothing
		if added <= c.atOnce(0) {
			return read, 0
		}
		*reset = c.reset
		return c.total, 0
	case goesOn && c.sent == c.High && c.elapsed <= 0 && (!c.Last || !c.Held): // the same again
		*reset = c.reset
		return c.total, 0
	case goesOn && !c.Held && c.sent-c.High <= c.atOnce(step): // it counts on from where it has jumped to
		*reset = c.reset
		total = c.total + c.sent - c.High
		*c.Watch = Watch{Skipped: c.Skipped + c.High - c.reset.last(c.total), Fast: c.Fast}
		return total, 0
	case added <= c.atOnce(lagged), goesOn && c.Held && added <= ByPort(c.speed, span):
		refused = c.release(c.sent)
		*c.Watch = Watch{Skipped: c.Skipped, Fast: c.Fast || !c.Alone && added > c.usual(lagged)}
		return read, refused
	}
	*reset = c.reset
	return c.tooHigh(added, span)
}

// standStill notes a report that adds nothing. A NAS may refresh its counters less often than it reports.
func (c *check) standStill(span int64) (refused uint64) {
	if c.elapsed <= 0 {
		return 0
	}
	if c.total > 0 {
		c.Waited = span
	}
	if c.sent > 0 {
		refused, c.High = c.release(c.sent), 0
	}
	return refused
}

// tooHigh holds or refuses the bytes of a report. A last report that a port could carry counts at the plan's bound.
func (c *check) tooHigh(added uint64, span int64) (total, refused uint64) {
	possible := added <= ByPort(c.speed, span)
	if possible && c.Last {
		counted := product(cmp.Or(c.speed, session.MaxOctetsPerSecond), span)
		*c.Watch = Watch{Skipped: c.Skipped + added - counted}
		return c.total + counted, added - counted
	}
	c.Waited, c.High, c.Held = span, c.sent, possible
	if possible {
		return c.total, 0
	}
	return c.total, added
}

// atOnce is the most bytes of some seconds that need no confirmation.
func (c *check) atOnce(seconds int64) uint64 {
	switch {
	case c.Fast || c.Alone:
		return ByPort(c.speed, seconds)
	case c.total == 0:
		return max(c.usual(seconds), firstUsage)
	}
	return c.usual(seconds)
}

// usual is ByPlan. A plan without a speed counts as the slowest port while another report can still confirm more.
func (c *check) usual(seconds int64) uint64 {
	if c.speed == 0 && !c.Last {
		return ByPlan(leastPort, seconds)
	}
	return ByPlan(c.speed, seconds)
}
