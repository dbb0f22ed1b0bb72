package sim

import (
	"fmt"
	"slices"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
)

// Habits are what the NAS of a world do beyond one accounting session for each line. They need Config.Details.
type Habits struct {
	Roaming   bool // a line moves between two NAS with its time and counters, under the same session id or a new one
	DualStack bool // every second line has a further accounting session for IPv6
	Slow      bool // they report every ten minutes, whatever the offering asks, and enforce no volume limit
	Deaf      bool // they often acknowledge a Disconnect and keep the session
}

// Networks is Default with NAS that have the habits which the seed's lowest four bits choose. Every third world takes
// each report in time, so that overrun has its bound unless Disconnects are ignored.
func Networks(seed uint64) Config {
	cfg := Default(seed)
	if seed%3 == 0 {
		cfg = Isolation(seed)
	}
	cfg.Details, cfg.Days = true, 0
	cfg.Habits = Habits{Roaming: seed&1 != 0, DualStack: seed&2 != 0, Slow: seed&4 != 0, Deaf: seed&8 != 0}
	if cfg.Habits.Slow {
		cfg.Duration *= 5
	}
	return cfg
}

const slowInterim = 10 * time.Minute

// wait is how much longer than in other worlds the next report may take.
func (h Habits) wait() time.Duration {
	if h.Slow {
		return slowInterim
	}
	return 0
}

func (h Habits) vendor() string {
	if h.Slow {
		return "juniper"
	}
	return "generic"
}

// standby is the id of the region's second NAS.
func (r *region) standby() string { return r.nas + "-standby" }

// wire is how the NAS account for a line in a world with habits. The auditor knows only the line and its totals.
type wire struct {
	nas, id string
	truth   *life
	roams   int
	v6From  int64 // when its IPv6 session began, 0 = it has none
	unacked int   // Starts and Stops
	heard   bool  // the region has acknowledged a request of its present NAS and id
}

// lingers reports whether one stack of a line may still run as far as its region knows. A new session would rightly
// join it, which the auditor cannot follow.
func (x *wire) lingers() bool {
	return x != nil && x.v6From != 0 && x.unacked > 0 && !x.truth.abandoned
}

// station is the MAC address of a subscriber's device, in a world with habits.
func (p *subscriber) station() string {
	if p.w.cfg.Habits == (Habits{}) {
		return ""
	}
	return fmt.Sprintf("02:00:00:00:00:%02x", slices.Index(p.w.people, p))
}

// reportByWire sends the requests that stand for a report of the whole line.
func (p *subscriber) reportByWire(line *command.Accounting, truth *life) {
	w := p.w
	if line.Status == command.Start {
		p.wire = &wire{nas: line.NAS, id: line.SessionID, truth: truth}
	}
	x := p.wire
	if line.Status == command.Interim && x.heard && x.unacked == 0 {
		switch {
		case w.cfg.Habits.DualStack && x.v6From == 0 && p.serial%2 == 0:
			x.v6From = line.Event
			p.sendLeg(x, line, truth, command.Start, true)
			w.audit.stacks++
		case w.cfg.Habits.Roaming && line.Seconds > 5 && w.chance(400):
			p.roam(x, line, truth)
			return
		}
	}
	p.sendLeg(x, line, truth, line.Status, false)
	if x.v6From != 0 && x.v6From < line.Event || x.v6From != 0 && line.Status == command.Stop {
		p.sendLeg(x, line, truth, line.Status, true)
	}
}

// roam moves a line to the other NAS. The old one may send a Stop, and the new one a Start.
func (p *subscriber) roam(x *wire, line *command.Accounting, truth *life) {
	w := p.w
	w.audit.roams++
	single := x.v6From == 0 && (!w.cfg.Habits.DualStack || p.serial%2 != 0)
	if single && w.rng.IntN(2) == 0 {
		p.sendLeg(x, line, truth, command.Stop, false)
	}
	if x.nas == p.region.nas {
		x.nas = p.region.standby()
	} else {
		x.nas = p.region.nas
	}
	if x.roams, x.heard = x.roams+1, false; single && w.rng.IntN(2) == 0 {
		x.id = fmt.Sprintf("%s.%d.%d", line.SessionID, p.serial, x.roams)
	}
	if single && w.rng.IntN(2) == 0 {
		p.sendLeg(x, line, truth, command.Start, false)
	}
}

// sendLeg sends one request. The IPv6 session has the uploads of the line, the other its downloads.
func (p *subscriber) sendLeg(x *wire, line *command.Accounting, truth *life, status command.Status, v6 bool) {
	c := *line
	c.NAS, c.SessionID, c.Status, c.CallingStation, c.FramedIP = x.nas, x.id, status, p.station(), "10.0.0.1"
	if p.w.cfg.Habits.DualStack && p.serial%2 == 0 && (x.v6From != 0 || line.Status != command.Stop) {
		c.In = 0
	}
	if v6 {
		c.SessionID, c.FramedIP, c.Details.DelegatedPrefix = x.id+"-v6", "", "2001:db8::/56"
		c.In, c.Out, c.Seconds = line.In, 0, line.Event-x.v6From
	}
	if status == command.Start {
		c.In, c.Out, c.Seconds = 0, 0, 0
	}
	if status != command.Interim {
		x.unacked++
	}
	roams, first := x.roams, true
	p.persistThen(&c, truth, func() {
		if !first {
			return
		}
		if first = false; status != command.Interim {
			x.unacked--
		}
		x.heard = x.heard || roams == x.roams && (status == command.Interim || roams == 0)
		if line.Status == command.Stop {
			truth.last = line
		}
		if truth.last != nil && x.unacked == 0 {
			p.w.audit.acked(truth, truth.last)
		}
	})
}

// named reports whether an effect names the session as its NAS knows it now.
func (p *subscriber) named(e fsm.Effect) bool {
	x := p.wire
	if x == nil {
		return e.Session == p.session
	}
	return e.Session.NAS == x.nas && (e.Session.ID == x.id || e.Session.ID == x.id+"-v6") && e.Session.Start >= p.session.Start
}

// ignores decides whether the NAS keeps a session whose Disconnect it acknowledges.
func (p *subscriber) ignores(e fsm.Effect) bool {
	if e.Kind != fsm.EffectDisconnect || !p.w.cfg.Habits.Deaf || !p.w.chance(700) {
		return false
	}
	p.w.audit.ignored++
	return true
}
