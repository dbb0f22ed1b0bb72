package raftnode

import (
	"errors"
	"io"
	"syscall"

	"github.com/hashicorp/raft"
)

// canvassing is a transport that asks for a vote again where the connection had ended. Raft keeps idle
// connections, also to a member that was started anew since, and asks once in an election: each of them
// would cost an election timeout. A member answers the same request alike (Raft paper, figure 2).
type canvassing struct{ networkTransport }

// RequestVote implements raft.Transport.
func (c canvassing) RequestVote(id raft.ServerID, to raft.ServerAddress, ask *raft.RequestVoteRequest, answer *raft.RequestVoteResponse) error {
	return pastEnded(func() error { return c.networkTransport.RequestVote(id, to, ask, answer) })
}

// RequestPreVote implements raft.WithPreVote.
func (c canvassing) RequestPreVote(id raft.ServerID, to raft.ServerAddress, ask *raft.RequestPreVoteRequest, answer *raft.RequestPreVoteResponse) error {
	return pastEnded(func() error { return c.networkTransport.RequestPreVote(id, to, ask, answer) })
}

// pastEnded calls once more for each idle connection that turns out to have ended.
func pastEnded(call func() error) error {
	for try := 0; ; try++ {
		err := call()
		if try == maxPooledConns || !errors.Is(err, io.EOF) && !errors.Is(err, syscall.ECONNRESET) && !errors.Is(err, syscall.EPIPE) {
			return err
		}
	}
}
