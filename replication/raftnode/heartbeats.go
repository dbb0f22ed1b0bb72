package raftnode

import "github.com/hashicorp/raft"

// SetHeartbeatHandler implements raft.Transport. Raft handles a heartbeat outside its main loop, so that a slow disk
// causes no election. That is safe only if the heartbeat changes neither term nor role, so all others go to the loop.
// Otherwise a leader's loop misses that it was deposed, and stores its next command under its successor's term. The
// logs then differ in an entry that Raft takes to be the same (hashicorp/raft 1.7.3, its issue 695).
func (r *receiving) SetHeartbeatHandler(handle func(raft.RPC)) {
	r.networkTransport.SetHeartbeatHandler(func(call raft.RPC) {
		in, ok := call.Command.(*raft.AppendEntriesRequest)
		if member := r.member.Load(); ok && member != nil && member.State() == raft.Follower && member.CurrentTerm() == in.Term {
			handle(call)
			return
		}
		r.hand(call)
	})
}
