package raftnode

import (
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// A leader that was paused first hears of its successor in a heartbeat, while commands wait to be proposed.
func TestALeaderDeposedByAHeartbeatStoresNothing(t *testing.T) {
	c := newCluster(t, 3, func(cfg *Config) { cfg.Heartbeat, cfg.Election, cfg.LeaderLease = time.Hour, time.Hour, time.Hour })
	old := c.leader()
	c.apply(old, "a")
	c.allHave([]string{"a"})
	next, last := c.follower(old), old.LastIndex()

	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(next.ID()), Addr: []byte(next.Addr())}
	heartbeat, response := &raft.AppendEntriesRequest{RPCHeader: header, Term: old.Term() + 1}, &raft.AppendEntriesResponse{}
	err := next.trans.AppendEntries(raft.ServerID(old.ID()), old.trans.LocalAddr(), heartbeat, response)
	if err != nil || !response.Success {
		t.Fatalf("the heartbeat got %+v: %v", response, err)
	}

	err = old.raft.Apply([]byte("b"), 0).Error()
	if !errors.Is(err, raft.ErrNotLeader) || old.LastIndex() != last {
		t.Errorf("the log has grown from %d to %d entries: %v", last, old.LastIndex(), err)
	}
}
