package edge

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/testkit/loopback"
)

// alterLedger changes a sealed octet of the first frame of the first segment of a
// stopped node, and makes the frame's checksum right.
func alterLedger(t *testing.T, dir string) (path string) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, "segments", "*.seg"))
	if err != nil || len(paths) == 0 {
		t.Fatal(paths, err)
	}
	alterFrame(t, paths[0], false)
	return paths[0]
}

// alterFrame changes a sealed octet of the first or the last frame of a segment in
// place, which a running node may have open, and makes the frame's checksum right.
func alterFrame(t *testing.T, path string, last bool) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const header, magic = 20, 5
	size := func(at int) int { return header + int(binary.BigEndian.Uint32(b[at:])) }
	at := magic
	for last && at+size(at)+header < len(b) {
		at += size(at)
	}
	frame := b[at : at+size(at)]
	frame[len(frame)-1] ^= 1
	binary.BigEndian.PutUint32(frame[4:], crc32.Checksum(frame[8:], crc32.MakeTable(crc32.Castagnoli)))
	if _, err := f.WriteAt(frame, int64(at)); err != nil {
		t.Fatal(err)
	}
}

// alterLive has a session reported that the centre does not have yet, and alters the
// frame of its entries on a node's disk while the node runs; named: a snapshot names
// them, so that the log does not make them again.
func (r *region) alterLive(n *Node, named bool) (path string, seq uint64) {
	r.t.Helper()
	var acked uint64
	r.do(&command.Accounting{Meta: n.meta(), NAS: "nas", SessionID: fmt.Sprint("s", time.Now().UnixNano()), Login: "ann", Status: command.Stop,
		Event: time.Now().Unix(), Out: 2_000_000, Giga: true})
	r.until("it has entries that the centre lacks", func() bool {
		n.store.View(func(s *fsm.State) { seq, acked = s.Seq, s.Acked })
		return seq > acked
	})
	paths, err := filepath.Glob(filepath.Join(n.cfg.Dir, "segments", "*.seg"))
	if err != nil || len(paths) == 0 || seq == acked {
		r.t.Fatalf("%v, entries up to %d, acknowledged %d: %v", paths, seq, acked, err)
	}
	if named {
		if err := n.store.Snapshot(r.t.Context()); err != nil {
			r.t.Fatal(err)
		}
	}
	path = paths[len(paths)-1]
	alterFrame(r.t, path, true)
	return path, seq
}

// The segment of a leader is altered while it runs, before the centre has the
// entries: it finds that as it reads them for the centre, takes them from another node, and
// says so. All reach the centre.
func TestLeaderWhoseLedgerIsAlteredHeals(t *testing.T) {
	r := newRegion(t, 3)
	centre := &centreStub{}
	centre.sell(t, r.cfgs[0], netip.MustParseAddrPort(loopback.Free(t)).Addr().String())
	serve := func() (stop func()) {
		var all []func()
		for _, c := range r.cfgs { // each node knows an address of its own
			_, s := centre.serveAs(t, r.ca, c.Centre[0], "test")
			all = append(all, s)
		}
		return func() {
			for _, s := range all {
				s()
			}
		}
	}
	for healed := false; !healed; { // again where another node leads before this one has read
		stop := serve()
		r.until("settled", func() bool { s := r.leader().Status(); return s.LinkConnected && s.Seq > 0 && s.Backlog == 0 })
		stop()
		lead := r.leader()
		term := lead.store.Raft().Term()
		_, seq := r.alterLive(lead, true)
		stop = serve()
		r.until("the entries reach the centre", func() bool { got, _ := centre.head(); return got >= seq })
		r.do(&command.OpenEpoch{Meta: r.leader().meta(), Epoch: 1}) // the region goes on
		r.until("the alarm tells it", func() bool {
			a, bad := raised(lead, "ledger_healed")
			healed = bad && strings.Contains(a.Detail, "taken from other nodes")
			return healed || lead.store.Raft().Term() != term
		})
		if err := lead.partedFrom(); err != nil {
			t.Error(err)
		}
		stop()
	}
}

// The only node of a region finds that entries which its snapshot names were altered: it
// stops by name, where operators look, and nobody is told to throw the only copy away. It does
// not start again on that directory.
func TestLoneNodeWhoseLedgerIsAlteredKeepsIt(t *testing.T) {
	r, _, stop := settledRegion(t)
	stop()
	n := r.nodes[0]
	path, seq := r.alterLive(n, true)
	if _, err := n.store.HashAt(seq); err == nil {
		t.Fatal("an altered ledger is read")
	}
	r.until("the node stops serving", func() bool { return n.partedFrom() != nil })
	check := func(what, got string) {
		t.Helper()
		if !strings.Contains(got, path) || !strings.Contains(got, "keep the directory") || strings.Contains(got, "--join") {
			t.Errorf("%s says %q", what, got)
		}
	}
	check("status", n.Status().Parted)
	r.until("the alarm names it", func() bool {
		a, bad := raised(n, "heads_differ")
		return bad && strings.Contains(a.Detail, path)
	})
	r.until("raft is closed", func() bool { return n.Status().Role == "shutdown" })
	if code, body := get(t, http.MethodGet, "http://"+n.cfg.HTTP+"/readyz", ""); code != http.StatusServiceUnavailable || !strings.Contains(body, "heads") {
		t.Errorf("ready: %d %s", code, body)
	}
	r.stop(0)
	_, err := r.open(0)
	if !errors.Is(err, ErrParted) {
		t.Fatalf("it starts again: %v", err)
	}
	check("the start", err.Error())
}

// A node whose ledger was altered while it was stopped, and that has a log which makes all of
// it again, goes on with what the log makes.
func TestLogMendsAnAlteredLedger(t *testing.T) {
	r := newRegion(t, 1)
	r.stop(0)
	alterLedger(t, r.cfgs[0].Dir)
	r.start(0)
	n := r.nodes[0]
	r.until("the ledger is whole", func() bool {
		var seq uint64
		var head journal.Hash
		n.store.View(func(s *fsm.State) { seq, head = s.Seq, s.Head })
		got, err := n.store.HashAt(seq)
		return err == nil && got == head && seq > 0 && n.store.Stats().Mended > 0
	})
	if err := n.partedFrom(); err != nil {
		t.Error(err)
	}
}
