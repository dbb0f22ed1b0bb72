package edge

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/edge/fsm"
	"meridian/edge/heads"
	"meridian/replication/raftnode"
)

// A second process that is started on a node's directory by mistake changes nothing there: the
// book of signed heads, which ends in the middle of a head while one is written, stays the node's.
func TestSecondProcessLeavesTheDirectoryAlone(t *testing.T) {
	r := bareRegion(t, 1)
	r.cfgs[0].SignEach = time.Hour
	r.begin()
	path := filepath.Join(r.cfgs[0].Dir, heads.File)
	book, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err == nil {
		_, err = book.Write([]byte{0})
	}
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	if _, err := r.open(0); !errors.Is(err, raftnode.ErrInUse) {
		t.Errorf("a second process: %v", err)
	}
	before, err := book.Stat()
	after, err2 := os.Stat(path)
	if err := errors.Join(err, err2); err != nil || !os.SameFile(before, after) {
		t.Errorf("the book was written anew: %v", err)
	}
}

// A book of signed heads on a sector that the disk gives no more, as a process's memory at
// address 0 is, refuses no start, and is told.
func TestNodeStartsWithoutItsBookOfHeads(t *testing.T) {
	cfg := testConfig(t)
	if err := errors.Join(os.MkdirAll(cfg.Dir, 0o700), os.Symlink("/proc/self/mem", filepath.Join(cfg.Dir, heads.File))); err != nil {
		t.Fatal(err)
	}
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}()
	if err := look(n, "ledger_healed"); err == nil || !strings.Contains(err.Error(), "the checkpoint file") {
		t.Errorf("the alarm says %v", err)
	}
	if err := look(n, "ledger_healed"); err != nil {
		t.Errorf("and again %v", err)
	}
}

// Every node's ledger has rotted, each in another place, so none can open its store: started
// together they give each other what they lack, and the region serves.
//
//meridian:deep
func TestRegionWhoseNodesAllLostEntriesHeals(t *testing.T) {
	r := newRegion(t, 3)
	r.feedFlatRate()
	tr := r.traffic(2)
	r.reportStops(tr, 30)
	r.goesOn(tr, "the start")
	var head uint64
	r.leader().store.View(func(s *fsm.State) { head = s.Seq })
	for _, n := range r.nodes {
		r.until("all have the entries", func() (has bool) {
			n.store.View(func(s *fsm.State) { has = s.Seq >= head })
			return has
		})
		if err := n.store.Snapshot(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	var starting sync.WaitGroup
	for i := range r.nodes {
		r.stop(i)
		rot(t, newestOf(t, r.cfgs[i].Dir, "segments/*.seg"), func(b []byte) []byte { return flip(b, len(b)*(1+i)/5, 8) })
	}
	for i := range r.nodes {
		starting.Go(func() { r.start(i) })
	}
	starting.Wait()
	for _, n := range r.nodes {
		if n == nil || n.store.Stats().Healed == 0 {
			t.Fatal("a node does not start, or took nothing from the others")
		}
	}
	r.goesOn(tr, "all have healed")
	r.check(tr)
}

// A node whose store is not open yet answers the others, and votes for nothing: without one of
// the two that serve the region would stop.
func TestNodeThatIsMendedDoesNotCountAsServing(t *testing.T) {
	r := newRegion(t, 3)
	mended, goes := r.followers()[0], r.followers()[1]
	i := slices.Index(r.nodes, mended)
	r.stop(i)
	answers, err := r.cfgs[i].serveUnready(mended.unready, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer answers.close()
	r.until("it answers", func() bool {
		_, err := r.leader().pool.Status(t.Context(), r.cfgs[i].Forward)
		return err == nil
	})
	r.until("the removal is refused", func() bool {
		var no *refusal
		err := r.leader().RemoveMember(t.Context(), goes.cfg.Node)
		if err == nil {
			t.Fatalf("%s was removed", goes.cfg.Node)
		}
		return errors.As(err, &no) && no.code == "quorum"
	})
	r.until("no further node may fail", func() bool { // one that is busy is left out of what the leader sees
		m, err := r.leader().Membership(t.Context())
		if m.Tolerates > 0 {
			t.Fatalf("%+v", m)
		}
		return err == nil && m.Tolerates == 0
	})
}
