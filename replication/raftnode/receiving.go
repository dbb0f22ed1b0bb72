package raftnode

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"meridian/replication/disk"
)

// receiving is a transport that does for raft what this lacks (hashicorp/raft 1.7.3). Until raft has all of a
// snapshot that it is sent it does nothing else, and votes for nobody. So it gets none for which there is no
// room, of which it would take everything too, every ten seconds; and the rest of one is not waited for when
// its leader falls silent. Of what a leader sends it gets only what follows the applied entries. And raft takes
// heartbeats beside its own loop: one that comes while a member becomes a candidate has it name that leader for
// good, and two such members would refuse each other for ever.
type receiving struct {
	networkTransport
	log     *store
	room    func(octets uint64) error
	heard   func() time.Time    // when the leader said something last
	hangUp  func(leader string) // ends its connections
	each    time.Duration       // in which a leader says something
	applied func() uint64       // the last entry that is; every leader has the same up to there
	former  func() []byte       // the leader that a candidate still names, or nil

	waits     func() bool        // to be added
	committed func(index uint64) // is told a leader's commit index
	installed atomic.Uint64      // snapshots

	member atomic.Pointer[raft.Raft] // nil while it starts

	calls  chan raft.RPC
	closed chan struct{}
	once   sync.Once
}

// errNoMember is what a node that waits to be added answers to candidates. Raft would vote for any, also for one that is
// half way through its log, where a former member had this node's name.
var errNoMember = errors.New("raftnode: this node waits to be added, and votes for nobody")

// pass hands on what other members ask until the transport is closed. Nobody else hands raft entries.
func (r *receiving) pass() {
	for {
		select {
		case call := <-r.networkTransport.Consumer():
			switch in := call.Command.(type) {
			case *raft.AppendEntriesRequest:
				if err := r.log.synced(allEntries); err != nil { // of when this member led
					call.Respond(&raft.AppendEntriesResponse{}, err)
					continue
				}
				r.committed(in.LeaderCommitIndex)
				call.Command = behind(*in, r.applied())
			case *raft.RequestPreVoteRequest:
				if r.waits() {
					call.Respond(&raft.RequestPreVoteResponse{}, errNoMember)
					continue
				}
				if r.log.disk.Stalled() { // the vote would not follow, and the term be lost
					call.Respond(&raft.RequestPreVoteResponse{}, disk.ErrStalled)
					continue
				}
				if leader := r.former(); leader != nil {
					asks := *in
					asks.Addr = leader // raft refuses all others
					call.Command = &asks
				}
			case *raft.RequestVoteRequest:
				if r.waits() {
					call.Respond(&raft.RequestVoteResponse{}, errNoMember)
					continue
				}
				if r.former() != nil {
					asks := *in
					asks.LeadershipTransfer = true // raft refuses all others
					call.Command = &asks
				}
			case *raft.InstallSnapshotRequest:
				r.ask(nil) // which raft refuses: it has applied what it was handed before
				if in.LastLogIndex <= r.applied() {
					go r.has(call, in)
					continue
				}
				if err := r.room(uint64(in.Size)); err != nil {
					// What cannot be encoded has the transport hang up: the snapshot is on its way already.
					call.Respond(func() {}, err)
					continue
				}
				answer := make(chan raft.RPCResponse, 1)
				go r.watch(string(in.ID), answer, call.RespChan)
				call.RespChan = answer
			}
			r.hand(call)
		case <-r.closed:
			return
		}
	}
}

// waits tells whether this node has no log and is no founder, who may have a term without one.
func (n *Node) waits() bool { return n.raft.LastIndex() == 0 && !n.founder.Load() }

// former is the leader that this member names although it stands for election; nil: it names none, or follows.
func (n *Node) former() []byte {
	leader, id := n.raft.LeaderWithID()
	if leader == "" || n.state() != raft.Candidate {
		return nil
	}
	return n.trans.EncodePeer(id, leader)
}

func (r *receiving) hand(call raft.RPC) {
	select {
	case r.calls <- call:
	case <-r.closed:
	}
}

// ask is a call of our own. Raft answers it when it has done what it was handed before.
func (r *receiving) ask(command any) raft.RPCResponse {
	answer := make(chan raft.RPCResponse, 1)
	r.hand(raft.RPC{Command: command, RespChan: answer})
	select {
	case a := <-answer:
		return a
	case <-r.closed:
		return raft.RPCResponse{Error: raft.ErrRaftShutdown}
	}
}

// behind is what a leader sends without what is applied. That may not be in the log any more, where raft looks
// for it, and would refuse for ever what follows. And it says no more to be committed than it has or names: what
// a member holds after that may be overruled, and raft would apply it.
func behind(in raft.AppendEntriesRequest, applied uint64) *raft.AppendEntriesRequest {
	in.LeaderCommitIndex = min(in.LeaderCommitIndex, in.PrevLogEntry+uint64(len(in.Entries)))
	if in.PrevLogEntry <= applied {
		in.Entries = in.Entries[min(applied-in.PrevLogEntry, uint64(len(in.Entries))):]
		in.PrevLogEntry, in.PrevLogTerm = 0, 0
	}
	return &in
}

// has answers a leader who sends a snapshot of what is applied, as one does to a member that was removed and
// added anew: what it did for the member of before may go on for a while. Raft would go back to it, take away what
// follows it in the log, although that was acknowledged, and wait there for the next command. To raft it is a heartbeat.
func (r *receiving) has(call raft.RPC, in *raft.InstallSnapshotRequest) {
	_, lost := io.Copy(io.Discard, call.Reader)
	a := r.ask(&raft.AppendEntriesRequest{RPCHeader: in.RPCHeader, Term: in.Term})
	if out, ok := a.Response.(*raft.AppendEntriesResponse); ok {
		a.Response = &raft.InstallSnapshotResponse{RPCHeader: out.RPCHeader, Term: out.Term, Success: out.Success}
	}
	call.Respond(a.Response, errors.Join(lost, a.Error))
}

// watch hands raft's answer on. Until there is one it hangs up on a leader that says nothing any more.
func (r *receiving) watch(leader string, answer <-chan raft.RPCResponse, to chan<- raft.RPCResponse) {
	look := time.NewTicker(r.each)
	defer look.Stop()
	for last := r.heard(); ; {
		select {
		case a := <-answer:
			if out, ok := a.Response.(*raft.InstallSnapshotResponse); ok && out.Success {
				r.installed.Add(1)
			}
			to <- a
			return
		case <-look.C:
			now := r.heard()
			if now.Equal(last) {
				r.hangUp(leader)
			}
			last = now
		case <-r.closed:
			return
		}
	}
}

// Consumer implements raft.Transport.
func (r *receiving) Consumer() <-chan raft.RPC { return r.calls }

// Close implements raft.WithClose.
func (r *receiving) Close() error {
	r.once.Do(func() { close(r.closed) })
	return r.networkTransport.Close()
}
