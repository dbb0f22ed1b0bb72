package edge

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"meridian/ops/metrics"
	"meridian/replication/disk"
)

// DiskStatus is the condition of the node's data disk.
type DiskStatus struct {
	State     string `json:"state"` // ok, low, reserve, stalled, full, failed
	FreeBytes uint64 `json:"free_bytes"`
	SizeBytes uint64 `json:"size_bytes"`
	Error     string `json:"error,omitempty"`
	Remedy    string `json:"remedy,omitempty"`
}

func (n *Node) diskStatus() DiskStatus {
	s, _ := n.store.Disk()
	d := DiskStatus{State: s.Cause.String(), FreeBytes: s.FreeBytes, SizeBytes: s.SizeBytes, Remedy: s.Cause.Remedy()}
	if s.Err != nil {
		d.Error = s.Err.Error()
	}
	return d
}

// diskTakesWrites is nil when the disks let this node acknowledge accounting. A follower that is low on
// space is not ready either: it does not know whether the leader has more.
func (n *Node) diskTakesWrites(context.Context) error {
	if s, _ := n.store.Disk(); s.Cause != disk.None {
		return diskProblem(s)
	}
	return n.store.ShortOfDisk()
}

// earlyFactor times disk.low_mib is the free space below which disk_filling is raised whatever the trend.
const earlyFactor = 4

// diskFilling needs no thresholds for its first check, so that a new installation is warned too.
func (n *Node) diskFilling() error {
	if s, _ := n.store.Disk(); s.Cause == disk.None && s.FreeBytes/earlyFactor < n.cfg.Disk.LowBytes {
		return fmt.Errorf("%d MiB are free: below %d MiB, accounting and metered logins stop", s.FreeBytes>>20, n.cfg.Disk.LowBytes>>20)
	}
	return n.early.of("disk_filling")()
}

func diskProblem(s disk.State) error {
	err := fmt.Errorf("the data disk is %s, %d MiB of %d are free: %s", s.Cause, s.FreeBytes>>20, s.SizeBytes>>20, s.Cause.Remedy())
	return errors.Join(err, s.Err)
}

func (n *Node) diskLow() error {
	if s, _ := n.store.Disk(); s.Cause == disk.Low || s.Cause == disk.Reserve {
		return errors.Join(diskProblem(s), n.store.RoomKept())
	}
	return nil
}

func (n *Node) diskFailed() error {
	if s, _ := n.store.Disk(); s.Cause > disk.Reserve {
		return diskProblem(s)
	}
	return nil
}

func (n *Node) snapshotsFailing() error {
	_, st := n.store.Disk()
	var problems []error
	if rose := n.rise.By("snapshot errors", st.Tolerated); rose > 0 {
		problems = append(problems, fmt.Errorf("%d snapshot writes failed: make room for three snapshots on the data disk", rose))
	}
	if rose := n.rise.By("snapshots failed", n.store.Stats().SnapshotsFailed); rose > 0 {
		problems = append(problems, fmt.Errorf("%d snapshots were started but not completed: the log says why", rose))
	}
	return errors.Join(problems...)
}

func (n *Node) diskStuck() error {
	_, st := n.store.Disk()
	if rose := n.rise.By("removals stuck", st.Stuck); rose > 0 {
		return fmt.Errorf("%d removals failed and will be retried: the log names the files; check their permissions and the kernel log", rose)
	}
	return nil
}

func (n *Node) ledgerHealed() error {
	st := n.store.Stats()
	var lost []string
	if entries := n.rise.By("entries healed", st.Healed); n.rise.By("segments mended", st.Mended) > 0 {
		lost = append(lost, fmt.Sprintf("the ledger was damaged and has been repaired; %d entries were taken from other nodes", entries))
	}
	if n.rise.By("book rotted", uint64(flag(n.heads.book.Rotted()))) > 0 {
		lost = append(lost, "the checkpoint file (heads.book) was damaged; the missing checkpoints are requested from the other nodes")
	}
	if len(lost) == 0 {
		return nil
	}
	return errors.New(strings.Join(lost, "; ") + ": check the kernel log and the disk's SMART data, and replace the disk if it is failing")
}

func diskMetrics() []metrics.Metric {
	return []metrics.Metric{
		{Name: "disk_state", Help: "1 for the data disk's current state.", Kind: metrics.Gauge, Labels: []string{"state"}},
		{Name: "disk_free_bytes", Help: "Free space on the data disk.", Kind: metrics.Gauge},
		{Name: "disk_size_bytes", Help: "Size of the data disk.", Kind: metrics.Gauge},
		{Name: "disk_errors_total", Help: "Failed writes and syncs, by cause.", Labels: []string{"cause"}},
		{Name: "disk_snapshot_errors_total", Help: "Failed writes and syncs that affected only a snapshot."},
		{Name: "disk_stalls_total", Help: "Writes and syncs that took longer than disk.stall_after."},
		{Name: "disk_refused_total", Help: "Writes refused after a failure, or because free space was below the reserve."},
		{Name: "disk_reopened_total", Help: "Times that the files were reopened after a failure."},
		{Name: "disk_stuck_total", Help: "Failed attempts to delete obsolete files; they are retried."},
		{Name: "disk_ledger_mended_total", Help: "Repairs of ledger segments that did not read back as written."},
		{Name: "disk_entries_healed_total", Help: "Lost ledger entries restored from other nodes."},
		{Name: "disk_sync_seconds", Help: "Duration of a sync of the Raft log or the ledger.", Kind: metrics.Histogram},
	}
}

// histogram makes a sample of counted latencies.
func histogram(name string, c disk.Counted) metrics.Sample {
	h := &metrics.Hist{Counts: c.Counts[:], Sum: c.Sum.Seconds()}
	for _, bound := range disk.Bounds() {
		h.Bounds = append(h.Bounds, bound.Seconds())
	}
	return metrics.Sample{Name: name, Hist: h}
}

func (n *Node) diskSamples(a *adder) {
	add := a.add
	s, st := n.store.Disk()
	for c := disk.None; c <= disk.Failed; c++ {
		add("disk_state", flag(c == s.Cause), c.String())
	}
	add("disk_free_bytes", float64(s.FreeBytes))
	add("disk_size_bytes", float64(s.SizeBytes))
	add("disk_errors_total", float64(st.FullErrors), disk.Full.String())
	add("disk_errors_total", float64(st.OtherErrors), disk.Failed.String())
	add("disk_snapshot_errors_total", float64(st.Tolerated))
	add("disk_stalls_total", float64(st.Stalls))
	add("disk_refused_total", float64(st.Refused))
	add("disk_reopened_total", float64(st.Reopened))
	add("disk_stuck_total", float64(st.Stuck))
	add("disk_ledger_mended_total", float64(n.store.Stats().Mended))
	add("disk_entries_healed_total", float64(n.store.Stats().Healed))
	a.samples = append(a.samples, histogram("disk_sync_seconds", st.Syncs))
}

// leastReserve is what a rotation of the log's files needs; with less a node starts,
// and says so.
const leastReserve = 64 << 20

func (n *Node) warnOfReserve() {
	if have := n.cfg.Disk.ReserveBytes; have < leastReserve {
		n.logger.Warn("the disk's reserve is small: a new file of the log, or a snapshot, may find no room; set disk.reserve_mib to 64 or more", "reserve_bytes", have)
	}
}
