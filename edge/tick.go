package edge

import (
	"context"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/replication/raftnode"
)

const (
	// atOnce is how long region time waits for members to answer.
	atOnce = 300 * time.Millisecond
	// atLast is how long they are asked beside it. On a starved machine a connection alone can
	// take longer than atOnce, and would be begun anew each time.
	atLast = 10 * time.Second
	// beforeRemoval is how long they have to show that a region can go on without one of them.
	beforeRemoval = 3 * time.Second
)

// tick moves region time and keeps the mode, while this node leads.
func (n *Node) tick(ctx context.Context) {
	t := time.NewTicker(n.cfg.TickEach)
	defer t.Stop()
	var caughtUp uint64 // what was committed at the look before
	for {
		var now int64
		n.store.View(func(s *fsm.State) { now = s.Now })
		members, err := n.store.Raft().Servers()
		if err == nil {
			committed := n.store.Raft().CommitIndex()
			seen := n.see(ctx, members, atOnce)
			if len(seen) < len(members) && n.asking.CompareAndSwap(false, true) {
				n.wg.Go(func() {
					defer n.asking.Store(false)
					n.see(ctx, members, atLast)
				})
			}
			if n.cfg.Sandbox != nil {
				n.tickSandbox(ctx)
			} else if clocks, voters := n.clocks(members); n.plausible(clocks, voters, now) {
				n.move(ctx, clocks, now)
			}
			if caughtUp > 0 {
				n.tend(ctx, members, seen, caughtUp)
			}
			caughtUp = committed
		}
		n.keepMode(ctx)
		select {
		case <-t.C:
		case <-n.tickNow:
		case <-ctx.Done():
			return
		}
	}
}

// tickSoon moves region time without waiting for the next tick. An offering that is valid from the
// moment of its publication is not in force until then, and its subscribers would be refused.
func (n *Node) tickSoon() {
	select {
	case n.tickNow <- struct{}{}:
	default:
	}
}

// move moves region time, which was before, by the clocks of a majority.
func (n *Node) move(ctx context.Context, clocks []int64, before int64) {
	read := time.Now()
	if _, err := n.store.Do(ctx, &command.Tick{Meta: n.meta(), Clocks: clocks}); err != nil {
		if ctx.Err() == nil {
			n.logger.Warn("tick", "error", err)
		}
		return
	}
	var now int64
	n.store.View(func(s *fsm.State) { now = s.Now })
	if now > before {
		n.mu.Lock()
		n.moved = read
		n.mu.Unlock()
		n.regionTime.follow(time.UnixMicro(now), read)
	}
}

// plausible tells whether the clocks of so many voters may move region time, which
// is now (Unix microseconds), and keeps how far they are beyond it.
func (n *Node) plausible(clocks []int64, voters int, now int64) bool {
	n.mu.Lock()
	ahead, ok := n.clock.Plausible(clocks, voters, now, time.Since(n.started).Microseconds())
	n.jumped = time.Duration(ahead) * time.Microsecond
	n.mu.Unlock()
	if _, known := n.regionTime.at(time.Now()); ahead > 0 && !known { // no tick has told it, and reports need dates
		n.regionTime.set(time.UnixMicro(now), time.Now())
	}
	return ok
}

// keepTime has a node that comes to lead go on with the time that it was told: see
// fsm.TimeGuard.
func (n *Node) keepTime() {
	var now int64
	n.store.View(func(s *fsm.State) { now = s.Now })
	began := time.Now()
	told, known := n.regionTime.at(began)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.moved = began
	if known {
		n.clock.Lead(max(told.UnixMicro(), now), began.Sub(n.started).Microseconds())
	}
}

// ConfirmTime has the leader take what the clocks of a majority say, however far
// ahead it is: a person has looked at them.
func (n *Node) ConfirmTime() error {
	if !n.store.IsLeader() {
		return errNotLeader
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.clock.Confirm()
	n.logger.Warn("region time follows the nodes' clocks: confirmed by a person", "ahead", n.jumped)
	return nil
}

// clocks are what those of the voters say now, as far as they are known; their median is taken
// by the state machine.
func (n *Node) clocks(members []raftnode.Server) (clocks []int64, voters int) {
	skews := map[string]time.Duration{}
	for _, m := range members {
		if !m.Voter {
			continue
		}
		voters++
		at := time.Now()
		own := n.shifted(at)
		if m.ID == n.cfg.Node {
			clocks = append(clocks, own.UnixMicro())
		} else if clock, known := n.clocksSeen.at(m.ID, at); known {
			clocks = append(clocks, clock.UnixMicro())
			skews[m.ID] = clock.Sub(own)
		}
	}
	n.mu.Lock()
	n.skews = skews
	n.mu.Unlock()
	return clocks, voters
}

// greatestSkew is how far another node's clock is from this leader's.
func (n *Node) greatestSkew() (most time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, skew := range n.skews {
		most = max(most, skew.Abs())
	}
	return most
}

// keepMode follows the link: see uplink.Standing.
func (n *Node) keepMode(ctx context.Context) {
	if err := n.uplink.Fence(ctx); err != nil && ctx.Err() == nil {
		n.logger.Warn("a region that is behind the centre could not be fenced yet", "error", err)
	}
	var now command.Mode
	n.store.View(func(s *fsm.State) { now = s.Mode })
	up := n.link.State().Connected
	n.mu.Lock()
	n.linked = n.linked || up
	mode := n.modes.Look(up, time.Since(n.started), n.cfg.IsolatedAfter, now)
	n.mu.Unlock()
	if err := n.uplink.SetMode(ctx, mode); err != nil && ctx.Err() == nil {
		n.logger.Warn("set mode", "mode", mode.String(), "error", err)
	}
}

func (n *Node) pause(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}
