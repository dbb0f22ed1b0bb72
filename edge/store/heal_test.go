package store

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/verify"
	"meridian/replication/disk"
	"meridian/replication/forward"
	"meridian/replication/seal"
)

// whole tells whether the member's segments have the ledger that its state stands on.
func (m *member) whole() bool {
	var seq uint64
	var head journal.Hash
	m.state(func(s *fsm.State) { seq, head = s.Seq, s.Head })
	got, err := m.store.HashAt(seq)
	return err == nil && got == head && seq > 0
}

// files are the member's segments.
func (m *member) files() []string {
	m.t.Helper()
	names, err := segmentFiles(filepath.Join(m.dir, "segments"))
	if err != nil || len(names) < 4 {
		m.t.Fatalf("%d segments, 4 are needed: %v", len(names), err)
	}
	return names
}

// flip changes one octet in the middle of a file, in place.
func flip(t *testing.T, path string) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	at, err := f.Seek(0, 2)
	b := make([]byte, 1)
	if err == nil {
		_, err = f.ReadAt(b, at/2)
	}
	b[0] ^= 0x10
	if err == nil {
		_, err = f.WriteAt(b, at/2)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// backlogged is a region whose entries wait for the centre, all named by snapshots.
func backlogged(t *testing.T, nodes int) (c *cluster, lead *member) {
	c = newCluster(t, nodes)
	lead = c.leader()
	lead.found()
	for i := range 60 {
		lead.do(session(i, command.Stop, 1_000_000))
	}
	sameApplied(t, c.members...)
	for _, m := range c.members {
		m.snapshot()
	}
	return c, lead
}

// A node whose segments rot while it is stopped gets what is lost from the others.
func TestDamagedSegmentsHealFromOtherNodes(t *testing.T) {
	synctest.Test(t, damagedSegmentsHealFromOtherNodes)
}

func damagedSegmentsHealFromOtherNodes(t *testing.T) {
	c, lead := backlogged(t, 3)
	m := c.followers(lead)[0]
	at := func(i int) func([]string) error {
		return func(names []string) error { flip(t, names[(i+len(names))%len(names)]); return nil }
	}
	for _, damage := range []struct {
		name string
		do   func(names []string) error
	}{
		{"an octet of the first", at(0)},
		{"an octet of the second", at(1)},
		{"an octet of the last", at(-1)},
		{"the first is gone", func(n []string) error { return os.Remove(n[0]) }},
		{"the third is gone", func(n []string) error { return os.Remove(n[2]) }},
		{"the second is cut off", func(n []string) error { return os.Truncate(n[1], 700) }},
		{"the second is empty", func(n []string) error { return os.Truncate(n[1], 0) }},
		{"the last is cut off", func(n []string) error { return os.Truncate(n[len(n)-1], 40) }},
		{"all are gone", func(n []string) error { return os.RemoveAll(filepath.Dir(n[0])) }},
	} {
		names := m.files()
		m.stop()
		if err := damage.do(names); err != nil {
			t.Fatal(err)
		}
		c.start(m)
		eventually(t, damage.name+": the ledger is whole", m.whole)
		if n := m.store.Stats().Healed; n == 0 {
			t.Errorf("%s: nothing was taken from other nodes", damage.name)
		}
	}
	lead.do(session(100, command.Stop, 1_000_000))
	sameApplied(t, c.members...)
}

// Damage that is found while the node serves is mended the same way, at a leader too.
func TestDamageFoundWhileServingHeals(t *testing.T) { synctest.Test(t, damageFoundWhileServingHeals) }

func damageFoundWhileServingHeals(t *testing.T) {
	c, lead := backlogged(t, 3)
	for _, m := range []*member{lead, c.followers(lead)[0]} {
		flip(t, m.files()[1])
		if m.whole() {
			t.Fatal("the damage is not found")
		}
		eventually(t, "the ledger is whole", m.whole)
		if m.store.Stats().Healed == 0 || m.store.Damage() != nil {
			t.Errorf("%d entries of others, %v", m.store.Stats().Healed, m.store.Damage())
		}
		c.leader().do(session(100, command.Stop, 1_000_000))
	}
	sameApplied(t, c.members...)
}

// Two of three nodes are damaged in the same place: the third has the entries. While it
// does not serve their start is refused, and nothing is lost by it.
func TestTwoOfThreeHealFromTheThird(t *testing.T) { synctest.Test(t, twoOfThreeHealFromTheThird) }

func twoOfThreeHealFromTheThird(t *testing.T) {
	c, lead := backlogged(t, 3)
	two := c.followers(lead)
	for _, m := range two {
		names := m.files()
		m.stop()
		flip(t, names[1])
	}
	lead.stop()
	c.change = func(cfg *Config) { cfg.HealWait = 300 * time.Millisecond }
	if err := c.open(two[0]); err == nil || errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "start this node again while the others run") {
		t.Fatalf("nobody is there to ask: %v", err)
	}
	c.change = func(*Config) {}
	for _, m := range []*member{lead, two[0], two[1]} {
		c.start(m)
	}
	for _, m := range two {
		eventually(t, "the ledger is whole", m.whole)
	}
	c.leader().do(session(100, command.Stop, 1_000_000))
	sameApplied(t, c.members...)
}

// What no node has is refused with the remedy; what the log still makes needs nobody.
func TestLoneNodeMendsWhatItsLogMakes(t *testing.T) { synctest.Test(t, loneNodeMendsWhatItsLogMakes) }

func loneNodeMendsWhatItsLogMakes(t *testing.T) {
	c, m := backlogged(t, 1)
	named := len(m.files())
	for i := range 60 {
		m.do(session(100+i, command.Stop, 1_000_000))
	}
	names := m.files()
	m.stop()
	flip(t, names[named+1])
	c.start(m)
	eventually(t, "the ledger is whole", m.whole)
	m.stop()
	flip(t, names[1])
	if err := c.open(m); !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "put the file back from a copy") || !strings.Contains(err.Error(), names[1]) {
		t.Errorf("%v", err)
	}
	flip(t, names[1])
	c.start(m)
	eventually(t, "as it was, it serves", m.whole)
}

// Who asks for entries of an ended epoch, of which this node needs none, does not stop it by
// finding that they have rotted here.
func TestRotOfAnEndedEpochStopsNobodyWhoLends(t *testing.T) {
	synctest.Test(t, rotOfAnEndedEpochStopsNobodyWhoLends)
}

func rotOfAnEndedEpochStopsNobodyWhoLends(t *testing.T) {
	_, m := backlogged(t, 1)
	rotten := m.files()[1]
	var ended uint64
	m.state(func(s *fsm.State) { ended = s.Seq })
	m.do(&command.Fence{Epoch: 1, LastSeq: ended})
	m.do(&command.OpenEpoch{Epoch: 2})
	m.snapshot()
	flip(t, rotten)
	lends := m.store.live.Load()
	for from := uint64(1); from <= ended; from++ {
		if _, err := m.store.Lend(forward.EntriesQuery{Epoch: 1, From: from, To: ended}); err != nil && !errors.Is(err, forward.ErrNoEntries) {
			t.Fatalf("entry %d: %v", from, err)
		}
	}
	if damage := lends.adapter.damage.Load(); damage != nil {
		t.Errorf("it stops: %v", *damage)
	}
}

// A sector of an ended epoch that the disk gives no more is as little needed: the node goes on
// when somebody asks for what lies there, and starts.
func TestUnreadableSectorOfAnEndedEpochStopsNobody(t *testing.T) {
	synctest.Test(t, unreadableSectorOfAnEndedEpochStopsNobody)
}

func unreadableSectorOfAnEndedEpochStopsNobody(t *testing.T) {
	c, m := backlogged(t, 1)
	bad := m.files()[1]
	var ended uint64
	m.state(func(s *fsm.State) { ended = s.Seq })
	m.do(&command.Fence{Epoch: 1, LastSeq: ended})
	m.do(&command.OpenEpoch{Epoch: 2})
	m.snapshot()
	var broken atomic.Bool
	var failed atomic.Int32 // reads
	c.change = func(cfg *Config) {
		cfg.Disk.Hook = func(op disk.Op, path string, do func() error) error {
			if op == disk.Read && path == bad && broken.Load() {
				failed.Add(1)
				return syscall.EIO
			}
			return do()
		}
	}
	for range 2 { // it breaks while the node runs, and is broken when it starts
		m.stop()
		c.start(m)
		broken.Store(true)
		if err := m.store.Between(1, 1, ended, func(verify.RawEntry) error { return nil }); !errors.Is(err, syscall.EIO) {
			t.Errorf("who asks is told %v", err)
		}
		if _, stats := m.store.Disk(); stats.Reopened != 0 || m.store.disk.Err() != nil {
			t.Errorf("the disk counts as failed: %v, opened anew %d times", m.store.disk.Err(), stats.Reopened)
		}
	}
	before := failed.Load()
	if _, err := m.store.Keys(); err != nil || failed.Load() != before { // which are asked for every few seconds
		t.Errorf("%d more reads of a file that the disk does not give, %v", failed.Load()-before, err)
	}
}

// A node whose disk takes nothing more gives others what they have lost all the same: it may be
// the only one that has it.
func TestNodeWithAFailedDiskLends(t *testing.T) { synctest.Test(t, nodeWithAFailedDiskLends) }

func nodeWithAFailedDiskLends(t *testing.T) {
	var failed atomic.Bool
	c := newClusterOf(t, 1, func(cfg *Config) {
		cfg.Disk.Hook = func(op disk.Op, _ string, do func() error) error {
			if failed.Load() && (op == disk.Write || op == disk.Sync) {
				return syscall.ENOSPC
			}
			return do()
		}
	})
	m := c.leader()
	m.found()
	m.do(session(1, command.Stop, 10))
	failed.Store(true)
	m.store.Propose(session(2, command.Stop, 10), func(command.Result, error) {})
	eventually(t, "it lends", func() bool {
		list, err := m.store.Lend(forward.EntriesQuery{Epoch: 1, From: 1, To: 2})
		return err == nil && len(list) == 2 && m.cause() == disk.Full
	})
	failed.Store(false)
	eventually(t, "it serves again", m.whole)
}

// What sealing anew finds damaged is mended as what a reader finds.
func TestDamageFoundWhileSealingAnewIsMended(t *testing.T) {
	synctest.Test(t, damageFoundWhileSealingAnewIsMended)
}

func damageFoundWhileSealingAnewIsMended(t *testing.T) {
	_, m := backlogged(t, 3)
	flip(t, m.files()[1])
	keys := must(seal.NewRing([]seal.Key{{ID: 1, Bytes: [32]byte{7}}, {ID: 2, Bytes: [32]byte{8}}}))(t)
	if err := errors.Join(m.store.LearnKeys(keys), m.store.RotateKey(2)); err != nil {
		t.Fatal(err)
	}
	eventually(t, "it is mended", func() bool { return m.store.Stats().Mended > 0 && m.whole() })
}
