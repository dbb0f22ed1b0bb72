package store

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/verify"
	"meridian/replication/disk"
	"meridian/replication/forward"
	"meridian/replication/raftnode"
)

// damageAll stops all nodes and has do change something in each one's directory.
func (c *cluster) damageAll(do func(node int, names []string)) {
	c.t.Helper()
	c.change = func(cfg *Config) { cfg.HealWait = 20 * time.Second }
	var names [][]string
	for _, m := range c.members {
		names = append(names, m.files())
	}
	for _, m := range c.members {
		m.stop()
	}
	for i := range c.members {
		do(i, names[i])
	}
}

// startAll starts the members, each so long after the one before, and returns what each said.
func (c *cluster) startAll(apart time.Duration) []error {
	errs := make([]error, len(c.members))
	var starting sync.WaitGroup
	for i, m := range c.members {
		starting.Go(func() { errs[i] = c.open(m) })
		time.Sleep(apart)
	}
	starting.Wait()
	return errs
}

// healAll is startAll of a region that is to be whole then.
func (c *cluster) healAll(apart time.Duration) {
	c.t.Helper()
	for i, err := range c.startAll(apart) {
		if err != nil {
			c.t.Fatalf("%s: %v", c.members[i].id, err)
		}
	}
	for _, m := range c.members {
		eventually(c.t, m.id+" has the whole ledger", m.whole)
	}
}

// flipAt changes one octet in place, at so many tenths of a file.
func flipAt(t *testing.T, path string, tenths int64) {
	t.Helper()
	b, err := os.ReadFile(path)
	if err == nil {
		b[int64(len(b))*tenths/10] ^= 0x10
		err = os.WriteFile(path, b, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// No node of the region can open its store. Each lends what it has, and all are whole again,
// whether they are started together or one after the other.
func TestAllNodesHealEachOther(t *testing.T) { synctest.Test(t, allNodesHealEachOther) }

func allNodesHealEachOther(t *testing.T) {
	c, _ := backlogged(t, 3)
	for _, damage := range []struct {
		name  string
		apart time.Duration
		do    func(node int, names []string)
	}{
		{"each another file", 0, func(i int, names []string) { flipAt(t, names[i], 5) }},
		{"one file, each in another place", 300 * time.Millisecond, func(i int, names []string) { flipAt(t, names[1], int64(2+3*i)) }},
		{"two in the same place, and each in one of its own", 0, func(i int, names []string) {
			flipAt(t, names[i], 2)
			if i > 0 {
				if err := os.Remove(names[3]); err != nil {
					t.Fatal(err)
				}
			}
		}},
	} {
		c.damageAll(damage.do)
		t.Log(damage.name)
		c.healAll(damage.apart)
	}
	c.leader().do(session(100, command.Stop, 1_000_000))
	sameApplied(t, c.members...)
}

// What no node has is refused by every one with its remedy, while they heal the rest. A copy of
// the file on one of them is enough for all.
func TestWhatAllHaveLostIsRefused(t *testing.T) { synctest.Test(t, whatAllHaveLostIsRefused) }

func whatAllHaveLostIsRefused(t *testing.T) {
	var kept []byte
	var lost string
	c, _ := backlogged(t, 3)
	c.damageAll(func(i int, names []string) {
		flipAt(t, names[i+1], 5)
		if i == 0 {
			lost = names[0]
			b, err := os.ReadFile(lost)
			if err != nil {
				t.Fatal(err)
			}
			kept = b
		}
		if err := os.Truncate(names[0], int64(len(segmentMagic))); err != nil {
			t.Fatal(err)
		}
	})
	for i, err := range c.startAll(0) {
		if !errors.Is(err, ErrDamaged) || !errors.Is(err, errLost) || !strings.Contains(err.Error(), "put the file back from a copy") {
			t.Errorf("%s: %v", c.members[i].id, err)
		}
	}
	if err := os.WriteFile(lost, kept, 0o600); err != nil {
		t.Fatal(err)
	}
	c.healAll(0)
}

// All running nodes find at once that their ledgers have rotted, each in another place.
func TestRunningNodesHealEachOther(t *testing.T) { synctest.Test(t, runningNodesHealEachOther) }

func runningNodesHealEachOther(t *testing.T) {
	c, _ := backlogged(t, 3)
	for i, m := range c.members {
		flip(t, m.files()[i])
	}
	for _, m := range c.members {
		if m.whole() {
			t.Fatal("the damage is not found")
		}
	}
	for _, m := range c.members {
		eventually(t, m.id+" has the whole ledger", m.whole)
		if m.store.Damage() != nil {
			t.Error(m.store.Damage())
		}
	}
	c.leader().do(session(100, command.Stop, 1_000_000))
	sameApplied(t, c.members...)
}

// A disk that gives something else than it has, once: nothing is lost, and the node goes on,
// whether that comes while it serves or at its start.
func TestMisreadIsNoDamage(t *testing.T) { synctest.Test(t, misreadIsNoDamage) }

func misreadIsNoDamage(t *testing.T) {
	c, m := backlogged(t, 1)
	bad := m.files()[1]
	var reads atomic.Int32 // that give something else
	c.change = func(cfg *Config) {
		cfg.Disk.Hook = func(op disk.Op, path string, do func() error) error {
			if op != disk.Read || path != bad || reads.Add(-1) < 0 {
				return do()
			}
			flip(t, path)
			defer flip(t, path)
			return do()
		}
	}
	m.stop()
	reads.Store(1)
	c.start(m)
	if reads.Load() >= 0 {
		t.Fatal("it was not read again")
	}
	eventually(t, "it serves after a misread at the start", m.whole)
	reads.Store(100)
	if m.whole() {
		t.Fatal("the misread is not found")
	}
	reads.Store(0)
	eventually(t, "it serves after a misread", m.whole)
	if err := m.store.Damage(); err != nil || m.store.Stats().Mended == 0 {
		t.Errorf("%d times mended, %v", m.store.Stats().Mended, err)
	}
	m.do(session(100, command.Stop, 1_000_000))
}

// A sector that the disk gives no more is lost, and comes from the others; the file is written
// anew elsewhere.
func TestUnreadableSectorHeals(t *testing.T) { synctest.Test(t, unreadableSectorHeals) }

func unreadableSectorHeals(t *testing.T) {
	c, lead := backlogged(t, 3)
	m := c.followers(lead)[0]
	bad, err := os.Stat(m.files()[1])
	if err != nil {
		t.Fatal(err)
	}
	path := m.files()[1]
	m.stop()
	c.change = func(cfg *Config) {
		cfg.Disk.Hook = func(op disk.Op, at string, do func() error) error {
			if now, err := os.Stat(path); op == disk.Read && at == path && err == nil && os.SameFile(now, bad) {
				return syscall.EIO
			}
			return do()
		}
	}
	c.start(m)
	eventually(t, "the ledger is whole", m.whole)
	if m.store.Stats().Healed == 0 {
		t.Error("nothing was taken from other nodes")
	}
}

// Damage behind what the snapshot names is cut off, for the log makes it again: also where the
// epoch has ended since.
func TestTailOfAnEndedEpochIsMadeAgain(t *testing.T) {
	for what, damage := range map[string]func(rotten, last string) error{
		"it has rotted": func(rotten, _ string) error { flip(t, rotten); return nil },
		"it is gone":    func(_, last string) error { return os.Remove(last) },
	} {
		virtual(t, what, func(t *testing.T) { endedTail(t, damage) })
	}
}

func endedTail(t *testing.T, damage func(rotten, last string) error) {
	c, m := backlogged(t, 1)
	named := len(m.files())
	for i := range 60 {
		m.do(session(100+i, command.Stop, 1_000_000))
	}
	names := m.files()
	var ended uint64
	m.state(func(s *fsm.State) { ended = s.Seq })
	m.do(&command.Fence{Epoch: 1, LastSeq: ended})
	m.do(&command.OpenEpoch{Epoch: 2})
	m.stop()
	if err := damage(names[named+1], names[len(names)-1]); err != nil {
		t.Fatal(err)
	}
	c.start(m)
	eventually(t, "the new epoch is there", func() (is bool) {
		m.state(func(s *fsm.State) { is = s.Epoch == 2 })
		return is
	})
	m.stop()
	var last uint64
	if err := ReadEnded(m.dir, testRing(t), 1, func(e verify.RawEntry) error { last = e.Seq; return nil }); err != nil || last != ended {
		t.Errorf("the ended epoch has entries up to %d of %d, %v", last, ended, err)
	}
}

// A second process on a directory that is in use changes nothing there.
func TestDirectoryInUseIsLeftAlone(t *testing.T) { synctest.Test(t, directoryInUseIsLeftAlone) }

func directoryInUseIsLeftAlone(t *testing.T) {
	c, m := backlogged(t, 1)
	begun := filepath.Join(m.dir, "segments", "1"+resealSuffix)
	if err := os.WriteFile(begun, []byte("is being written"), 0o600); err != nil {
		t.Fatal(err)
	}
	second := *m
	if err := c.open(&second); !errors.Is(err, raftnode.ErrInUse) {
		t.Errorf("a second process: %v", err)
	}
	if _, err := os.Stat(begun); err != nil {
		t.Error(err)
	}
}

// Replay compares with what an ended epoch has. Nobody else waits for that.
func TestCompareHoldsUpNobody(t *testing.T) {
	dir := t.TempDir()
	s, err := openTestSegments(t, dir, 500)
	if err == nil {
		err = errors.Join(s.append(append(entriesOf(1, 1, 30), entriesOf(2, 1, 20)...)), s.close())
	}
	if err != nil {
		t.Fatal(err)
	}
	reading, release := make(chan struct{}), make(chan struct{})
	var blocks sync.Once
	dc := disk.DefaultConfig()
	dc.Dir = dir
	dc.Hook = func(op disk.Op, path string, do func() error) error {
		if op == disk.Read && filepath.Dir(path) == dir {
			blocks.Do(func() { close(reading); <-release })
		}
		return do()
	}
	layer, err := disk.New(dc)
	if err != nil {
		t.Fatal(err)
	}
	blocks.Do(func() {}) // not while it is opened
	if s, err = openSegments(dir, testRing(t), 500, layer); err != nil {
		t.Fatal(err)
	}
	s.ended, blocks = nil, sync.Once{}
	replayed := make(chan error)
	go func() { replayed <- s.append(entriesOf(1, 5, 30)) }()
	<-reading
	others := make(chan uint64)
	go func() { _, last := s.bounds(); others <- last }()
	select {
	case last := <-others:
		if last != 20 {
			t.Errorf("ends at %d", last)
		}
	case <-time.After(5 * time.Second):
		t.Error("who asks for the newest epoch waits")
		go func() { <-others }()
	}
	close(release)
	if err := errors.Join(<-replayed, s.close()); err != nil {
		t.Error(err)
	}
}

// An ended epoch that the disk does not give at replay is the disk's failure: its owner opens
// the files anew.
func TestUnreadableEndedEpochIsTheDisks(t *testing.T) {
	dir := t.TempDir()
	s, err := openTestSegments(t, dir, 500)
	if err == nil {
		err = errors.Join(s.append(append(entriesOf(1, 1, 30), entriesOf(2, 1, 20)...)), s.close())
	}
	if err != nil {
		t.Fatal(err)
	}
	if s, err = openTestSegments(t, dir, 500); err != nil {
		t.Fatal(err)
	}
	defer s.close()
	dc := disk.DefaultConfig()
	dc.Dir, dc.Hook = dir, func(disk.Op, string, func() error) error { return syscall.EMFILE }
	if s.disk, err = disk.New(dc); err != nil {
		t.Fatal(err)
	}
	s.ended = nil
	var fault *disk.Error
	if err := s.append(entriesOf(1, 5, 30)); !errors.As(err, &fault) || s.disk.Err() == nil {
		t.Errorf("%v, and of the disk: %v", err, s.disk.Err())
	}
}

// Entries that were borrowed in vain keep no room: on a full disk nothing would go on.
func TestMendingInVainLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	gives := 2
	m := mending{
		root: dir, epoch: 1, dir: dir, ring: testRing(t), disk: testDisk(t, dir), maxSize: 500, marks: []mark{{}, {seq: 10}, {seq: 20}, {seq: 30}},
		borrow: func(after, upTo mark) ([]verify.RawEntry, error) {
			if gives--; gives < 0 {
				return nil, syscall.ENOSPC
			}
			return rawEntries(after.seq+1, upTo.seq), nil
		},
	}
	if err := m.run(); !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("%v are left, %v", left, err)
	}
	if err := os.WriteFile(filepath.Join(dir, "begun"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	lent := filepath.Join(dir, lentDir) // which a process that was killed left
	if err := errors.Join(os.Mkdir(lent, 0o700), os.Rename(filepath.Join(dir, "begun"), filepath.Join(lent, "1"+segmentSuffix))); err != nil {
		t.Fatal(err)
	}
	s, err := openTestSegments(t, dir, 500)
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	if _, err := os.Stat(lent); !os.IsNotExist(err) {
		t.Errorf("what a killed process borrowed is kept: %v", err)
	}
}

// While a node reads what another one asks for, its own mending may put that in another file.
func TestEntriesAreLentWhileTheyAreMoved(t *testing.T) {
	dir, ring := t.TempDir(), testRing(t)
	s, err := openTestSegments(t, dir, 1<<20)
	if err == nil {
		err = errors.Join(s.append(rawEntries(1, 10)), s.append(rawEntries(11, 20)), s.append(rawEntries(21, 30)), s.close())
	}
	if err != nil {
		t.Fatal(err)
	}
	flip(t, s.files[0].path) // the second frame
	var end mark
	for _, e := range rawEntries(1, 30) {
		end = end.next(e.Raw)
	}
	m := mending{
		root: dir, epoch: 1, dir: dir, ring: ring, disk: testDisk(t, dir), maxSize: 1 << 20, marks: []mark{{}, end},
		borrow: func(after, upTo mark) ([]verify.RawEntry, error) { return rawEntries(after.seq+1, upTo.seq), nil },
	}
	dc := disk.DefaultConfig()
	dc.Dir = dir
	var once sync.Once
	dc.Hook = func(_ disk.Op, _ string, do func() error) (err error) {
		once.Do(func() { err = m.run() })
		return errors.Join(err, do())
	}
	layer, err := disk.New(dc)
	if err != nil {
		t.Fatal(err)
	}
	h := shelf{root: dir, ring: ring, disk: layer}
	h.named.Store(&place{1, 30})
	if list, err := h.lend(forward.EntriesQuery{Epoch: 1, From: 25, To: 30}); err != nil || len(list) != 6 {
		t.Errorf("%d entries, %v", len(list), err)
	}
}

// A node that is killed while it puts entries in their place still has all that only it had.
func TestKilledMendingLosesNothing(t *testing.T) {
	dir, ring := t.TempDir(), testRing(t)
	s, err := openTestSegments(t, dir, 1<<20)
	if err == nil {
		err = errors.Join(s.append(rawEntries(1, 10)), s.append(rawEntries(11, 20)), s.append(rawEntries(21, 30)), s.close())
	}
	if err != nil {
		t.Fatal(err)
	}
	flip(t, s.files[0].path) // the second frame, which others have
	marks := []mark{{}}
	for from := uint64(1); from < 30; from += 10 {
		at := marks[len(marks)-1]
		for _, e := range rawEntries(from, from+9) {
			at = at.next(e.Raw)
		}
		marks = append(marks, at)
	}
	h := shelf{root: dir, ring: ring, disk: testDisk(t, dir)}
	mend := func(layer *disk.Layer) error {
		m := mending{root: dir, epoch: 1, dir: dir, ring: ring, disk: layer, maxSize: 300, marks: marks, borrow: func(after, upTo mark) ([]verify.RawEntry, error) {
			if upTo.seq == 20 {
				return rawEntries(after.seq+1, 20), nil
			}
			list, err := h.lend(forward.EntriesQuery{Epoch: 1, From: after.seq + 1, To: upTo.seq})
			if err == nil && len(list) != int(upTo.seq-after.seq) {
				err = errLost
			}
			return rawEntries(after.seq+1, upTo.seq), err
		}}
		return m.run()
	}
	renames := 0
	dc := disk.DefaultConfig()
	dc.Dir, dc.Hook = dir, func(op disk.Op, _ string, do func() error) error {
		if op == disk.Rename {
			if renames++; renames == 2 {
				return syscall.EIO
			}
		}
		return do()
	}
	killed, err := disk.New(dc)
	if err != nil {
		t.Fatal(err)
	}
	if err := mend(killed); !errors.Is(err, syscall.EIO) {
		t.Fatalf("it is not killed: %v", err)
	}
	if err := mend(testDisk(t, dir)); err != nil {
		t.Fatal(err)
	}
	if s, err = openTestSegments(t, dir, 1<<20); err != nil {
		t.Fatal(err)
	}
	defer s.close()
	if got := readAll(t, s, 1); len(got) != 30 {
		t.Errorf("%d entries", len(got))
	}
}
