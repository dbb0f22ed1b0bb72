package edge

import (
	"sync"
	"time"

	"meridian/edge/fsm"
	"meridian/internal/process/clockfile"
)

// regionTime is the time by which a node dates what a NAS does not date: region time as the
// leader told it, and what has passed since by this machine's monotonic clock. The clock that
// people set may be wrong on one node, and a session that two nodes date differently would be
// two. Where region time stands, this goes on.
type regionTime struct {
	mu    sync.Mutex
	time  time.Time
	heard time.Time // when, by the machine's clock; zero: never in this process

	sandbox *clockfile.Clock // if set, it is region time
}

// slewing is how slowly it follows: a second in a thousand. A session's start, which follows from
// the dates of its reports, then stays the same for as long as it runs.
const slewing = 1000

// at is region time at an instant of the machine's clock; false as long as nobody told it.
func (r *regionTime) at(instant time.Time) (time.Time, bool) {
	if r.sandbox != nil {
		return r.sandbox.At(instant), true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.heard.IsZero() {
		return time.Time{}, false
	}
	return r.time.Add(instant.Sub(r.heard)), true
}

// set takes what the leader tells: all nodes date alike.
func (r *regionTime) set(now, heard time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.time, r.heard = now, heard
}

// follow takes region time from the leader's own tick. What clocks were set by it takes little by
// little: those who are online have begun by it, and a step would make other sessions of them. Only
// what is beyond fsm.MaxAhead, as when a person confirmed it, it takes at once.
func (r *regionTime) follow(now, heard time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.heard.IsZero() {
		passed := heard.Sub(r.heard)
		was := r.time.Add(passed)
		if off := now.Sub(was); off.Abs() <= fsm.MaxAhead*time.Microsecond {
			most := max(0, passed) / slewing
			now = was.Add(min(max(off, -most), most))
		}
	}
	r.time, r.heard = now, heard
}

// clockKept is for how long a member's clock is known after its answer: for longer than a starved
// machine takes for the next. A clock that is set meanwhile is one of a majority.
const clockKept = time.Minute

// clocksSeen are what the members' clocks said, and when that was by this machine's.
type clocksSeen struct {
	mu sync.Mutex
	by map[string]clockSeen
}

type clockSeen struct{ clock, asked, at time.Time }

// note keeps what a member answered. What it said to an earlier question than the last is passed over.
func (c *clocksSeen) note(id string, clock, asked, heard time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.by == nil {
		c.by = map[string]clockSeen{}
	}
	if asked.After(c.by[id].asked) {
		c.by[id] = clockSeen{clock, asked, asked.Add(heard.Sub(asked) / 2)} // it was given between the question and now
	}
}

// at is what a member's clock says at an instant of this machine's; false when its last answer is
// too old.
func (c *clocksSeen) at(id string, instant time.Time) (time.Time, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s, ok := c.by[id]
	passed := instant.Sub(s.at)
	return s.clock.Add(passed), ok && passed <= clockKept
}

// now is what this node says that the time is.
func (n *Node) now() time.Time { return n.shifted(time.Now()) }

// shifted is an instant of the machine's clock by this node's.
func (n *Node) shifted(at time.Time) time.Time {
	if n.cfg.Sandbox != nil {
		return n.cfg.Sandbox.At(at)
	}
	if n.cfg.ClockOffset == nil {
		return at
	}
	return at.Add(n.cfg.ClockOffset())
}
