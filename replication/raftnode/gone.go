package raftnode

import (
	"context"
	"errors"
	"slices"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
)

// A leader whose process has ended is known to be gone long before a heartbeat is
// missed: its connections end, and its host says that nobody listens at its
// address. Then a follower stands for election at once, as it does when a leader
// hands over; the timeouts are for what only falls silent. One that stands in vain
// costs an election: who may lead is still decided by votes.
const (
	goneTries = 10 // a process closes its connections and its listener one after the other
	goneEach  = 50 * time.Millisecond
	// goneTurn is how long each voter leaves the one before it to be elected, so that
	// they do not all vote for themselves.
	goneTurn = 150 * time.Millisecond
	// goneBusy is how long the state machine may be at work on what it was given before
	// this node stands last: who leads has to catch up before anything is answered, and
	// a node that has just been started may have much to do.
	goneBusy = 50 * time.Millisecond
	// goneSettle is for what the leader had sent to reach the disk: raft counts it as contact then, and
	// the member that has it may be the only one that can be elected.
	goneSettle = 50 * time.Millisecond
	// goneSilence is the part of Heartbeat that it must have been silent for: raft's
	// leaders say something at least as often.
	goneSilence = 5
)

// lost is told that a connection from a member has ended. It never blocks.
func (n *Node) lost(member string) {
	select {
	case n.losses <- member:
	default:
	}
}

func (n *Node) watchLosses() {
	for {
		select {
		case member := <-n.losses:
			n.standIfGone(raft.ServerID(member))
		case <-n.stop:
			return
		}
	}
}

// standIfGone stands for election if a member leads and its process has ended.
func (n *Node) standIfGone(id raft.ServerID) {
	addr, leader := n.raft.LeaderWithID()
	turn := n.turnAfter(id)
	if leader != id || turn < 0 {
		return
	}
	for try := 0; !n.refused(string(addr)); try++ {
		if try == goneTries || !n.pause(goneEach) || !n.lacks(id) {
			return
		}
	}
	if !n.pause(goneSettle) {
		return
	}
	// Only its listener may be out of reach from here, while it goes on to lead by
	// connections of its own.
	heard := n.raft.LastContact()
	if !n.pause(n.cfg.Heartbeat/goneSilence + time.Duration(turn)*goneTurn) {
		return
	}
	if turn > 0 && !n.refused(string(addr)) {
		return
	}
	if n.lacks(id) && n.raft.LastContact().Equal(heard) {
		n.cfg.Logger.Info("raft: the leader's process has ended; this node stands for election", "leader", string(leader))
		n.stand()
	}
}

// hangUp ends the connections from a member.
func (n *Node) hangUp(member string) {
	if n.layer != nil {
		n.cfg.Logger.Warn("raft: the leader fell silent while it sent a snapshot: its connections are ended", "leader", member)
		n.layer.hangUp(member)
	}
}

// pause returns false when the node stops meanwhile.
func (n *Node) pause(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-n.stop:
		return false
	}
}

// lacks tells whether this node still takes a member for its leader, or knows of none:
// another may have stood in vain, since its log ends before this one's. A node that has
// given its vote has heard of somebody.
func (n *Node) lacks(id raft.ServerID) bool {
	_, now := n.raft.LeaderWithID()
	return (now == id || now == "") && n.state() == raft.Follower
}

// turnAfter is this node's place among the voters beside a leader, −1 if it has no
// vote. Those whose state machine is at work come after all others.
func (n *Node) turnAfter(leader raft.ServerID) int {
	var voters []raft.ServerID
	for _, s := range n.raft.GetConfiguration().Configuration().Servers {
		if s.Suffrage == raft.Voter && s.ID != leader {
			voters = append(voters, s.ID)
		}
	}
	slices.Sort(voters)
	turn := slices.Index(voters, raft.ServerID(n.cfg.NodeID))
	if turn >= 0 && n.progress.busyFor() > goneBusy {
		turn += len(voters)
	}
	return turn
}

// refused tells whether a host says that nobody listens at an address. An address
// that does not answer is no such word.
func (n *Node) refused(addr string) bool {
	ctx, cancel := context.WithTimeout(n.layer.ctx, n.cfg.Heartbeat/2)
	defer cancel()
	conn, _, err := n.layer.dial(ctx, addr)
	if err == nil {
		conn.Close()
	}
	return errors.Is(err, syscall.ECONNREFUSED)
}

// stand has this node stand for election now: it tells itself what a leader tells
// the one that it hands over to.
func (n *Node) stand() {
	own, id := n.trans.LocalAddr(), raft.ServerID(n.cfg.NodeID)
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: n.trans.EncodePeer(id, own)}
	if err := n.trans.TimeoutNow(id, own, &raft.TimeoutNowRequest{RPCHeader: header}, &raft.TimeoutNowResponse{}); err != nil {
		n.cfg.Logger.Warn("raft: could not stand for election before a leader's time is over", "err", err)
	}
}

// standIfAlone has the only voter of a region lead at once: it would wait for nobody.
func (n *Node) standIfAlone() {
	if peers, err := n.Peers(); err == nil && len(peers) == 1 && peers[0].ID == n.cfg.NodeID {
		n.stand()
	}
}
