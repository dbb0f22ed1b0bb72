package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/replication/disk"
	"meridian/replication/forward"
	"meridian/replication/raftnode"
)

func testDisk(t testing.TB, dir string) *disk.Layer {
	t.Helper()
	c := disk.DefaultConfig()
	c.Dir = dir
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	l, err := disk.New(c)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func openTestSegments(t testing.TB, dir string, maxSize int64) (*segments, error) {
	t.Helper()
	return openSegments(dir, testRing(t), maxSize, testDisk(t, dir))
}

// tally does sessions and knows which were acknowledged.
type tally struct {
	c     *cluster
	next  int
	acked []int
	at    int64 // of all reports: one that is repeated says the same, however long that takes
}

const sessionOctets = 10

func (b *tally) report(i int) *command.Accounting {
	a := session(i, command.Stop, sessionOctets)
	if b.at == 0 {
		b.at = a.Event
	}
	a.Event = b.at
	return a
}

// try reports one more session at a node; false: it was not acknowledged.
func (b *tally) try(m *member, wait time.Duration) bool {
	b.c.t.Helper()
	ctx, cancel := context.WithTimeout(b.c.t.Context(), wait)
	defer cancel()
	i := b.next
	b.next++
	r, err := m.store.Do(ctx, b.report(i))
	if err != nil {
		return false
	}
	if r.Code != command.OK && r.Code != command.Repeated {
		b.c.t.Fatalf("session %d: %+v", i, r)
	}
	b.acked = append(b.acked, i)
	return true
}

// settle reports everything once more, as NAS do: what was acknowledged is known,
// what was not is charged now, and every replica ends with the same.
func (b *tally) settle() {
	t := b.c.t
	t.Helper()
	lead := b.c.leader()
	known := map[int]bool{}
	for i := range b.next {
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		r, err := lead.store.Do(ctx, b.report(i))
		cancel()
		if err != nil {
			t.Fatalf("session %d after healing: %v", i, err)
		}
		known[i] = r.Code == command.Repeated
	}
	for _, i := range b.acked {
		if !known[i] {
			t.Errorf("session %d was acknowledged and is lost", i)
		}
	}
	sameApplied(t, b.c.members...)
	var hash [32]byte
	lead.state(func(s *fsm.State) { hash = s.Hash() })
	for _, m := range b.c.members {
		m.state(func(s *fsm.State) {
			if s.Hash() != hash {
				t.Errorf("%s has another state than %s", m.id, lead.id)
			}
		})
		if spent, seq := m.spent(); spent != uint64(b.next*sessionOctets) {
			t.Errorf("%s: %d sessions of %d octets cost %d", m.id, b.next, sessionOctets, spent)
		} else if entries, _, err := m.store.Entries(0, [32]byte{}, 1<<20, 1<<30); err != nil || len(entries) != int(seq) {
			t.Errorf("%s: %d entries of %d: %v", m.id, len(entries), seq, err)
		}
		if st, _ := m.store.Disk(); st.Cause != disk.None {
			t.Errorf("%s: disk %+v", m.id, st)
		}
	}
}

// small gives each node a file system of 8 MiB of its own.
func small(t *testing.T) func(*Config) {
	mounted := map[string]bool{}
	return func(c *Config) {
		c.Disk.LowBytes, c.Disk.ReserveBytes = 0, 0
		if mounted[c.Raft.Dir] {
			return
		}
		mounted[c.Raft.Dir] = true
		dir := c.Raft.Dir
		if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=8m"); err != nil {
			t.Fatalf("mount a small file system: %v: run the tests as root, in a container with CAP_SYS_ADMIN", err)
		}
		t.Cleanup(func() {
			if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
				t.Error(err)
			}
		})
	}
}

// fillUp leaves nothing of a node's file system free; the returned function frees it.
func fillUp(t *testing.T, m *member) (free func()) {
	t.Helper()
	path := filepath.Join(m.dir, "of-somebody-else")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for b := make([]byte, 1<<16); err == nil; {
		_, err = f.Write(b)
	}
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
	return func() {
		if err := os.Remove(path); err != nil {
			t.Error(err)
		}
	}
}

func (m *member) cause() disk.Cause {
	s, _ := m.store.Disk()
	return s.Cause
}

// A full disk of one node, whether it leads or follows: the region goes on, the
// node says so, and it comes back when there is room.
//
//meridian:deep
func TestFullDiskOfOneNode(t *testing.T) {
	for _, role := range []string{"follower", "leader"} {
		virtual(t, role, func(t *testing.T) {
			c := newClusterOf(t, 3, small(t))
			lead := c.leader()
			lead.found()
			b := &tally{c: c}
			for range 20 {
				if !b.try(lead, 15*time.Second) {
					t.Fatal("a healthy region does not acknowledge")
				}
			}
			sick, other := lead, c.members[0]
			for _, m := range c.members {
				if m != lead {
					other = m
				}
			}
			if role == "follower" {
				sick, other = other, lead
			}
			free := fillUp(t, sick)
			for sick.cause() != disk.Full {
				if b.next > 5000 {
					t.Fatalf("%d sessions fit on a full disk: %v", b.next, sick.cause())
				}
				b.try(other, 15*time.Second)
			}
			eventually(t, "the region acknowledges without the full node", func() bool {
				return c.leader() != sick && b.try(other, 15*time.Second)
			})
			eventually(t, "the full node does not lead", func() bool { return !sick.store.IsLeader() })
			eventually(t, "the full node has seen that it is", func() bool { return disk.Cause(sick.store.cause.Load()) == disk.Full })
			if _, err := sick.store.Do(t.Context(), session(0, command.Stop, 0)); !errors.Is(err, ErrDisk) || !strings.Contains(err.Error(), "free space") {
				t.Errorf("the full node answered %v", err)
			}
			free()
			eventually(t, "the node goes on", func() bool { return sick.cause() == disk.None })
			b.settle()
			if _, st := sick.store.Disk(); st.FullErrors == 0 || st.Reopened == 0 {
				t.Errorf("%+v", st)
			}
		})
	}
}

// All disks full: nothing is acknowledged, and everything that was is there when
// there is room again.
//
//meridian:deep
func TestFullDisksOfAllNodes(t *testing.T) { synctest.Test(t, fullDisksOfAllNodes) }

func fullDisksOfAllNodes(t *testing.T) {
	c := newClusterOf(t, 3, small(t))
	c.leader().found()
	b := &tally{c: c}
	for range 20 {
		b.try(c.leader(), 15*time.Second)
	}
	var free []func()
	for _, m := range c.members {
		free = append(free, fillUp(t, m))
	}
	full := func() (n int) {
		for _, m := range c.members {
			if m.cause() == disk.Full {
				n++
			}
		}
		return n
	}
	for full() < 2 { // without a majority nothing grows any more
		if b.next > 5000 {
			t.Fatalf("%d sessions fit on full disks", b.next)
		}
		b.try(c.members[b.next%3], 200*time.Millisecond)
	}
	for _, m := range c.members {
		if b.try(m, 200*time.Millisecond) {
			t.Error(m.id + " acknowledged although a majority's disks are full")
		}
	}
	for _, f := range free {
		f()
	}
	eventually(t, "all go on", func() bool { return full() == 0 })
	b.settle()
}

// faults fails operations of one kind on one node's files while it is armed.
type faults struct {
	mu   sync.Mutex
	node string // its directory
	op   disk.Op
	name string // is part of the path
	err  error
	pass int // so many go through before
	hits int
}

func (f *faults) arm(node string, op disk.Op, name string, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.node, f.op, f.name, f.err, f.pass, f.hits = node, op, name, err, 0, 0
}

func (f *faults) hook(op disk.Op, path string, do func() error) error {
	f.mu.Lock()
	hit := f.err != nil && op == f.op && strings.HasPrefix(path, f.node) && strings.Contains(path, f.name)
	if hit && f.pass > 0 {
		f.pass--
		hit = false
	}
	if hit {
		f.hits++
	}
	err := f.err
	f.mu.Unlock()
	if hit {
		return err
	}
	return do()
}

func (f *faults) hit() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.hits
}

// The leader's disk fails at each place that matters: it stops, another leads,
// nothing acknowledged is lost, and it comes back by itself.
func TestDiskErrorsOfTheLeader(t *testing.T) {
	for _, at := range []struct {
		name string
		op   disk.Op
		path string
	}{
		{"log append", disk.Write, ".wal"},
		{"log sync", disk.Sync, ".wal"},
		{"log's mark", disk.Write, "end.mark"},
		{"segment append", disk.Write, "/segments/"},
		{"segment sync", disk.Sync, "/segments/"},
		{"segment file", disk.Create, "/segments/"},
	} {
		virtual(t, at.name, func(t *testing.T) {
			f := &faults{}
			c := newClusterOf(t, 3, func(cfg *Config) { cfg.Disk.Hook = f.hook })
			sick := c.leader()
			sick.found()
			b := &tally{c: c}
			for range 20 {
				b.try(sick, 15*time.Second)
			}
			f.arm(sick.dir, at.op, at.path, syscall.EIO)
			other := c.members[0]
			if other == sick {
				other = c.members[1]
			}
			for sick.cause() != disk.Failed {
				if b.next > 5000 {
					t.Fatalf("%d sessions, %d faults, disk %v", b.next, f.hit(), sick.cause())
				}
				b.try(other, 15*time.Second)
			}
			eventually(t, "another acknowledges", func() bool { return c.leader() != sick && b.try(other, 15*time.Second) })
			f.arm("", 0, "", nil)
			eventually(t, "the node goes on", func() bool { return sick.cause() == disk.None })
			b.settle()
		})
	}
}

// The leader's disk hangs: nothing is acknowledged there, another leads within
// seconds, and the node follows when the disk answers, without opening anything
// anew.
func TestHangingDiskOfTheLeader(t *testing.T) {
	var mu sync.Mutex
	var sickDir string
	hang := make(chan struct{})
	c := newClusterOf(t, 3, func(cfg *Config) {
		cfg.Disk.StallAfter = 300 * time.Millisecond
		cfg.Disk.Hook = func(op disk.Op, path string, do func() error) error {
			mu.Lock()
			wait := op == disk.Sync && sickDir != "" && strings.HasPrefix(path, sickDir)
			mu.Unlock()
			if wait {
				<-hang
			}
			return do()
		}
	})
	sick := c.leader()
	sick.found()
	b := &tally{c: c}
	for range 20 {
		b.try(sick, 15*time.Second)
	}
	mu.Lock()
	sickDir = sick.dir
	mu.Unlock()
	if b.try(sick, 100*time.Millisecond) && sick.store.IsLeader() { // another may lead, if the machine stood still
		t.Error("acknowledged without a disk")
	}
	eventually(t, "the stall is seen", func() bool { return sick.cause() == disk.Stalled })
	other := c.members[0]
	if other == sick {
		other = c.members[1]
	}
	eventually(t, "another acknowledges", func() bool { return c.leader() != sick && b.try(other, 15*time.Second) })
	mu.Lock()
	sickDir = ""
	mu.Unlock()
	close(hang)
	eventually(t, "the node goes on", func() bool { return sick.cause() == disk.None })
	b.settle()
	if _, st := sick.store.Disk(); st.Stalls == 0 || st.Reopened != 0 {
		t.Errorf("%+v", st)
	}
}

// A snapshot that cannot be written is written later; the node serves meanwhile.
func TestSnapshotOnAFailingDisk(t *testing.T) { synctest.Test(t, snapshotOnAFailingDisk) }

func snapshotOnAFailingDisk(t *testing.T) {
	f := &faults{}
	c := newClusterOf(t, 1, func(cfg *Config) { cfg.Disk.Hook = f.hook })
	m := c.leader()
	m.found()
	b := &tally{c: c}
	for _, op := range []disk.Op{disk.Create, disk.Write, disk.Sync} {
		f.arm(m.dir, op, "/snapshots", syscall.ENOSPC)
		if err := m.store.Snapshot(t.Context()); !errors.Is(err, syscall.ENOSPC) && !strings.Contains(fmt.Sprint(err), "no space") {
			t.Errorf("%s: %v", op, err)
		}
		if !b.try(m, 15*time.Second) {
			t.Errorf("%s: the node does not acknowledge", op)
		}
	}
	f.arm("", 0, "", nil)
	m.snapshot()
	if st, n := m.store.Disk(); st.Cause != disk.None || n.Tolerated != 3 {
		t.Errorf("%+v %+v", st, n)
	}
	m.stop()
	c.start(m)
	b.settle()
}

// Commands are acknowledged while a snapshot waits for the disk, at each of its steps. It is in
// real time, which passes also for who waits for a lock.
func TestNoCommandWaitsForASnapshot(t *testing.T) {
	var hold atomic.Bool
	held, goOn := make(chan disk.Op), make(chan struct{})
	c := newClusterOf(t, 1, func(cfg *Config) {
		cfg.Disk.Hook = func(op disk.Op, path string, do func() error) error {
			if hold.Load() && strings.Contains(path, "/snapshots") {
				held <- op
				<-goOn
			}
			return do()
		}
	})
	m := c.leader()
	var logins []string
	for i := range 3000 { // more than is written at once: the dump is under way meanwhile
		logins = append(logins, fmt.Sprint("u", i))
	}
	m.found(logins...)
	b, steps, written := &tally{c: c}, map[disk.Op]int{}, make(chan error)
	hold.Store(true)
	go func() { written <- m.store.Snapshot(t.Context()) }()
	for hold.Load() {
		select {
		case op := <-held:
			steps[op]++
			for deadline := time.Now().Add(time.Minute); !t.Failed() && !b.try(m, 10*time.Second); {
				if time.Now().After(deadline) {
					t.Errorf("nothing is acknowledged during a snapshot's %s", op)
				}
			}
			goOn <- struct{}{}
		case err := <-written:
			if hold.Store(false); err != nil || steps[disk.Create] == 0 || steps[disk.Write] < 2 || steps[disk.Sync] == 0 {
				t.Errorf("snapshot: %v, after %v", err, steps)
			}
		}
	}
	m.stop()
	c.start(m)
	b.settle()
}

// A leader with little room gives leadership up; with little room everywhere new
// work is refused, and what frees room is taken.
func TestLowDisk(t *testing.T) { synctest.Test(t, lowDisk) }

func lowDisk(t *testing.T) {
	c := newClusterOf(t, 1, func(cfg *Config) { cfg.Disk.LowBytes = 1 << 62 })
	m := c.leader()
	eventually(t, "the disk is seen to be low", func() bool { return disk.Cause(m.store.cause.Load()) == disk.Low })
	for _, keeps := range []command.Command{&command.Tick{}, &command.Acked{}, &command.SetMode{}, &command.EffectsDone{}, &command.Audit{}} {
		if _, err := m.store.Do(t.Context(), keeps); err != nil {
			t.Errorf("%T on a low disk: %v", keeps, err)
		}
	}
	if _, err := m.store.Do(t.Context(), session(1, command.Stop, 1)); !errors.Is(err, ErrDiskLow) || !strings.Contains(err.Error(), "free space") {
		t.Errorf("new work on a low disk: %v", err)
	}

	low := ""
	c = newClusterOf(t, 3, func(cfg *Config) {
		if low == "" {
			low = cfg.Raft.NodeID
			cfg.Disk.LowBytes = 1 << 62
		}
	})
	eventually(t, "a node with room leads", func() bool { return c.leader().id != low })
	c.leader().found()
	for _, m := range c.members {
		m.do(session(1, command.Stop, 10)) // also at the node with little room: the others have it
	}
}

// Snapshots keep what they name, also when the centre has it; where room is scarce they
// are replaced.
func TestLowDiskLetsAcknowledgedEntriesGo(t *testing.T) {
	synctest.Test(t, lowDiskLetsAcknowledgedEntriesGo)
}

func lowDiskLetsAcknowledgedEntriesGo(t *testing.T) {
	var free atomic.Uint64
	free.Store(1 << 40)
	c := newClusterOf(t, 1, func(cfg *Config) {
		cfg.Disk.Room = func(string) (uint64, uint64, error) { return free.Load(), 1 << 41, nil }
	})
	m := c.leader()
	m.found()
	for i := range 60 {
		m.do(session(i, command.Stop, 10))
	}
	m.snapshot()
	var seq uint64
	var head journal.Hash
	m.state(func(s *fsm.State) { seq, head = s.Seq, s.Head })
	m.do(&command.Acked{Epoch: 1, Seq: seq, Hash: head})
	if _, first, _ := m.store.Kept(); first != 1 {
		t.Fatalf("a snapshot names all entries, they begin with %d", first)
	}
	snapshots := func() (names []string) {
		if err := raftnode.PeekSnapshots(m.dir, raftnode.AllSnapshots, func(id string, _ io.Reader) error { names = append(names, id); return nil }); err != nil {
			t.Fatal(err)
		}
		return names
	}
	before := snapshots()
	free.Store(100)
	eventually(t, "the next snapshot finds no room", func() bool { return m.store.RoomKept() != nil })
	if why := m.store.RoomKept().Error(); !strings.Contains(why, "needs about 1 MiB") || !slices.Equal(before, snapshots()) || m.store.Stats().SnapshotsFailed != 0 {
		t.Errorf("%s; snapshots %v, before %v", why, snapshots(), before)
	}
	free.Store(300 << 20)
	eventually(t, "the entries go", func() bool { _, first, _ := m.store.Kept(); return first > seq/2 && m.store.RoomKept() == nil })
	free.Store(1 << 40)
	m.stop()
	c.start(m)
	c.leader()
}

// An old snapshot that cannot be removed keeps its own room, and not that of all entries which
// have come since.
func TestSnapshotThatStaysKeepsNoEntries(t *testing.T) {
	synctest.Test(t, snapshotThatStaysKeepsNoEntries)
}

func snapshotThatStaysKeepsNoEntries(t *testing.T) {
	var stays atomic.Pointer[string]
	c := newClusterOf(t, 1, func(cfg *Config) {
		cfg.Disk.Hook = func(op disk.Op, path string, do func() error) error {
			if old := stays.Load(); op == disk.Remove && old != nil && path == *old {
				return syscall.EIO
			}
			return do()
		}
	})
	m := c.leader()
	m.found()
	m.snapshot()
	names, err := filepath.Glob(filepath.Join(m.dir, "snapshots", "*"))
	if err != nil || len(names) != 1 {
		t.Fatalf("%v, %v", names, err)
	}
	stays.Store(&names[0])
	for i := range 20 {
		m.do(session(i, command.Stop, 1_000_000))
	}
	var seq uint64
	var head journal.Hash
	m.state(func(s *fsm.State) { seq, head = s.Seq, s.Head })
	m.do(&command.Acked{Epoch: 1, Seq: seq, Hash: head})
	for range m.store.cfg.Raft.SnapshotsRetained {
		m.snapshot()
	}
	if _, err := os.Stat(names[0]); err != nil {
		t.Fatal(err)
	}
	if _, first, _ := m.store.Kept(); first < seq/2 {
		t.Errorf("entries from %d on are kept, %d is acknowledged", first, seq)
	}
}

// A log that has rotted is found when the disk has failed for a moment and the files are opened
// anew: the node stops with the remedy and does not try for ever. Others may go on asking it for
// ledger entries that they have lost.
func TestLogFoundDamagedWhileTheNodeRuns(t *testing.T) {
	synctest.Test(t, logFoundDamagedWhileTheNodeRuns)
}

func logFoundDamagedWhileTheNodeRuns(t *testing.T) {
	f := &faults{}
	c := newClusterOf(t, 3, func(cfg *Config) { cfg.Disk.Hook = f.hook })
	lead := c.leader()
	lead.found()
	b := &tally{c: c}
	for range 20 {
		b.try(lead, 15*time.Second)
	}
	sameApplied(t, c.members...)
	sick := c.members[0]
	if sick == lead {
		sick = c.members[1]
	}
	names, err := filepath.Glob(filepath.Join(sick.dir, "log", "*.wal"))
	if err != nil || len(names) != 1 {
		t.Fatalf("%v, %v", names, err)
	}
	log, err := os.ReadFile(names[0])
	if err != nil {
		t.Fatal(err)
	}
	end := len(bytes.TrimRight(log, "\x00"))
	file, err := os.OpenFile(names[0], os.O_WRONLY, 0)
	if err == nil {
		_, err = file.WriteAt(make([]byte, 64), int64(end-1000))
	}
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
	f.arm(sick.dir, disk.Sync, ".wal", syscall.EIO)
	eventually(t, "the disk fails", func() bool { b.try(lead, 15*time.Second); return f.hit() > 0 })
	f.arm("", 0, "", nil)
	eventually(t, "the node stops", func() bool { return sick.store.Damage() != nil })
	if damage := sick.store.Damage(); !errors.Is(damage, raftnode.ErrLogDamaged) || !strings.Contains(damage.Error(), "join anew") {
		t.Errorf("it says %v", damage)
	}
	if _, err := sick.store.Do(t.Context(), session(0, command.Stop, 0)); !errors.Is(err, raftnode.ErrLogDamaged) {
		t.Errorf("who asks it is told %v", err)
	}
	if list, err := sick.store.Lend(forward.EntriesQuery{Epoch: 1, From: 1, To: 5}); err != nil || len(list) != 5 {
		t.Errorf("it lends %d entries of 5, %v", len(list), err)
	}
	if !b.try(c.leader(), 15*time.Second) {
		t.Error("the others do not go on")
	}
}

// An acknowledged file that cannot be removed keeps its room, and that of those behind it, for
// the files have no gap. Nothing else stops, and it goes once it can.
func TestAcknowledgedFileThatStaysStopsNothing(t *testing.T) {
	synctest.Test(t, acknowledgedFileThatStaysStopsNothing)
}

func acknowledgedFileThatStaysStopsNothing(t *testing.T) {
	var stays atomic.Bool
	c := newClusterOf(t, 1, func(cfg *Config) {
		cfg.Disk.Hook = func(op disk.Op, path string, do func() error) error {
			if op == disk.Remove && stays.Load() && strings.HasSuffix(path, segmentSuffix) {
				return syscall.EIO
			}
			return do()
		}
	})
	m := c.leader()
	m.found()
	next := 0
	goesOn := func() { // the centre has all, and no snapshot names any of it
		for range 20 {
			m.do(session(next, command.Stop, 1_000_000))
			next++
		}
		var seq uint64
		var head journal.Hash
		m.state(func(s *fsm.State) { seq, head = s.Seq, s.Head })
		m.do(&command.Acked{Epoch: 1, Seq: seq, Hash: head})
		for range m.store.cfg.Raft.SnapshotsRetained {
			m.do(&command.Tick{Clocks: []int64{time.Now().UnixMicro()}})
			m.snapshot()
		}
	}
	stays.Store(true)
	goesOn()
	goesOn()
	if state, stats := m.store.Disk(); state.Cause != disk.None || stats.Reopened != 0 || stats.Stuck != 1 {
		t.Fatalf("%+v, %+v", state, stats)
	}
	if _, first, last := m.store.Kept(); first != 1 || last < 40 {
		t.Errorf("entries %d to %d are kept", first, last)
	}
	m.stop()
	c.start(m)
	m = c.leader()
	stays.Store(false)
	goesOn()
	if _, first, _ := m.store.Kept(); first == 1 {
		t.Error("they stay when they can go")
	}
}

// Whatever operation on the disk fails once while a node starts, it goes on by itself, or starts at
// the next attempt, and nothing that was acknowledged is lost.
//
//meridian:deep
func TestEveryOperationOfAStartMayFailOnce(t *testing.T) {
	synctest.Test(t, everyOperationOfAStartMayFailOnce)
}

func everyOperationOfAStartMayFailOnce(t *testing.T) {
	var left atomic.Int64 // operations until one fails
	var after atomic.Bool // it is done all the same
	const never = 1 << 40
	left.Store(never)
	c := newClusterOf(t, 1, func(cfg *Config) {
		cfg.Disk.Hook = func(op disk.Op, path string, do func() error) error {
			if left.Add(-1) != 0 {
				return do()
			}
			if after.Load() {
				return errors.Join(do(), syscall.EIO)
			}
			return syscall.ENOSPC
		}
	})
	m := c.leader()
	m.found()
	b := &tally{c: c}
	for n := int64(1); n <= 40; n++ {
		m.snapshot()
		m.stop()
		after.Store(n%2 == 0)
		left.Store(n)
		if err := c.open(m); err != nil {
			if err := c.open(m); err != nil {
				t.Fatalf("operation %d failed once, and then: %v", n, err)
			}
		}
		eventually(t, "it serves", func() bool { return b.try(m, time.Second) })
		left.Store(never)
	}
	b.settle()
}
