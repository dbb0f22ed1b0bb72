package edge

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/process/expiry"
	"meridian/replication/disk"
	"meridian/replication/link"
)

// look does the look of an alarm.
func look(n *Node, name string) error {
	for _, w := range n.watching {
		if w.Name == name {
			return w.find()
		}
	}
	return errors.New("no such alarm")
}

// Each look finds its problem, names the cause, and finds nothing once it is over. The
// node is not started: nobody else looks.
func TestLooksFindTheirProblemAndItsEnd(t *testing.T) {
	var failing atomic.Bool
	cfg := testConfig(t)
	cfg.Disk.Hook = func(op disk.Op, path string, do func() error) error {
		if failing.Load() && (op == disk.Remove || op == disk.Create && strings.Contains(path, "/snapshots")) {
			return syscall.ENOSPC
		}
		return do()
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
	for deadline := time.Now().Add(20 * time.Second); !n.store.IsLeader(); <-time.After(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the node does not lead")
		}
	}
	n.found(t.Context())
	do := func(c command.Command) {
		t.Helper()
		if r, err := n.store.Do(t.Context(), c); err != nil || r.Code != command.OK && r.Code != command.Repeated {
			t.Fatalf("%T: %+v %v", c, r, err)
		}
	}
	do(&command.OpenEpoch{Meta: n.meta(), Epoch: 1})
	var entries int64
	n.store.View(func(s *fsm.State) { entries = int64(s.Backlog()) })
	if entries == 0 {
		t.Fatal("no entry waits")
	}
	bound := func(entries int64) func() {
		return func() {
			p := cfg.Policy
			p.MaxBacklogEntries = entries
			do(&command.SetPolicy{Meta: n.meta(), Policy: p})
		}
	}
	now := time.Now()
	do(&command.Tick{Meta: n.meta(), Clocks: []int64{now.UnixMicro()}})
	for i := range 5 {
		do(&command.Accounting{Meta: n.meta(), NAS: "nas", SessionID: fmt.Sprint(i), Login: "u", Status: command.Start, Event: now.Unix()})
	}
	sessions := func(most int64) {
		p := cfg.Policy
		p.MaxSessions = most
		do(&command.SetPolicy{Meta: n.meta(), Policy: p})
	}
	clocks := func(jumped, skew time.Duration) func() {
		return func() {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.jumped, n.skews = jumped, map[string]time.Duration{"north-2": skew}
		}
	}
	still := func(by time.Duration) func() {
		return func() {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.jumped, n.moved = 0, time.Now().Add(-by)
		}
	}
	ends := func(in time.Duration) func() { return func() { n.expires = time.Now().Add(in) } }
	for name, c := range map[string]struct {
		good, bad func()
		says      string
	}{
		"clock_jump":           {clocks(0, 0), clocks(time.Hour, 0), "1h0m0s ahead"},
		"clock_skew":           {clocks(0, -mostSkew), clocks(0, -mostSkew-time.Millisecond), "2.001s from this one's"},
		"time_stands":          {still(0), still(mostStill + time.Second), "paused for 1m1s"},
		"certificate_expiring": {ends(expiry.Month + time.Minute), ends(expiry.Month - time.Minute), "issue a new one and restart"},
		"backlog_high":         {bound(1000), bound(2 * entries), "are waiting for the centre"},
		"backlog_full":         {bound(2 * entries), bound(entries), "the limits are"},
		"memory_full":          {func() { n.cfg.MemoryLimit = 1 << 50 }, func() { n.cfg.MemoryLimit = 1 }, "raise memory_limit_mib"},
		"sessions_high":        {func() { sessions(10_000_000) }, func() { sessions(5) }, `5 of 5 sessions under the limit "region"`},
		"heads_missing":        {func() { n.heads.bookErr = nil }, func() { n.heads.bookErr = syscall.EIO }, "input/output error"},
		"feed_blocked": {func() {
			if err := n.uplink.Welcome(t.Context(), link.Welcome{Epoch: 1}); err != nil {
				t.Fatal(err)
			}
		}, func() {
			if err := n.uplink.Feed(t.Context(), []link.Row{{Number: 1, EntityKind: "later", EntityID: "x", EntityVersion: 1}}); err != nil {
				t.Fatal(err)
			}
		}, "later"},
		"snapshots_failing": {func() {}, func() {
			failing.Store(true)
			defer failing.Store(false)
			if err := n.store.Snapshot(t.Context()); err == nil {
				t.Fatal("a snapshot was written")
			}
		}, "make room for three snapshots"},
		"disk_stuck": {func() {}, func() {
			failing.Store(true)
			defer failing.Store(false)
			if err := n.disk.Shed(cfg.Dir + "/old"); err == nil {
				t.Fatal("it was removed")
			}
		}, "1 removals failed"},
		"no_leader": {func() { n.cfg.StaleAfter = time.Hour }, func() { n.cfg.StaleAfter = -time.Hour }, "no contact with a leader"},
	} {
		for _, step := range []struct {
			make func()
			says string
		}{{c.good, ""}, {c.bad, c.says}, {c.good, ""}} {
			step.make()
			if err := look(n, name); (err != nil) != (step.says != "") || err != nil && !strings.Contains(err.Error(), step.says) {
				t.Errorf("%s: %v, want %q", name, err, step.says)
			}
		}
	}
}

// Looks that count events tell of new ones only: a stranger at raft's door, effects
// without a NAS to go to, and a disk with little room.
func TestLooksTellOfEvents(t *testing.T) {
	cfg := testConfig(t)
	var logged logBuffer
	cfg.Logger = slog.New(slog.NewTextHandler(&logged, nil))
	cfg.Disk.LowBytes, cfg.Disk.ReserveBytes = 1<<62, 1<<20
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}()
	if !strings.Contains(logged.String(), "disk.reserve_mib to 64 or more") {
		t.Error("a small reserve was not told of")
	}
	comes := func(name, says string) {
		t.Helper()
		for deadline := time.Now().Add(20 * time.Second); ; <-time.After(5 * time.Millisecond) {
			err := look(n, name)
			if err != nil && strings.Contains(err.Error(), says) {
				return
			}
			if time.Now().After(deadline) {
				t.Fatalf("%s: %v, want %q", name, err, says)
			}
		}
	}
	comes("disk_low", "free")
	if err := look(n, "peer_refused"); err != nil {
		t.Errorf("before anybody came: %v", err)
	}
	if c, err := tls.Dial("tcp", cfg.Raft, &tls.Config{InsecureSkipVerify: true}); err == nil { // TLS 1.3: the server refuses after the client's handshake
		_, _ = c.Read(make([]byte, 1))
		c.Close()
	}
	comes("peer_refused", "1 times")
	if err := look(n, "peer_refused"); err != nil {
		t.Errorf("of the same stranger twice: %v", err)
	}
}

// Half of the room for what waits in the state is when a person is told.
func TestCrowdedQueues(t *testing.T) {
	for _, c := range []struct {
		n    int
		says string
	}{{0, ""}, {49_999, ""}, {50_000, "50000 orders wait, of at most 100000"}, {100_000, "100000 orders wait, of at most 100000"}} {
		if err := crowded(c.n, 100_000, "orders wait"); (err != nil) != (c.says != "") || err != nil && err.Error() != c.says {
			t.Errorf("%d: %v, want %q", c.n, err, c.says)
		}
	}
}
