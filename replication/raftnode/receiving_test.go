package raftnode

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"meridian/replication/disk"
	"meridian/replication/identity"
)

// led is a member whose leader the test is.
type led struct {
	*testing.T
	*Node
	fsm  listFSM
	by   *raft.InmemTransport
	head raft.RPCHeader
	cmds []string // of the log, from index 11 on
}

func newLed(t *testing.T, change func(*Config)) *led {
	t.Helper()
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	cfg, err := testConfig(ca, "north", "n1", filepath.Join(t.TempDir(), "n1"))
	if err != nil {
		t.Fatal(err)
	}
	cfg.Heartbeat, cfg.Election, cfg.LeaderLease, cfg.TrailingLogs = time.Hour, time.Hour, time.Hour, 0
	if change != nil {
		change(&cfg)
	}
	l := &led{T: t}
	_, own := raft.NewInmemTransport("n1")
	_, l.by = raft.NewInmemTransportWithTimeout("n2", time.Minute)
	l.by.Connect("n1", own)
	l.head = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n2"), Addr: []byte("n2")}
	if l.Node, err = open(cfg, &l.fsm, func(*Node) (networkTransport, error) { return own, nil }); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
	for i := range 20 {
		l.cmds = append(l.cmds, fmt.Sprint("command ", 11+i))
	}
	return l
}

// sends has the leader send what follows index prev, up to last, which is committed.
func (l *led) sends(prev, last uint64) {
	l.Helper()
	in := &raft.AppendEntriesRequest{RPCHeader: l.head, Term: 1, PrevLogEntry: prev, PrevLogTerm: 1, LeaderCommitIndex: last}
	for i := prev + 1; i <= last; i++ {
		in.Entries = append(in.Entries, &raft.Log{Index: i, Term: 1, Data: []byte(l.cmds[i-11])})
	}
	var out raft.AppendEntriesResponse
	if err := l.by.AppendEntries("n1", "n1", in, &out); err != nil || !out.Success {
		l.Errorf("entries %d to %d: %+v, %v", prev+1, last, out, err)
	}
}

// snapshot has the leader send a snapshot that ends with index.
func (l *led) snapshot(index uint64) {
	l.Helper()
	if out, err := l.install(index); err != nil || !out.Success {
		l.Errorf("snapshot that ends with %d: %+v, %v", index, out, err)
	}
}

func (l *led) install(index uint64) (out raft.InstallSnapshotResponse, err error) {
	l.Helper()
	state, err := json.Marshal(l.cmds[:index-10])
	if err != nil {
		l.Fatal(err)
	}
	in := &raft.InstallSnapshotRequest{
		RPCHeader: l.head, SnapshotVersion: 1, Term: 1, LastLogIndex: index, LastLogTerm: 1, Size: int64(len(state)), ConfigurationIndex: 1,
		Configuration: raft.EncodeConfiguration(raft.Configuration{Servers: []raft.Server{{ID: "n1", Address: "n1"}, {ID: "n2", Address: "n2"}}}),
	}
	err = l.by.InstallSnapshot("n1", "n1", in, &out, strings.NewReader(string(state)))
	return out, err
}

func (l *led) has(last uint64) {
	l.Helper()
	if is := l.raft.AppliedIndex(); is != last {
		l.Errorf("index %d is applied, want %d", is, last)
	}
	eventually(l.T, "it has every command once", func() bool { return slices.Equal(l.fsm.list(), l.cmds[:last-10]) })
}

// A snapshot that ends with or before what a member has applied takes nothing back, and the leader
// goes on behind it by log, whatever the member still has of that.
func TestSnapshotOfWhatIsApplied(t *testing.T) {
	for _, e := range []Engine{EngineWAL, EngineBolt} {
		t.Run(string(e), func(t *testing.T) {
			l := newLed(t, func(cfg *Config) { cfg.Log = e })
			l.snapshot(12)
			l.sends(12, 16)
			l.snapshot(12) // the same
			l.has(16)
			l.snapshot(14) // a newer one
			l.has(16)
			if err := l.Snapshot(t.Context()); err != nil {
				t.Fatal(err)
			}
			l.sends(16, 18)
			l.snapshot(14) // one that ends before its own
			l.has(18)
			l.sends(14, 17)
			l.sends(14, 20)
			l.has(20)
			l.snapshot(24)
			l.has(24)

			// Who was replaced meanwhile is not to take the answer for a sign that it still leads.
			if err := l.by.AppendEntries("n1", "n1", &raft.AppendEntriesRequest{RPCHeader: l.head, Term: 2}, &raft.AppendEntriesResponse{}); err != nil {
				t.Fatal(err)
			}
			if out, err := l.install(24); err != nil || out.Success || out.Term != 2 {
				t.Errorf("a leader of an older term is told %+v, %v", out, err)
			}
		})
	}
}

// A leader that has committed more than it sends says nothing of what a member holds there from an older term:
// raft took that for committed, and applied it.
func TestOverruledEntriesAreNotApplied(t *testing.T) {
	l := newLed(t, nil)
	l.snapshot(12)
	l.behind12(1, 12, "overruled")
	l.behind12(2, 13) // it took in 13 of its own while it was about to send this
	l.behind12(2, 13, l.cmds[2])
	l.has(13)
}

// behind12 has the leader of a term send what follows index 12.
func (l *led) behind12(term, commit uint64, cmds ...string) {
	l.Helper()
	in := &raft.AppendEntriesRequest{RPCHeader: l.head, Term: term, PrevLogEntry: 12, PrevLogTerm: 1, LeaderCommitIndex: commit}
	for i, cmd := range cmds {
		in.Entries = append(in.Entries, &raft.Log{Index: uint64(13 + i), Term: term, Data: []byte(cmd)})
	}
	var out raft.AppendEntriesResponse
	if err := l.by.AppendEntries("n1", "n1", in, &out); err != nil || !out.Success {
		l.Errorf("%q in term %d: %+v, %v", cmds, term, out, err)
	}
}

// What takes the place of overruled entries is stored also where room is short: raft would go on to count those
// that it had removed, and take nothing more.
func TestOverruledEntriesAreReplacedWithoutRoom(t *testing.T) {
	var free atomic.Uint64
	free.Store(1 << 40)
	l := newLed(t, func(cfg *Config) {
		dc := disk.DefaultConfig()
		dc.Dir, dc.Room = cfg.Dir, func(string) (uint64, uint64, error) { return free.Load(), 1 << 40, nil }
		var err error
		if cfg.Disk, err = disk.New(dc); err != nil {
			t.Fatal(err)
		}
	})
	l.snapshot(12)
	l.behind12(1, 12, "overruled", "overruled, too")
	free.Store(1)
	l.behind12(2, 13, l.cmds[2])
	free.Store(1 << 40)
	l.behind12(2, 15, l.cmds[2:5]...)
	l.has(15)
}

// asked is a transport by which others ask something.
type asked struct {
	networkTransport
	calls chan raft.RPC
}

func (a asked) Consumer() <-chan raft.RPC { return a.calls }

// A snapshot that comes while raft applies what it ends with is late, too.
func TestSnapshotOfWhatIsBeingApplied(t *testing.T) {
	var applied atomic.Uint64
	others := asked{calls: make(chan raft.RPC)}
	r := &receiving{networkTransport: others, log: &store{}, calls: make(chan raft.RPC), closed: make(chan struct{}), applied: applied.Load, committed: func(uint64) {}}
	go r.pass()
	defer close(r.closed)
	others.calls <- raft.RPC{Command: &raft.AppendEntriesRequest{Term: 5, LeaderCommitIndex: 28}}
	<-r.calls
	state, answer := strings.NewReader("state"), make(chan raft.RPCResponse, 1)
	others.calls <- raft.RPC{Command: &raft.InstallSnapshotRequest{Term: 5, LastLogIndex: 28}, Reader: state, RespChan: answer}
	applied.Store(28) // raft is done with the entries, and takes the next call
	next := <-r.calls
	if _, installs := next.Command.(*raft.InstallSnapshotRequest); installs {
		t.Fatal("raft is to install it")
	}
	next.Respond(nil, nil)
	next = <-r.calls
	if beat, ok := next.Command.(*raft.AppendEntriesRequest); !ok || beat.Term != 5 {
		t.Errorf("raft is told %+v", next.Command)
	}
	next.Respond(&raft.AppendEntriesResponse{Term: 5, Success: true}, nil)
	got := <-answer
	if is, ok := got.Response.(*raft.InstallSnapshotResponse); !ok || !is.Success || is.Term != 5 || got.Error != nil || state.Len() != 0 {
		t.Errorf("%+v, %d octets are left", got, state.Len())
	}
}

// A candidate that still names a leader, from a heartbeat that came while it became one, votes for others: two
// such members would refuse each other for ever.
func TestCandidateThatNamesALeaderVotes(t *testing.T) {
	l := newLed(t, nil)
	l.snapshot(12)
	var now raft.TimeoutNowResponse
	if err := l.by.TimeoutNow("n1", "n1", &raft.TimeoutNowRequest{RPCHeader: l.head}, &now); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it stands for election", func() bool { return l.raft.CurrentTerm() == 2 })
	gone := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n3"), Addr: []byte("n3")}
	var heard raft.AppendEntriesResponse
	if err := l.by.AppendEntries("n1", "n1", &raft.AppendEntriesRequest{RPCHeader: gone, Term: 2}, &heard); err != nil {
		t.Fatal(err)
	}
	if leader, _ := l.raft.LeaderWithID(); leader != "n3" || l.raft.State() != raft.Candidate {
		t.Fatalf("it is a %s and names %q: this test wants a candidate that names n3", l.raft.State(), leader)
	}
	var would raft.RequestPreVoteResponse
	if err := l.by.RequestPreVote("n1", "n1", &raft.RequestPreVoteRequest{RPCHeader: l.head, Term: 3, LastLogIndex: 12, LastLogTerm: 1}, &would); err != nil || !would.Granted {
		t.Errorf("before an election: %+v, %v", would, err)
	}
	var votes raft.RequestVoteResponse
	if err := l.by.RequestVote("n1", "n1", &raft.RequestVoteRequest{RPCHeader: l.head, Term: 3, LastLogIndex: 12, LastLogTerm: 1}, &votes); err != nil || !votes.Granted {
		t.Errorf("in an election: %+v, %v", votes, err)
	}
}

// Two nodes come back empty under the names of former members. The one that is added first passes, in the
// log, the time when both voted. If its leader is silent just then, the other's vote would make it lead.
func TestAnEmptyNodeVotesForNobody(t *testing.T) {
	l := newLed(t, nil)
	var would raft.RequestPreVoteResponse
	if _ = l.by.RequestPreVote("n1", "n1", &raft.RequestPreVoteRequest{RPCHeader: l.head, Term: 3, LastLogIndex: 12, LastLogTerm: 1}, &would); would.Granted {
		t.Error("it would vote")
	}
	var votes raft.RequestVoteResponse
	if _ = l.by.RequestVote("n1", "n1", &raft.RequestVoteRequest{RPCHeader: l.head, Term: 3, LastLogIndex: 12, LastLogTerm: 1}, &votes); votes.Granted {
		t.Error("it votes")
	}
}

// A founder that heard of a term before it had written its log gets none until somebody is elected.
func TestAFounderWithoutALogVotes(t *testing.T) {
	l := newLed(t, nil)
	if err := l.by.AppendEntries("n1", "n1", &raft.AppendEntriesRequest{RPCHeader: l.head, Term: 2}, &raft.AppendEntriesResponse{}); err != nil {
		t.Fatal(err)
	}
	if err := l.Bootstrap([]Peer{{ID: "n1", Addr: "n1"}, {ID: "n2", Addr: "n2"}}); err != nil || l.LastIndex() != 0 {
		t.Fatalf("%d entries, %v", l.LastIndex(), err)
	}
	var votes raft.RequestVoteResponse
	if err := l.by.RequestVote("n1", "n1", &raft.RequestVoteRequest{RPCHeader: l.head, Term: 3, LastLogIndex: 2, LastLogTerm: 2}, &votes); err != nil || !votes.Granted {
		t.Errorf("%+v, %v", votes, err)
	}
}
