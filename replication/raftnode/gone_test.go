package raftnode

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// lines is a log that several goroutines write.
type lines struct {
	mu sync.Mutex
	b  bytes.Buffer
}

// Write implements io.Writer.
func (l *lines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(b)
}

func (l *lines) has(text string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Contains(l.b.String(), text)
}

// A node that learns that its leader's process has ended stands for election before it would
// miss a heartbeat.
func TestLeaderThatIsGoneIsReplacedAtOnce(t *testing.T) {
	var log lines
	c := newCluster(t, 3, func(cfg *Config) { cfg.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	old := c.leader()
	c.apply(old, "a")
	c.stop(old)
	next := c.leader()
	if next == old {
		t.Fatal("the stopped node leads")
	}
	if !log.has(`this node stands for election" leader=` + old.cfg.NodeID) {
		t.Error("nobody stood before a heartbeat was missed")
	}
	c.say("b", old) // on a busy machine, another election may follow
	c.allHave([]string{"a", "b"})
}

// A node that still catches up with its log could lead and answer nothing: it stands
// after the others.
func TestNodeThatIsBusyStandsLast(t *testing.T) {
	c := newCluster(t, 3, nil)
	c.apply(c.leader(), "a")
	c.allHave([]string{"a"})
	two, three := c.members[1], c.members[2] // after n1, whoever leads
	if a, b := two.turnAfter("n1"), three.turnAfter("n1"); a != 0 || b != 1 {
		t.Errorf("n2 and n3 stand in turns %d and %d", a, b)
	}
	two.progress.since.Store(time.Now().Add(-time.Minute).UnixNano())
	if a, b := two.turnAfter("n1"), three.turnAfter("n1"); a <= b {
		t.Errorf("n2 is busy, and stands in turn %d, n3 in turn %d", a, b)
	}
}

// A connection that ends does not say that the leader is gone: it still listens.
func TestLostConnectionsDeposeNobody(t *testing.T) {
	c := newCluster(t, 3, func(cfg *Config) {
		cfg.Heartbeat, cfg.Election, cfg.LeaderLease = time.Minute, time.Minute, time.Minute
	})
	lead := c.leader()
	term := lead.Term()
	for i := range 3 {
		for _, m := range c.members {
			m.layer.mu.Lock()
			for conn := range m.layer.live {
				conn.NetConn().Close()
			}
			m.layer.mu.Unlock()
		}
		c.apply(lead, string(rune('a'+i)))
	}
	for _, m := range c.members {
		m.standIfGone("n1")
		m.standIfGone("n2")
	}
	if now := c.leader(); now != lead || now.Term() != term {
		t.Errorf("%s leads in term %d, before %s in term %d", now.cfg.NodeID, now.Term(), lead.cfg.NodeID, term)
	}
}

// A leader whose listener is out of reach goes on to lead by its own connections.
func TestLeaderBehindAClosedDoorIsNotDeposed(t *testing.T) {
	c := newCluster(t, 3, nil)
	lead := c.leader()
	term := lead.Term()
	lead.layer.listener.Close()
	for _, m := range c.members {
		m.standIfGone(raft.ServerID(lead.cfg.NodeID))
	}
	c.apply(lead, "a")
	if now := c.leader(); now != lead || now.Term() != term {
		t.Errorf("%s leads in term %d, before %s in term %d", now.cfg.NodeID, now.Term(), lead.cfg.NodeID, term)
	}
}

// With nobody to hear from, no heartbeat is missed first: in a new region, and in one of a
// single node at every start.
func TestWhoHasNobodyToHearFromLeadsAtOnce(t *testing.T) {
	patient := func(cfg *Config) { cfg.Heartbeat, cfg.Election, cfg.LeaderLease = time.Hour, time.Hour, time.Hour }
	newCluster(t, 3, patient).leader()
	c := newCluster(t, 1, patient)
	c.apply(c.leader(), "a")
	c.stop(c.members[0])
	c.start(c.members[0])
	c.apply(c.leader(), "b")
	c.allHave([]string{"a", "b"})
}

// A candidate has an idle connection to a member that was started anew since.
func TestAVoteIsAskedPastConnectionsThatEnded(t *testing.T) {
	c := newCluster(t, 3, func(cfg *Config) { cfg.Heartbeat, cfg.Election, cfg.LeaderLease = time.Hour, time.Hour, time.Hour })
	c.leader()
	asks, voter := c.members[0], c.members[1] // the last one leads
	head := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n1"), Addr: []byte(asks.trans.LocalAddr())}
	vote := func() error {
		return asks.trans.RequestVote("n2", voter.trans.LocalAddr(), &raft.RequestVoteRequest{RPCHeader: head}, &raft.RequestVoteResponse{})
	}
	preVote := func() error {
		return asks.trans.(raft.WithPreVote).RequestPreVote("n2", voter.trans.LocalAddr(), &raft.RequestPreVoteRequest{RPCHeader: head}, &raft.RequestPreVoteResponse{})
	}
	for i, ask := range []func() error{vote, preVote, vote} {
		if err := ask(); err != nil {
			t.Errorf("after %d starts: %v", i, err)
		}
		c.stop(voter)
		c.start(voter)
	}
}
