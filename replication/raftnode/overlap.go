package raftnode

import (
	"fmt"
	"math"

	"github.com/hashicorp/raft"
)

// A leader writes commands to its disk while they are on their way to the followers (Ongaro,
// "Consensus: Bridging Theory and Practice", §10.2.1), so that a commit waits for one sync, not for two
// in a row. Raft (hashicorp/raft 1.7.3) sends an entry only when StoreLogs has returned, and counts the
// leader's copy from then on. So StoreLogs returns early, and until the sync has ended nothing gets
// through by which that count would matter:
//
//   - a follower's answer about the entries (silent): with two voters or more no majority is without one;
//   - what another leader sends (receiving), which would be told that this member has them;
//   - the next write, and whoever reads the entries from the disk, takes them back or closes the log.
//
// When the write fails none of these ever does, until the member is opened anew.

// allEntries is an index that no entry is beyond.
const allEntries = math.MaxUint64

// overlap is a write that StoreLogs has not waited for.
type overlap struct {
	first uint64 // index
	done  chan struct{}
	err   error // set before done is closed
}

// owner is what a store asks of the member whose log it is.
type owner interface {
	// leadsOthers tells whether it leads, and commits nothing without a follower.
	leadsOthers() bool
	// stepDown ends its leadership soon, once the log takes nothing any more.
	stepDown()
}

// overlaps tells whether entries may be sent before they are synced. Only commands may: by
// a configuration the leader may become the only voter.
func (s *store) overlaps(logs []*raft.Log) bool {
	for _, l := range logs {
		if l.Type != raft.LogCommand {
			return false
		}
	}
	return s.running.Load() && s.owner.leadsOthers()
}

// writeBeside writes entries while raft goes on.
func (s *store) writeBeside(sealed []*raft.Log) {
	o := &overlap{first: sealed[0].Index, done: make(chan struct{})}
	s.overlap.Store(o)
	go func() {
		o.err = s.write(sealed)
		close(o.done)
		if o.err != nil {
			s.owner.stepDown()
		}
	}()
}

// synced waits until what StoreLogs has returned for is on the disk, up to index. An error is final.
func (s *store) synced(index uint64) error {
	o := s.overlap.Load()
	if o == nil || index < o.first {
		return nil
	}
	<-o.done
	return o.err
}

// lacks is why the disk does not have entries that raft takes to be there; nil while it may yet.
func (s *store) lacks() error {
	if o := s.overlap.Load(); o != nil {
		select {
		case <-o.done:
			return o.err
		default:
		}
	}
	return nil
}

// counts waits until a follower's answer to a call may count.
func (s *store) counts(in *raft.AppendEntriesRequest) error {
	if len(in.Entries) == 0 { // raft takes no answer to it for a copy
		return nil
	}
	if err := s.synced(in.Entries[len(in.Entries)-1].Index); err != nil {
		return fmt.Errorf("raftnode: the leader itself lacks what it sent: %w", err)
	}
	return nil
}

func (n *Node) leadsOthers() bool {
	if n.raft.State() != raft.Leader {
		return false
	}
	voters := 0
	for _, s := range n.raft.GetConfiguration().Configuration().Servers {
		if s.Suffrage == raft.Voter {
			voters++
		}
	}
	return voters > 1
}

// stepDown has raft store an entry: it follows as soon as that fails.
func (n *Node) stepDown() { n.raft.Barrier(0) }
