//go:build chaos

package serve

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"meridian/edge"
	"meridian/replication/disk"
	"meridian/replication/raftnode"
)

// testControlSocket names the unix socket on which a node of the chaos build
// takes faults.
const testControlSocket = "CHAOS_CONTROL_SOCKET"

// testFaults are the faults that are on.
type testFaults struct {
	offset    atomic.Int64 // of the clock, nanoseconds
	clocks    atomic.Int64 // how often the wrong clock was read
	syncs     atomic.Int64 // how many failed or were held up
	snapshots atomic.Int64 // how many were held up
	hold      atomic.Bool  // the next snapshot, for good
	opened    string       // address on which the node listens once its files are open

	mu   sync.Mutex
	disk string        // ok, fail or hang
	over chan struct{} // closed when the disk's fault changes
}

// testControl lets a test put this node's clock wrong and make its disk fail or
// hang, and has it write a snapshot and begin a file of its log every second or two. The product
// is built without it.
func testControl(cfg *edge.Config) error {
	cfg.TuneRaft = func(r *raftnode.Config) {
		r.SnapshotInterval, r.SnapshotThreshold = time.Second, 16
		r.TrailingLogs, r.MaxAppendEntries, r.SegmentBytes = 128, 64, 64<<10
	}
	path := os.Getenv(testControlSocket)
	if path == "" {
		return nil
	}
	if err := os.Remove(path); err != nil && !os.IsNotExist(err) {
		return err
	}
	l, err := net.Listen("unix", path)
	if err != nil {
		return fmt.Errorf("%s: %w", testControlSocket, err)
	}
	f := &testFaults{opened: cfg.Forward, disk: "ok", over: make(chan struct{})}
	cfg.ClockOffset = f.clock
	cfg.Disk.Hook = f.hook
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go f.serve(c)
		}
	}()
	return nil
}

func (f *testFaults) clock() time.Duration {
	by := time.Duration(f.offset.Load())
	if by != 0 {
		f.clocks.Add(1)
	}
	return by
}

// serve obeys one line at a time: "clock DURATION", "disk ok|fail|hang", "snapshot hold". "felt clock",
// "felt disk" and "felt snapshot" are answered by how often a fault was felt.
func (f *testFaults) serve(c net.Conn) {
	defer c.Close()
	for s := bufio.NewScanner(c); s.Scan(); {
		if _, err := fmt.Fprintln(c, f.obey(s.Text())); err != nil {
			return
		}
	}
}

func (f *testFaults) obey(line string) string {
	what, value, _ := strings.Cut(line, " ")
	switch {
	case line == "felt clock":
		return strconv.FormatInt(f.clocks.Load(), 10)
	case line == "felt disk":
		return strconv.FormatInt(f.syncs.Load(), 10)
	case line == "felt snapshot":
		return strconv.FormatInt(f.snapshots.Load(), 10)
	case line == "snapshot hold":
		f.hold.Store(true)
	case what == "clock":
		d, err := time.ParseDuration(value)
		if err != nil {
			return "clock: " + strconv.Quote(value) + ": give a duration"
		}
		f.offset.Store(int64(d))
	case what == "disk" && value == "fail" && !f.isOpen():
		return "the node is being opened: a disk that fails then ends the process, which is no fault"
	case what == "disk" && (value == "ok" || value == "fail" || value == "hang"):
		f.mu.Lock()
		f.disk = value
		close(f.over)
		f.over = make(chan struct{})
		f.mu.Unlock()
	default:
		return strconv.Quote(line) + ": say clock DURATION, disk ok|fail|hang or snapshot hold"
	}
	return "ok"
}

func (f *testFaults) isOpen() bool {
	c, err := net.DialTimeout("tcp", f.opened, time.Second)
	if err != nil {
		return false
	}
	c.Close()
	return true
}

// hook fails or holds up what must reach the disk; a write into the kernel's
// memory goes through, as with a disk that is broken.
func (f *testFaults) hook(op disk.Op, path string, do func() error) error {
	if op != disk.Sync && op != disk.Commit {
		return do()
	}
	if f.hold.Load() && strings.Contains(path, "/snapshots/") {
		f.snapshots.Add(1)
		select {} // until the process is killed
	}
	for {
		f.mu.Lock()
		state, over := f.disk, f.over
		f.mu.Unlock()
		switch state {
		case "fail":
			f.syncs.Add(1)
			return &os.PathError{Op: "fsync", Path: path, Err: syscall.EIO}
		case "hang":
			f.syncs.Add(1)
			<-over
		default:
			return do()
		}
	}
}
