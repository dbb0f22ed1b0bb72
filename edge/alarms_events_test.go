package edge

import (
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/radius"
)

// strangers are RADIUS clients that nobody can look up before it is open.
type strangers chan struct{}

// Client implements radius.Clients.
func (s strangers) Client(netip.Addr) (*radius.Client, bool) {
	<-s
	return nil, false
}

// Each look about events tells how many came since the last look, and nothing at the
// next one: commands that found the queue full, packets that the kernel dropped, and
// disconnects without a NAS to go to. A disk with room again is no problem any more.
func TestLooksTellOfEventsOnce(t *testing.T) {
	cfg := testConfig(t)
	var free atomic.Uint64
	free.Store(cfg.Disk.LowBytes)
	cfg.Disk.Room = func(string) (uint64, uint64, error) { return free.Load(), 1 << 40, nil }
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}()
	until := func(what string, ok func() bool) {
		t.Helper()
		for deadline := time.Now().Add(20 * time.Second); !ok(); <-time.After(time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("not within 20 s: %s", what)
			}
		}
	}
	until("the node leads", n.store.IsLeader)
	n.found(t.Context())
	for _, c := range []struct {
		name, says string
		happen     func()
	}{
		{"queue_full", "commands refused", func() { fillQueue(t, n) }},
		{"kernel_drops", "packets dropped: raise net.core.rmem_max", func() { overflow(t, n, cfg) }},
		{"disconnects_failing", "at nowhere: 1 requests were for a NAS that is unknown or has no CoA address", func() {
			now := time.Now()
			body, err := feed.Encode(&feed.Epoch{Region: "north", Epoch: 2, At: now.Unix()})
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range []command.Command{
				&command.Tick{Meta: n.meta(), Clocks: []int64{now.UnixMicro()}},
				&command.OpenEpoch{Meta: n.meta(), Epoch: 2},
				&command.Feed{Meta: n.meta(), Rows: []feed.Row{{Number: 1, Kind: feed.KindEpoch, ID: "north", Version: 2, Body: body}}},
				// It began before the epoch: it is recorded, and is to end.
				&command.Accounting{Meta: n.meta(), NAS: "nowhere", SessionID: "1", Login: "u", Status: command.Start, Event: now.Unix() - 60},
			} {
				if _, err := n.store.Do(t.Context(), c); err != nil {
					t.Fatalf("%T: %v", c, err)
				}
			}
			if err := n.effects.Start(t.Context()); err != nil {
				t.Fatal(err)
			}
			until("it is given up", func() bool { return n.effects.Stats().NoTarget > 0 })
		}},
	} {
		if err := look(n, c.name); err != nil {
			t.Errorf("%s before anything happened: %v", c.name, err)
		}
		c.happen()
		if err := look(n, c.name); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want %q", c.name, err, c.says)
		}
		if err := look(n, c.name); err != nil {
			t.Errorf("%s is told twice: %v", c.name, err)
		}
	}
	for _, step := range []struct {
		free uint64
		says string
	}{{cfg.Disk.LowBytes, ""}, {cfg.Disk.LowBytes - 1, "511 MiB of 1048576 are free"}, {cfg.Disk.ReserveBytes - 1, "255 MiB"}, {cfg.Disk.LowBytes, ""}} {
		free.Store(step.free)
		if err := look(n, "disk_low"); (err != nil) != (step.says != "") || err != nil && !strings.Contains(err.Error(), step.says) {
			t.Errorf("disk_low with %d octets free: %v, want %q", step.free, err, step.says)
		}
	}
}

// fillQueue proposes more than may wait while nothing can be applied.
func fillQueue(t *testing.T, n *Node) {
	t.Helper()
	var answers sync.WaitGroup
	n.store.View(func(*fsm.State) {
		c := &command.EffectsDone{Meta: n.meta()} // of no effects
		for n.store.Stats().Busy == 0 {
			answers.Add(1)
			n.store.Propose(c, func(command.Result, error) { answers.Done() })
		}
	})
	answers.Wait()
}

// overflow floods RADIUS while its reader waits for a client to be looked up.
func overflow(t *testing.T, n *Node, cfg Config) {
	t.Helper()
	held := make(strangers)
	defer close(held)
	rc := radius.DefaultConfig()
	rc.AuthAddr, rc.AcctAddr, rc.ReadBuffer = cfg.RadiusAuth, cfg.RadiusAcct, 64<<10
	var err error
	if n.radius, err = radius.New(rc, held, n.aaa, n.logger); err != nil {
		t.Fatal(err)
	}
	if err := n.radius.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	c, err := net.Dial("udp", cfg.RadiusAcct.String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for range 3000 {
		if _, err := c.Write(make([]byte, 200)); err != nil {
			t.Fatal(err)
		}
	}
}
