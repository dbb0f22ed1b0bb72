package raftnode

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"meridian/replication/disk"
)

func testDisk(t testing.TB, dir string, hook disk.Hook) *disk.Layer {
	t.Helper()
	c := disk.DefaultConfig()
	c.Dir, c.Hook, c.StallAfter = dir, hook, 300*time.Millisecond
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	l, err := disk.New(c)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// faults fails operations of one kind on files of one kind while it is armed.
type faults struct {
	mu     sync.Mutex
	op     disk.Op
	suffix string // of the file's name
	err    error
	after  bool // the operation is done, and then said to have failed
	hits   int
}

func (f *faults) arm(op disk.Op, suffix string, err error, after bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.op, f.suffix, f.err, f.after, f.hits = op, suffix, err, after, 0
}

func (f *faults) heal() { f.arm(0, "", nil, false) }

func (f *faults) hit() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.hits
}

func (f *faults) hook(op disk.Op, path string, do func() error) error {
	f.mu.Lock()
	fail, after := f.err, f.after
	if op != f.op || !strings.HasSuffix(path, f.suffix) {
		fail = nil
	} else if fail != nil {
		f.hits++
	}
	f.mu.Unlock()
	if fail == nil {
		return do()
	}
	if after {
		return errors.Join(do(), fail)
	}
	return fail
}

// A log whose disk fails anywhere takes nothing more, and when it is opened anew
// it has everything that was stored and goes on.
func TestLogSurvivesDiskErrors(t *testing.T) {
	for _, c := range []struct {
		name   string
		op     disk.Op
		suffix string
		err    error
		after  bool
	}{
		{"write of an entry", disk.Write, ".wal", syscall.EIO, false},
		{"sync of an entry", disk.Sync, ".wal", syscall.EIO, false},
		{"sync of an entry that came to the disk", disk.Sync, ".wal", syscall.EIO, true},
		{"mark", disk.Write, markFile, syscall.ENOSPC, false},
		{"metadata of a new file", disk.Commit, metaFile, syscall.ENOSPC, false},
		{"metadata of a new file that came to the disk", disk.Commit, metaFile, syscall.EIO, true},
		{"room for a new file", disk.Create, ".wal", syscall.ENOSPC, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			one := func(i uint64) []*raft.Log { // some sixty fill a file
				return []*raft.Log{{Index: i, Term: 2, Data: fmt.Appendf(nil, "entry %d %01000d", i, 0)}}
			}
			dir := t.TempDir()
			f := &faults{}
			layer := testDisk(t, dir, f.hook)
			s, err := openStore(dir, EngineWAL, 1<<16, testRing('r'), layer, discard(), &counters{})
			if err != nil {
				t.Fatal(err)
			}
			if err := s.SetUint64(keyCurrentTerm, 2); err != nil { // that of the entries
				t.Fatal(err)
			}
			const healthy = 100
			for i := uint64(1); i <= healthy; i++ {
				if err := s.StoreLogs(one(i)); err != nil {
					t.Fatal(err)
				}
			}
			f.arm(c.op, c.suffix, c.err, c.after)
			stored := uint64(healthy)
			for ; stored < 10_000; stored++ {
				if err = s.StoreLogs(one(stored + 1)); err != nil {
					break
				}
			}
			var fault *disk.Error
			if !errors.As(err, &fault) || !errors.Is(err, c.err) || fault.Cause() != layer.State().Cause {
				t.Fatalf("after entry %d: %v, state %+v", stored, err, layer.State())
			}
			hits := f.hit()
			f.heal()
			for range 3 { // healed or not: what is open is never tried again
				if err := s.StoreLogs(one(stored + 1)); !errors.As(err, &fault) {
					t.Fatalf("a failed log answered %v", err)
				}
			}
			if f.hit() != 0 || hits != 1 || layer.Err() == nil {
				t.Errorf("%d and %d operations reached the disk, failure %v", hits, f.hit(), layer.Err())
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			layer.Reset()
			if s, err = openStore(dir, EngineWAL, 1<<16, testRing('r'), layer, discard(), &counters{}); err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			if err := s.check(0, 0); err != nil {
				t.Fatal(err)
			}
			last, err := s.LastIndex()
			if err != nil || last < stored || last > stored+1 {
				t.Fatalf("%d entries were stored, the log ends at %d: %v", stored, last, err)
			}
			for i := last + 1; i < last+150; i++ { // over the end of more than one file
				if err := s.StoreLogs(one(i)); err != nil {
					t.Fatalf("entry %d after healing: %v", i, err)
				}
			}
			var l raft.Log
			if err := s.GetLog(stored, &l); err != nil || string(l.Data) != string(one(stored)[0].Data) {
				t.Fatalf("the last stored entry: %q, %v", l.Data, err)
			}
		})
	}
}

// So does a log that could not begin its next file after a snapshot had replaced the beginning of
// its last.
func TestLogWithoutItsBeginningGoesOnInANewFile(t *testing.T) {
	dir := t.TempDir()
	f := &faults{}
	reopen := func() *store {
		s, err := openStore(dir, EngineWAL, 1<<16, testRing('r'), testDisk(t, dir, f.hook), discard(), &counters{})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	s := reopen()
	if err := errors.Join(s.SetUint64(keyCurrentTerm, 2), s.StoreLogs(entries(1, 30)), s.DeleteRange(1, 20)); err != nil {
		t.Fatal(err)
	}
	f.arm(disk.Commit, metaFile, syscall.ENOSPC, false)
	last := uint64(30)
	for s.StoreLogs(entries(last+1, last+10)) == nil {
		last += 10
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	f.heal()
	s = reopen()
	defer s.Close()
	first, err := s.FirstIndex()
	if got, err2 := s.LastIndex(); errors.Join(err, err2, s.check(20, 2)) != nil || first != 21 || got < last {
		t.Errorf("%d to %d of 21 to %d are there: %v", first, got, last, errors.Join(err, err2, s.check(20, 2)))
	} else if err := s.StoreLogs(entries(got+1, got+10)); err != nil {
		t.Error(err)
	}
}

// A log that could not begin its next file is opened again with the disk failing at each place
// of that, or the process dying there: the opening after it finds everything.
func TestOpeningALogSurvivesDiskErrors(t *testing.T) {
	dir := t.TempDir()
	f := &faults{}
	reopen := func() (*store, error) {
		return openStore(dir, EngineWAL, 1<<16, testRing('r'), testDisk(t, dir, f.hook), discard(), &counters{})
	}
	s, err := reopen()
	if err != nil {
		t.Fatal(err)
	}
	if err := s.SetUint64(keyCurrentTerm, 2); err != nil {
		t.Fatal(err)
	}
	f.arm(disk.Commit, metaFile, syscall.ENOSPC, false)
	var last uint64
	for err == nil && last < 1000 {
		if err = s.StoreLogs(entries(last+1, last+10)); err == nil {
			last += 10
		}
	}
	if err := s.Close(); err != nil || f.hit() == 0 {
		t.Fatalf("%v, %d entries, %d faults", err, last, f.hit())
	}
	files, err := filepath.Glob(filepath.Join(dir, "log", "*.wal"))
	if err != nil {
		t.Fatal(err)
	}
	next := fmt.Sprintf("-%016x.wal", len(files)) // what opening begins
	for _, at := range []struct {
		name   string
		op     disk.Op
		suffix string
		after  bool
	}{
		{"file", disk.Create, next, true}, {"its entries", disk.Write, next, false}, {"their sync", disk.Sync, next, true},
		{"metadata", disk.Commit, metaFile, false}, {"metadata that came to the disk", disk.Commit, metaFile, true},
	} {
		f.arm(at.op, at.suffix, syscall.EIO, at.after)
		if s, err = reopen(); err == nil {
			t.Errorf("%s: it opens", at.name)
			s.Close()
		}
		f.heal()
	}
	if s, err = reopen(); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if got, err := s.LastIndex(); err != nil || got < last || s.check(0, 0) != nil {
		t.Errorf("%d entries were stored, the log ends at %d: %v, %v", last, got, err, s.check(0, 0))
	}
	if got, _ := s.LastIndex(); s.StoreLogs(entries(got+1, got+10)) != nil {
		t.Error("it does not go on")
	}
}

// The kernel may drop what it failed to write: the entries of that write are gone,
// those before it are not.
func TestLogSurvivesDroppedPages(t *testing.T) {
	dir := t.TempDir()
	good := map[string][]byte{}
	failing := false
	layer := testDisk(t, dir, func(op disk.Op, path string, do func() error) error {
		if op != disk.Sync || !strings.HasSuffix(path, ".wal") {
			return do()
		}
		if failing {
			return errors.Join(os.WriteFile(path, good[path], 0o600), syscall.EIO)
		}
		err := do()
		b, readErr := os.ReadFile(path)
		good[path] = b
		return errors.Join(err, readErr)
	})
	s, err := openStore(dir, EngineWAL, 1<<16, testRing('r'), layer, discard(), &counters{})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(s.SetUint64(keyCurrentTerm, 2), s.StoreLogs(entries(1, 50))); err != nil {
		t.Fatal(err)
	}
	failing = true
	if err := s.StoreLogs(entries(51, 60)); !errors.Is(err, syscall.EIO) {
		t.Fatal(err)
	}
	failing = false
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	layer.Reset()
	if s, err = openStore(dir, EngineWAL, 1<<16, testRing('r'), layer, discard(), &counters{}); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if last, err := s.LastIndex(); err != nil || last != 50 || s.check(0, 0) != nil {
		t.Fatalf("the log ends at %d: %v, %v", last, err, s.check(0, 0))
	}
	if err := s.StoreLogs(entries(51, 55)); err != nil {
		t.Fatal(err)
	}
}

// Below the reserve nothing is written, and nothing has to be opened anew.
func TestReserveRefusesEntries(t *testing.T) {
	dir := t.TempDir()
	c := disk.DefaultConfig()
	c.Dir, c.LowBytes, c.ReserveBytes = dir, 1<<62, 1<<62
	layer, err := disk.New(c)
	if err != nil {
		t.Fatal(err)
	}
	s, err := openStore(dir, EngineWAL, 1<<16, testRing('r'), layer, discard(), &counters{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	err = s.StoreLogs(entries(1, 1))
	if !errors.Is(err, disk.ErrReserve) || !NotProposed(err) || layer.Err() != nil || layer.State().Cause != disk.Reserve {
		t.Fatalf("%v, %+v", err, layer.State())
	}
	if err := s.SetUint64(keyCurrentTerm, 7); err != nil { // raft itself goes on
		t.Fatal(err)
	}
}

// withFaults gives each node faults of its own; others soon take its place.
func withFaults(t *testing.T) (map[string]*faults, func(*Config)) {
	t.Helper()
	all := map[string]*faults{}
	return all, func(c *Config) {
		impatient(c)
		if all[c.NodeID] == nil {
			all[c.NodeID] = &faults{}
		}
		c.Disk = testDisk(t, c.Dir, all[c.NodeID].hook)
	}
}

func TestLeaderWithAFailingDiskStepsDown(t *testing.T) {
	for _, c := range []struct {
		name   string
		op     disk.Op
		suffix string
	}{
		{"log", disk.Sync, ".wal"}, {"mark", disk.Write, markFile},
	} {
		t.Run(c.name, func(t *testing.T) {
			all, change := withFaults(t)
			cl := newCluster(t, 3, change)
			sick := cl.say("before", nil)
			all[sick.cfg.NodeID].arm(c.op, c.suffix, syscall.EIO, false)
			if err := sick.Apply([]byte("lost"), time.Second).Error(); err == nil {
				t.Fatal("acknowledged without a disk")
			}
			next := cl.say("after", sick)
			eventually(t, "it does not lead", func() bool { return !sick.IsLeader() })
			cl.stop(sick)
			all[sick.cfg.NodeID].heal()
			change(&sick.cfg)
			cl.start(sick)
			cl.allHave(next.fsm.list())
		})
	}
}

// Raft cannot store its term: the member ends, the process does not.
func TestTermThatCannotBeStored(t *testing.T) {
	all, change := withFaults(t)
	cl := newCluster(t, 3, change)
	lead := cl.say("before", nil)
	var sick *member
	for _, m := range cl.members {
		if m != lead {
			sick = m
		}
	}
	all[sick.cfg.NodeID].arm(disk.Commit, metaFile, syscall.EIO, false)
	cl.stop(lead) // the others have to vote
	eventually(t, "the disk's failure is seen", func() bool { return sick.cfg.Disk.Err() != nil })
	cl.stop(sick)
	all[sick.cfg.NodeID].heal()
	change(&sick.cfg)
	cl.start(sick)
	cl.say("after", nil)
	cl.start(lead)
	cl.allHave([]string{"before", "after"})
}

// The disk fails at one of the times that a member stores its term while it starts: who starts it
// is told, by Open or by the disk, and a member that has a log has no need to be bootstrapped.
func TestTermThatCannotBeStoredAtAStart(t *testing.T) {
	for terms := range 3 { // writings of it, and of what is found at the opening, that are done before
		c, m, _ := stopped(t, 3)
		var left atomic.Int32
		left.Store(int32(terms))
		m.cfg.Disk = testDisk(t, m.cfg.Dir, func(op disk.Op, _ string, do func() error) error {
			if op == disk.Commit && left.Add(-1) < 0 {
				return syscall.EIO
			}
			return do()
		})
		told := make(chan error, 1)
		go func() {
			defer close(told) // also where this goroutine ends
			n, err := Open(m.cfg, &listFSM{})
			if err == nil {
				<-m.cfg.Disk.Failing()
				if again := n.Bootstrap([]Peer{{ID: m.cfg.NodeID, Addr: n.Addr()}}); again != nil {
					t.Errorf("bootstrapped again: %v", again)
				}
				err = errors.Join(m.cfg.Disk.Err(), n.Close())
			}
			told <- err
		}()
		select {
		case err := <-told:
			if err == nil || !strings.Contains(err.Error(), "input/output error") {
				t.Errorf("after %d: %v", terms, err)
			}
		case <-time.After(20 * time.Second):
			t.Fatalf("after %d nobody is told", terms)
		}
		m.cfg.Disk = nil
		c.start(m)
		c.leader()
	}
}

// A leader whose disk hangs is silent, so that the others elect; nothing is
// acknowledged meanwhile, and afterwards it follows.
func TestLeaderWithAHangingDiskIsReplaced(t *testing.T) {
	var mu sync.Mutex
	hanging := map[string]chan struct{}{}
	cl := newCluster(t, 3, func(c *Config) {
		impatient(c)
		id := c.NodeID
		c.Disk = testDisk(t, c.Dir, func(op disk.Op, path string, do func() error) error {
			mu.Lock()
			wait := hanging[id]
			mu.Unlock()
			if wait != nil && op == disk.Sync {
				<-wait
			}
			return do()
		})
	})
	sick := cl.say("before", nil)
	release := make(chan struct{})
	mu.Lock()
	hanging[sick.cfg.NodeID] = release
	mu.Unlock()
	lost := sick.Apply([]byte("hangs"), time.Second)
	cl.say("after", sick)
	eventually(t, "its disk stalls and it does not lead", func() bool { return !sick.IsLeader() && sick.cfg.Disk.State().Cause == disk.Stalled })
	mu.Lock()
	delete(hanging, sick.cfg.NodeID)
	mu.Unlock()
	close(release)
	if err := lost.Error(); err == nil {
		t.Error("the stalled leader acknowledged")
	}
	all := cl.say("healed", nil).fsm.list()
	cl.allHave(all)
	// What was sent before the sync hung may be committed by the next leader.
	if all = slices.DeleteFunc(all, func(cmd string) bool { return cmd == "hangs" }); !slices.Equal(all, []string{"before", "after", "healed"}) {
		t.Errorf("applied: %q", all)
	}
	if st := sick.cfg.Disk.Stats(); st.Stalls == 0 || sick.cfg.Disk.Err() != nil {
		t.Errorf("%+v, %v", st, sick.cfg.Disk.Err())
	}
}

// A snapshot that cannot be written leaves nothing behind and stops nothing.
func TestSnapshotThatCannotBeWritten(t *testing.T) {
	for _, op := range []disk.Op{disk.Create, disk.Write, disk.Sync} {
		t.Run(op.String(), func(t *testing.T) {
			all, change := withFaults(t)
			cl := newCluster(t, 1, change)
			m := cl.leader()
			cl.apply(m, "x")
			f := all[m.cfg.NodeID]
			suffix := unfinishedAs
			if op == disk.Create {
				suffix = snapshotDir
			}
			f.arm(op, suffix, syscall.ENOSPC, false)
			if err := m.Snapshot(t.Context()); err == nil || f.hit() == 0 {
				t.Fatalf("snapshot: %v, %d hits", err, f.hit())
			}
			if left, err := os.ReadDir(filepath.Join(m.cfg.Dir, snapshotDir)); err != nil || len(left) != 0 {
				t.Errorf("left behind: %v %v", left, err)
			}
			if st := m.cfg.Disk.Stats(); st.Tolerated == 0 || m.cfg.Disk.Err() != nil {
				t.Errorf("%+v, %v", st, m.cfg.Disk.Err())
			}
			cl.apply(m, "y")
			f.heal()
			if err := m.Snapshot(t.Context()); err != nil {
				t.Fatal(err)
			}
			cl.stop(m)
			cl.start(m)
			cl.allHave([]string{"x", "y"})
		})
	}
}

// An entry that cannot be read any more when it is to be applied ends the member, and not the
// process.
func TestEntryThatRotsBeforeItIsApplied(t *testing.T) {
	c := newCluster(t, 3, impatient)
	var want []string
	for i := range 20 {
		want = append(want, fmt.Sprint(i, strings.Repeat("x", 100)))
		c.say(want[i], nil)
	}
	c.allHave(want)
	for _, m := range c.members {
		c.stop(m)
		m.cfg.Disk = testDisk(t, m.cfg.Dir, nil)
	}
	sick := c.members[0]
	c.start(sick) // which has read its log, and waits for the others to say what is committed
	rot(t, sick, 1500, 1000)
	for _, m := range c.members[1:] {
		c.start(m)
	}
	eventually(t, "the failure is seen", func() bool { return sick.cfg.Disk.Err() != nil })
	c.say("after", sick)
	c.stop(sick)
	sick.cfg.Disk.Reset()
	if _, err := Open(sick.cfg, &listFSM{}); !errors.Is(err, ErrLogDamaged) {
		t.Errorf("it starts again: %v", err)
	}
}

// Entries that are applied may rot in the leader's log: who lags behind them gets a snapshot, which
// is made where there is none that has them.
func TestWhoLagsBehindARottenEntryGetsTheSnapshot(t *testing.T) {
	for _, made := range []bool{true, false} {
		c := newCluster(t, 3, func(cfg *Config) { cfg.LogCache = 1 })
		lead := c.leader()
		lags := c.follower(lead)
		c.stop(lags)
		var want []string
		for i := range 20 {
			want = append(want, fmt.Sprint(i, strings.Repeat("x", 100)))
			c.apply(lead, want[i])
		}
		if made {
			if err := lead.Snapshot(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		rot(t, lead, 1500, 1000)
		c.start(lags)
		c.allHave(want)
		if err := lead.Node.cfg.Disk.Err(); err != nil {
			t.Errorf("it is to be opened anew: %v", err)
		}
	}
}

// So does who lags behind a rotten entry of raft's own, of which the state machine knows nothing.
func TestWhoLagsBehindARottenEntryOfRaftsGetsASnapshot(t *testing.T) {
	c := newCluster(t, 3, func(cfg *Config) { cfg.LogCache = 1 })
	lead := c.leader()
	c.apply(lead, "all of it")
	c.allHave([]string{"all of it"})
	lags := c.follower(lead)
	next := c.members[slices.IndexFunc(c.members, func(m *member) bool { return m != lead && m != lags })]
	c.stop(lags)
	if err := lead.TransferTo(t.Context(), Peer{ID: next.cfg.NodeID, Addr: next.Addr()}); err != nil { // which begins with such an entry
		t.Fatal(err)
	}
	lead = c.leader()
	if err := lead.Barrier(t.Context()); err != nil { // another, which stays in memory
		t.Fatal(err)
	}
	rot(t, lead, 200, 50)
	var l raft.Log
	if last := lead.LastIndex(); lead.store.GetLog(last-1, &l) == nil || lead.store.GetLog(last-2, &l) != nil || lead.AppliedIndex() != last {
		t.Fatalf("%d of %d is applied, and the one before it was to be unreadable", lead.AppliedIndex(), last)
	}
	c.start(lags)
	c.allHave([]string{"all of it"})
	eventually(t, "it has the log's end", func() bool { return lags.LastIndex() == lead.LastIndex() })
	if err := lead.Node.cfg.Disk.Err(); err != nil {
		t.Errorf("it is to be opened anew: %v", err)
	}
}

// A leader that cannot read an entry to apply leads nobody: what it took would never be answered.
func TestLeaderThatCannotReadAnEntryToApplyDoesNotLead(t *testing.T) {
	c := newCluster(t, 1, impatient)
	m := c.leader()
	for i := range 20 {
		c.apply(m, fmt.Sprint(i, strings.Repeat("x", 100)))
	}
	c.stop(m)
	var once sync.Once
	m.cfg.Disk = testDisk(t, m.cfg.Dir, func(_ disk.Op, path string, do func() error) error {
		if strings.HasSuffix(path, markFile) { // it was elected, and has written so: what was there is applied next
			once.Do(func() { rot(t, m, 1500, 1000) })
		}
		return do()
	})
	c.start(m)
	eventually(t, "the failure is seen", func() bool { return m.cfg.Disk.Err() != nil })
	if m.IsLeader() {
		t.Error("it still leads")
	}
}

// rot changes n octets in a member's log, that many before its end.
func rot(t *testing.T, m *member, before, n int) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(m.cfg.Dir, logDir, "*.wal"))
	if err != nil || len(names) != 1 {
		t.Fatal(names, err)
	}
	b, err := os.ReadFile(names[0])
	if err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(names[0], os.O_WRONLY, 0)
	if err == nil {
		_, err = f.WriteAt(bytes.Repeat([]byte{0xa5}, n), int64(len(bytes.TrimRight(b, "\x00"))-before))
	}
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
}
