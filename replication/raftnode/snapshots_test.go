package raftnode

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"golang.org/x/sys/unix"

	"meridian/replication/disk"
)

// counted counts the octets that were read.
type counted struct {
	io.Reader
	n *atomic.Int64
}

func (c counted) Read(b []byte) (int, error) {
	n, err := c.Reader.Read(b)
	c.n.Add(int64(n))
	return n, err
}

// A node that lags is sent what comes before a snapshot and keeps it; the node that
// wrote the snapshot restores it alone.
func TestWhatComesBeforeASnapshotGoesToOthers(t *testing.T) {
	before := strings.Repeat(" ", 100_000) // which means nothing to what restores here
	var sent, fail atomic.Int64
	c := newCluster(t, 3, func(cfg *Config) {
		cfg.TrailingLogs, cfg.MaxAppendEntries = 1, 1 // the leader may still have a call's entries in memory
		cfg.Log = EngineBolt                          // raft-wal goes on to give what was deleted of its newest file
		cfg.Before = func(snapshot io.Reader) (io.ReadCloser, int64, error) {
			if fail.Add(-1) >= 0 {
				return nil, 0, errors.New("not now")
			}
			begins := make([]byte, 1)
			if _, err := io.ReadFull(snapshot, begins); err != nil || begins[0] == ' ' {
				return nil, 0, err
			}
			return io.NopCloser(counted{strings.NewReader(before), &sent}), int64(len(before)), nil
		}
	})
	lead := c.leader()
	lags := c.follower(lead)
	c.stop(lags)
	var want []string
	for i := range 20 {
		want = append(want, fmt.Sprint("command ", i))
		c.apply(lead, want[i])
	}
	if err := lead.Snapshot(t.Context()); err != nil {
		t.Fatal(err)
	}
	fail.Store(2) // raft tries again
	c.start(lags)
	c.allHave(want)
	if n := sent.Load(); n != int64(len(before)) {
		t.Errorf("%d of %d octets were sent", n, len(before))
	}
	eventually(t, "each has counted its snapshot", func() bool {
		own, got := lead.Stats(), lags.Stats()
		return own.SnapshotsStored == 1 && own.SnapshotsInstalled == 0 && got.SnapshotsStored == 1 && got.SnapshotsInstalled == 1
	})
	for _, m := range []*member{lead, lags} {
		paths, err := filepath.Glob(filepath.Join(m.cfg.Dir, snapshotDir, "*", snapshotState))
		if err != nil || len(paths) != 1 {
			t.Fatal(paths, err)
		}
		b, err := os.ReadFile(paths[0])
		if err != nil || bytes.HasPrefix(b, []byte(before)) != (m == lags) {
			t.Errorf("%s has a snapshot of %d octets, %v", m.cfg.NodeID, len(b), err)
		}
		c.stop(m)
		c.start(m)
	}
	c.allHave(want)
	if n := sent.Load(); n != int64(len(before)) {
		t.Errorf("%d octets were read after restarts", n)
	}
}

// A node that dies while it restores what its leader sent has that snapshot and a log that
// ends before it. It goes on behind the snapshot, also when another leads.
func TestDeathAfterASnapshotWasSent(t *testing.T) {
	for _, engine := range []Engine{EngineWAL, EngineBolt} {
		t.Run(string(engine), func(t *testing.T) {
			c := newCluster(t, 3, func(cfg *Config) { cfg.Log = engine })
			lead := c.leader()
			lags := c.follower(lead)
			want := []string{"all have it"}
			c.apply(lead, want[0])
			c.allHave(want)
			c.stop(lags)
			for i := range 20 {
				want = append(want, fmt.Sprint("command ", i))
				c.apply(lead, want[1+i])
			}
			if err := lead.Snapshot(t.Context()); err != nil {
				t.Fatal(err)
			}
			if err := os.CopyFS(filepath.Join(lags.cfg.Dir, snapshotDir), os.DirFS(filepath.Join(lead.cfg.Dir, snapshotDir))); err != nil {
				t.Fatal(err)
			}
			if err := lead.TransferLeadership(t.Context()); err != nil {
				t.Fatal(err)
			}
			c.start(lags)
			want = append(want, "goes on")
			c.apply(c.leader(), "goes on")
			c.allHave(want)
			c.stop(lags)
			c.start(lags)
			c.allHave(want)
		})
	}
}

// refusing is a state machine that restores nothing.
type refusing struct {
	listFSM
	asked int
}

func (f *refusing) Restore(io.ReadCloser) error {
	f.asked++
	return errors.New("not now")
}

// The log leads on from the newest snapshot that is whole: when that is not restored, the one
// before it is no state to start from.
func TestOlderSnapshotIsNotRestoredInstead(t *testing.T) {
	c := newCluster(t, 1, func(cfg *Config) { cfg.TrailingLogs = 1 })
	m := c.leader()
	want := []string{"a", "b", "c", "d"}
	for _, cmd := range want {
		c.apply(m, cmd)
		if err := m.Snapshot(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	c.stop(m)
	f := &refusing{}
	if _, err := Open(m.cfg, f); err == nil || f.asked != 1 {
		t.Errorf("%d snapshots were tried, %v", f.asked, err)
	}
	c.start(m)
	c.allHave(want)
}

// An old snapshot that cannot be removed costs its room: the newer ones count, and go in their
// turn, and it goes once it can.
func TestOldSnapshotThatStaysBlocksNothing(t *testing.T) {
	var bad atomic.Pointer[string]
	c := newCluster(t, 1, func(cfg *Config) {
		cfg.SnapshotsRetained = 1
		cfg.Disk = diskOf(t, cfg.Dir, func(op disk.Op, path string, do func() error) error {
			if stays := bad.Load(); op == disk.Remove && stays != nil && path == *stays {
				return syscall.EIO
			}
			return do()
		})
	})
	m := c.leader()
	snapshots := func() []string {
		names, err := filepath.Glob(filepath.Join(m.cfg.Dir, snapshotDir, "*"))
		if err != nil {
			t.Fatal(err)
		}
		return names
	}
	for i := range 4 {
		c.apply(m, fmt.Sprint(i))
		if err := m.Snapshot(t.Context()); err != nil {
			t.Fatalf("snapshot %d: %v", i, err)
		}
		names := snapshots()
		if i == 0 {
			bad.Store(&names[0])
		}
		if len(names) != min(i+1, 2) {
			t.Errorf("%d snapshots are there after %d", len(names), i+1)
		}
	}
	bad.Store(nil)
	c.apply(m, "and now")
	if err := m.Snapshot(t.Context()); err != nil || len(snapshots()) != 1 {
		t.Errorf("%v, %v", snapshots(), err)
	}
}

// A file of the log that snapshots made needless and that cannot be removed stops nothing; it
// goes when the log is opened again.
func TestOldLogFileThatStaysStopsNothing(t *testing.T) {
	var stays atomic.Bool
	c := newCluster(t, 1, func(cfg *Config) {
		cfg.SegmentBytes, cfg.TrailingLogs = 1<<16, 1
		cfg.Disk = diskOf(t, cfg.Dir, func(op disk.Op, path string, do func() error) error {
			if op == disk.Remove && stays.Load() && filepath.Ext(path) == ".wal" {
				return syscall.EIO
			}
			return do()
		})
	})
	m := c.leader()
	stays.Store(true)
	var want []string
	for i := range 8 {
		want = append(want, fmt.Sprint(i, strings.Repeat("x", 1<<15)))
		c.apply(m, want[i])
	}
	if err := m.Snapshot(t.Context()); err != nil {
		t.Fatal(err)
	}
	want = append(want, "after")
	c.apply(m, "after")
	if err := m.cfg.Disk.Err(); err != nil || m.cfg.Disk.Stats().Stuck == 0 {
		t.Errorf("%v, %+v", err, m.cfg.Disk.Stats())
	}
	files := func() int {
		names, err := filepath.Glob(filepath.Join(m.cfg.Dir, logDir, "*.wal"))
		if err != nil {
			t.Fatal(err)
		}
		return len(names)
	}
	before := files()
	stays.Store(false)
	c.stop(m)
	c.start(m)
	c.leader()
	c.allHave(want)
	if files() >= before {
		t.Errorf("%d files of %d are left", files(), before)
	}
}

// What was written of a snapshot for which there is no room is free at once, though raft keeps
// its file open.
//
//meridian:deep
func TestFailedSnapshotFreesItsRoom(t *testing.T) {
	dir := t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=4m"); err != nil {
		t.Fatalf("mount a small file system: %v: run the tests as root, in a container with CAP_SYS_ADMIN", err)
	}
	defer func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	}()
	layer := diskOf(t, dir, nil)
	s, err := openSnapshots(dir, 1, layer, discard())
	if err != nil {
		t.Fatal(err)
	}
	sink, err := s.Create(1, 7, 1, raft.Configuration{}, 0, nil)
	for err == nil {
		_, err = sink.Write(make([]byte, 1<<16))
	}
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
	_ = sink.Cancel() // says that too
	var room unix.Statfs_t
	if err := unix.Statfs(dir, &room); err != nil || room.Bfree < room.Blocks/2 {
		t.Errorf("%d of %d blocks are free, %v", room.Bfree, room.Blocks, err)
	}
	runtime.KeepAlive(sink)
}

// A snapshot that would not fit beside the last is not begun: it would take the room of what the
// log and the state machine write meanwhile.
func TestSnapshotWithoutRoomIsNotBegun(t *testing.T) {
	const size = 1 << 16
	var free atomic.Uint64
	free.Store(1 << 40)
	cfg := disk.DefaultConfig()
	cfg.Dir, cfg.Room = t.TempDir(), func(string) (uint64, uint64, error) { return free.Load(), 1 << 41, nil }
	layer, err := disk.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	s, err := openSnapshots(cfg.Dir, 1, layer, discard())
	if err != nil {
		t.Fatal(err)
	}
	write := func(index uint64) error {
		sink, err := s.Create(1, index, 1, raft.Configuration{}, 0, nil)
		if err != nil {
			return err
		}
		_, err = sink.Write(make([]byte, size))
		return errors.Join(err, sink.Close())
	}
	if err := write(7); err != nil {
		t.Fatal(err)
	}
	free.Store(size - 1)
	if err := write(8); !errors.Is(err, syscall.ENOSPC) || !strings.Contains(err.Error(), "needs about 65536 octets, 65535 are free") {
		t.Errorf("without room: %v", err)
	}
	if all, err := s.List(); err != nil || len(all) != 1 || all[0].Index != 7 {
		t.Errorf("%v, %v", all, err)
	}
	free.Store(size)
	if err := write(9); err != nil {
		t.Error(err)
	}
}

// Nor is anything left of one that could not be begun, while another is being written.
func TestSnapshotThatIsNotBegunLeavesNothing(t *testing.T) {
	var full atomic.Bool
	dir := t.TempDir()
	s, err := openSnapshots(dir, 1, diskOf(t, dir, func(op disk.Op, _ string, do func() error) error {
		if err := do(); err != nil || op != disk.Create || !full.Load() {
			return err
		}
		return syscall.ENOSPC
	}), discard())
	if err != nil {
		t.Fatal(err)
	}
	writing, err := s.Create(1, 7, 1, raft.Configuration{}, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	full.Store(true)
	if _, err := s.Create(1, 8, 1, raft.Configuration{}, 0, nil); !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(s.dir); err != nil || len(left) != 1 {
		t.Errorf("%v are there, %v", left, err)
	}
	if err := writing.Close(); err != nil {
		t.Error(err)
	}
}

// slow takes its time to restore.
type slow struct {
	listFSM
	begun, end chan struct{}
}

func (s *slow) Restore(rc io.ReadCloser) error {
	s.begun <- struct{}{}
	<-s.end
	return s.listFSM.Restore(rc)
}

// slowJoin is a cluster whose leader sends a snapshot to a member that takes its time.
func slowJoin(t *testing.T) (c *cluster, lead *member, joins *slow) {
	t.Helper()
	c = newCluster(t, 3, func(cfg *Config) { cfg.TrailingLogs = 1 })
	lead = c.leader()
	lags := c.follower(lead)
	c.stop(lags)
	for range 6 { // 1.5 MiB, for which raft gives 30 s
		c.apply(lead, strings.Repeat("x", 1<<18))
	}
	if err := lead.Snapshot(t.Context()); err != nil {
		t.Fatal(err)
	}
	joins = &slow{begun: make(chan struct{}, 8), end: make(chan struct{})}
	n, err := Open(lags.cfg, joins)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	<-joins.begun
	return c, lead, joins
}

// A leader that sends a snapshot to a member which does not come to an end with it can be closed all
// the same: raft would give that member hours.
func TestLeaderThatSendsASnapshotCanBeClosed(t *testing.T) {
	c, lead, joins := slowJoin(t)
	defer close(joins.end)
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		c.stop(lead)
	}()
	select {
	case <-closed:
	case <-time.After(15 * time.Second):
		t.Error("it waits for that member")
	}
}

// While a member is sent a snapshot the log that follows it stays, whatever newer ones there are:
// the member would be sent these, one after the other.
func TestSlowMemberIsSentOneSnapshot(t *testing.T) {
	c, lead, joins := slowJoin(t)
	for i := range 3 {
		c.apply(lead, fmt.Sprint(i))
		if err := lead.Snapshot(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	close(joins.end)
	eventually(t, "it has all", func() bool { return slices.Equal(joins.list(), lead.fsm.list()) })
	if n := len(joins.begun); n > 0 {
		t.Errorf("it was sent %d more snapshots", n)
	}
}

// A member without room for a snapshot hangs up instead of taking it all, again and again, and says
// so; it gets the snapshot once there is room.
//
//meridian:deep
func TestSnapshotWithoutRoomIsNotTaken(t *testing.T) {
	const size = 64 << 20 // more than lies on the way
	before := bytes.Repeat([]byte(" "), size)
	var asked, sent, free atomic.Int64
	free.Store(size / 2)
	c := newCluster(t, 3, func(cfg *Config) {
		cfg.TrailingLogs, cfg.MaxAppendEntries, cfg.Log = 1, 1, EngineBolt // see above
		cfg.Before = func(io.Reader) (io.ReadCloser, int64, error) {
			asked.Add(1)
			return io.NopCloser(counted{bytes.NewReader(before), &sent}), size, nil
		}
		if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
			t.Fatal(err)
		}
		dc := disk.DefaultConfig()
		dc.Dir, dc.LowBytes, dc.ReserveBytes = cfg.Dir, 1, 1
		dc.Room = func(string) (uint64, uint64, error) { return uint64(free.Load()), 1 << 40, nil }
		var err error
		if cfg.Disk, err = disk.New(dc); err != nil {
			t.Fatal(err)
		}
	})
	lead := c.leader()
	lags := c.follower(lead)
	c.stop(lags)
	var want []string
	for i := range 20 {
		want = append(want, fmt.Sprint("command ", i))
		c.apply(lead, want[i])
	}
	if err := lead.Snapshot(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.start(lags)
	eventually(t, "it refuses, and says so", func() bool { return lags.cfg.Disk.Stats().Tolerated > 2 })
	if n, most := sent.Load(), asked.Load()*size/2; n > most {
		t.Errorf("%d octets were sent in %d times", n, asked.Load())
	}
	free.Store(2 * size)
	c.allHave(want)
}

// A member that led, and wrote what nobody else has, gets a snapshot that ends before that, or with
// it. It goes on behind the snapshot.
//
//meridian:deep
func TestSnapshotForALogThatIsLonger(t *testing.T) {
	for _, of := range []struct {
		longer uint64
		died   bool // before it had removed its log
	}{{0, false}, {3, false}, {0, true}, {3, true}} {
		c := newCluster(t, 3, func(cfg *Config) {
			cfg.TrailingLogs, cfg.MaxAppendEntries = 1, 1
			cfg.Disk = diskOf(t, cfg.Dir, nil)
			if cfg.NodeID != "n1" {
				cfg.Log = EngineBolt // raft-wal goes on to give what was deleted of its newest file
			}
		})
		led := c.members[0]
		eventually(t, "n1 leads", func() bool {
			lead := c.leader()
			return lead == led || lead.TransferTo(t.Context(), Peer{ID: "n1", Addr: led.Addr()}) == nil && led.IsLeader()
		})
		c.say("all have it", nil)
		c.allHave([]string{"all have it"})
		end, term := led.LastIndex(), led.Term()
		c.stop(led)
		want := []string{"all have it"}
		for i := range 20 {
			want = append(want, fmt.Sprint("command ", i))
			c.say(want[1+i], nil)
		}
		lead := c.leader()
		for _, m := range c.members[1:] { // whoever leads then
			if err := m.Snapshot(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		s, err := openStore(led.cfg.Dir, EngineWAL, led.cfg.SegmentBytes, led.cfg.Ring, diskOf(t, led.cfg.Dir, nil), discard(), &counters{})
		if err != nil {
			t.Fatal(err)
		}
		logs := entries(end+1, lead.LastIndex()+of.longer)
		for _, l := range logs {
			l.Term = term
		}
		if err := errors.Join(s.StoreLogs(logs), s.SetUint64(keyCurrentTerm, lead.Term()), s.Close()); err != nil {
			t.Fatal(err)
		}
		if of.died {
			if err := os.CopyFS(filepath.Join(led.cfg.Dir, snapshotDir), os.DirFS(filepath.Join(lead.cfg.Dir, snapshotDir))); err != nil {
				t.Fatal(err)
			}
		} else {
			c.start(led)
			eventually(t, "it is to be opened anew", func() bool { return led.cfg.Disk.Err() != nil })
			c.stop(led)
			led.cfg.Disk.Reset()
		}
		c.start(led)
		c.allHave(want)
		for i := range 20 {
			want = append(want, fmt.Sprint("more ", i))
			c.say(want[21+i], nil)
		}
		c.allHave(want)
		if err := led.cfg.Disk.Err(); err != nil {
			t.Error(err)
		}
	}
}

// A leader that falls silent while it sends a snapshot is replaced: who takes that votes.
func TestLeaderThatFallsSilentInASnapshotIsReplaced(t *testing.T) {
	begun, release := make(chan struct{}, 8), make(chan struct{})
	var stalled atomic.Pointer[string] // the member whose disk hangs, and which says nothing then
	c := newCluster(t, 3, func(cfg *Config) {
		impatient(cfg)
		id := cfg.NodeID
		cfg.TrailingLogs = 1
		cfg.Disk = testDisk(t, cfg.Dir, func(_ disk.Op, _ string, do func() error) error {
			if who := stalled.Load(); who != nil && *who == id {
				<-release
			}
			return do()
		})
		cfg.Before = func(io.Reader) (io.ReadCloser, int64, error) {
			return io.NopCloser(io.LimitReader(readerFunc(func(b []byte) (int, error) {
				begun <- struct{}{}
				<-release
				b[0] = ' ' // which means nothing to what restores here
				return 1, nil
			}), 1)), 1, nil
		}
	})
	var once sync.Once
	free := func() { once.Do(func() { close(release) }) }
	defer free()
	lead := c.leader()
	lags := c.follower(lead)
	c.stop(lags)
	for range 6 {
		c.apply(lead, strings.Repeat("x", 1<<18))
	}
	if err := lead.Snapshot(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.start(lags)
	<-begun
	stalled.Store(&lead.cfg.NodeID)
	lost := lead.Apply([]byte("hangs"), time.Second)
	c.say("after", lead)
	free()
	if lost.Error() == nil {
		t.Error("the silent leader acknowledged")
	}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }

// Nothing before what its leader overrules may be left in a member's log but the snapshot.
func TestWhatFollowsASnapshotIsOverruled(t *testing.T) {
	c := newCluster(t, 3, func(cfg *Config) { cfg.TrailingLogs = 0 })
	led := c.leader()
	want := []string{"in the snapshot"}
	c.apply(led, want[0])
	c.allHave(want)
	if err := led.Snapshot(t.Context()); err != nil {
		t.Fatal(err)
	}
	end, term := led.LastIndex(), led.Term()
	c.stop(led)
	s, err := openStore(led.cfg.Dir, EngineWAL, led.cfg.SegmentBytes, led.cfg.Ring, diskOf(t, led.cfg.Dir, nil), discard(), &counters{})
	if err != nil {
		t.Fatal(err)
	}
	logs := entries(end+1, end+3)
	for _, l := range logs {
		l.Term = term
	}
	if err := errors.Join(s.StoreLogs(logs), s.Close()); err != nil {
		t.Fatal(err)
	}
	want = append(want, "instead")
	c.say("instead", nil)
	c.start(led)
	c.allHave(want)
}
