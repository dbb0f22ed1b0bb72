package raftnode

import (
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"meridian/replication/disk"
)

// heldSync holds the next sync of a log until it is told how that ends.
type heldSync struct {
	armed atomic.Bool
	end   chan error
}

func (h *heldSync) hook(op disk.Op, path string, do func() error) error {
	if op == disk.Sync && strings.HasSuffix(path, ".wal") && h.armed.CompareAndSwap(true, false) {
		if err := <-h.end; err != nil {
			return err
		}
	}
	return do()
}

// unpiped is a transport by which raft has one call on the way at a time.
type unpiped struct{ networkTransport }

func (unpiped) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

// slowLeader is a region in virtual time whose leader's next sync is held.
type slowLeader struct {
	*virtualCluster
	t    *testing.T
	lead int
	sync *heldSync
}

// withSlowLeader runs a test with and without pipelines.
func withSlowLeader(t *testing.T, test func(*testing.T, *slowLeader)) {
	for name, by := range map[string]func(networkTransport) networkTransport{
		"piped":   func(t networkTransport) networkTransport { return t },
		"unpiped": func(t networkTransport) networkTransport { return unpiped{t} },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var syncs []*heldSync
				s := &slowLeader{t: t}
				s.virtualCluster = newVirtualCluster(t, func(c *Config, own networkTransport) networkTransport {
					h := &heldSync{end: make(chan error)}
					syncs, c.Disk = append(syncs, h), testDisk(t, c.Dir, h.hook)
					return by(own)
				})
				defer func() {
					for i, n := range s.nodes {
						close(syncs[i].end)
						n.cfg.Handover = 0
						if err := n.Close(); err != nil {
							t.Error(err)
						}
					}
				}()
				s.lead, _ = s.leader(t, 0, 1, 2)
				s.sync = syncs[s.lead]
				if err := s.nodes[s.lead].Apply([]byte("before"), time.Second).Error(); err != nil {
					t.Fatal(err)
				}
				test(t, s)
			})
		})
	}
}

// hold does something whose sync is held, and lets all happen that can before the disk counts as stalled.
func (s *slowLeader) hold(do func() error) <-chan error {
	s.sync.armed.Store(true)
	answer := make(chan error, 1)
	go func() { answer <- do() }()
	time.Sleep(250 * time.Millisecond)
	synctest.Wait()
	if len(answer) > 0 {
		s.t.Fatalf("answered before the leader's sync has ended: %v", <-answer)
	}
	return answer
}

func (s *slowLeader) propose() error {
	return s.nodes[s.lead].Apply([]byte("held"), time.Second).Error()
}

func (s *slowLeader) appliedBy() (members []int) {
	for i, f := range s.fsms {
		if slices.Contains(f.list(), "held") {
			members = append(members, i)
		}
	}
	return members
}

// With a follower away the leader's copy decides: it counts when it is synced, although it is sent before.
func TestLeaderSendsWhileItSyncs(t *testing.T) {
	withSlowLeader(t, func(t *testing.T, s *slowLeader) {
		index := s.nodes[s.lead].LastIndex() + 1
		s.cut((s.lead + 1) % 3)
		answer := s.hold(s.propose)
		if has := s.nodes[(s.lead+2)%3].LastIndex(); has != index {
			t.Errorf("the follower's log ends at %d, want %d", has, index)
		}
		if by := s.appliedBy(); by != nil {
			t.Errorf("it is on one disk, and applied by %v", by)
		}
		s.sync.end <- nil
		if err := <-answer; err != nil {
			t.Error(err)
		}
	})
}

func TestLeaderWhoseSyncFailsAfterItSent(t *testing.T) {
	withSlowLeader(t, func(t *testing.T, s *slowLeader) {
		sick, next, away := s.nodes[s.lead], (s.lead+2)%3, (s.lead+1)%3
		s.cut(away)
		answer := s.hold(s.propose)
		s.sync.end <- syscall.EIO
		synctest.Wait()
		if len(answer) == 0 || sick.raft.State() == raft.Leader {
			t.Fatal("it goes on leading")
		}
		if err := <-answer; err == nil || NotProposed(err) {
			t.Errorf("the outcome is unknown, and the answer is %v", err)
		}

		// Raft still takes the entry to be in its log. A leader who sends it must not hear that.
		in := &raft.AppendEntriesRequest{
			RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(s.nodes[next].ID()), Addr: []byte(s.nodes[next].Addr())},
			Term:      sick.Term(), PrevLogEntry: sick.LastIndex(), PrevLogTerm: sick.Term(),
		}
		var out raft.AppendEntriesResponse
		if err := s.trans[next].AppendEntries("", raft.ServerAddress(sick.Addr()), in, &out); !errors.Is(err, syscall.EIO) || out.Success {
			t.Errorf("asked whether it has the entry: %+v, %v", out, err)
		}
		if by := s.appliedBy(); by != nil {
			t.Errorf("it is on one disk, and applied by %v", by)
		}

		s.heal(away)
		if lead, _ := s.leader(t, next, away); lead != next || s.nodes[lead].Barrier(t.Context()) != nil || !slices.Contains(s.appliedBy(), next) {
			t.Errorf("member %d leads, it is applied by %v", lead, s.appliedBy())
		}
	})
}

// A leader that is handing over takes no entry by which it would step down.
func TestLeaderWhoseSyncFailsWhileItHandsOver(t *testing.T) {
	withSlowLeader(t, func(t *testing.T, s *slowLeader) {
		answer := s.hold(s.propose)
		go s.nodes[s.lead].TransferLeadership(t.Context())
		synctest.Wait()
		s.sync.end <- syscall.EIO
		s.leader(t, (s.lead+1)%3, (s.lead+2)%3)
		if err := <-answer; err == nil {
			t.Error("acknowledged without a disk")
		}
	})
}

// Raft goes on while the leader's sync hangs. But that member neither stands for election nor
// makes another hope for its vote.
func TestLeaderWhoseSyncHangsStaysOutOfElections(t *testing.T) {
	withSlowLeader(t, func(t *testing.T, s *slowLeader) {
		other := s.nodes[(s.lead+2)%3]
		term := other.Term()
		s.cut((s.lead + 1) % 3)
		s.hold(s.propose)
		time.Sleep(time.Minute)
		if sick := s.nodes[s.lead]; other.Term() != term || sick.Term() != term || sick.raft.State() == raft.Leader {
			t.Errorf("terms %d and %d after %d; it is %s", sick.Term(), other.Term(), term, sick.raft.State())
		}
	})
}

// Where no follower's answer is needed none can be kept back: the only voter waits for its
// sync, and so does who becomes it.
func TestOnlyVoterWaitsForItsSync(t *testing.T) {
	withSlowLeader(t, func(t *testing.T, s *slowLeader) {
		remove := func(i int) error { return s.nodes[s.lead].RemoveServer(t.Context(), s.nodes[(s.lead+i)%3].ID()) }
		if err := remove(1); err != nil {
			t.Fatal(err)
		}
		for _, do := range []func() error{func() error { return remove(2) }, s.propose} {
			answer := s.hold(do)
			s.sync.end <- nil
			if err := <-answer; err != nil {
				t.Fatal(err)
			}
		}
	})
}

// leading is a member that always leads others.
type leading struct{}

func (leading) leadsOthers() bool { return true }
func (leading) stepDown()         {}

func TestLogWaitsForWhatItWritesBeside(t *testing.T) {
	for name, use := range map[string]func(*store) error{
		"read":      func(s *store) error { return s.GetLog(2, &raft.Log{}) },
		"write":     func(s *store) error { return s.StoreLogs(entries(3, 4)) },
		"take back": func(s *store) error { return s.DeleteRange(2, 2) },
		"close":     (*store).Close,
		"end": func(s *store) error {
			if last, err := s.LastIndex(); err != nil || last != 2 {
				return errors.Join(err, errors.New("it ends before what was stored"))
			}
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir, held := t.TempDir(), &heldSync{end: make(chan error)}
				s, err := openStore(dir, EngineWAL, 1<<16, testRing('r'), testDisk(t, dir, held.hook), slog.New(slog.DiscardHandler), &counters{})
				if err != nil {
					t.Fatal(err)
				}
				defer s.Close()
				s.owner = leading{}
				s.running.Store(true)
				held.armed.Store(true)
				if err := s.StoreLogs(entries(1, 2)); err != nil {
					t.Fatal(err)
				}
				done := make(chan error, 1)
				go func() { done <- use(s) }()
				if synctest.Wait(); len(done) > 0 {
					t.Error("it did not wait")
				}
				held.end <- nil
				if err := <-done; err != nil {
					t.Error(err)
				}
			})
		})
	}
}
