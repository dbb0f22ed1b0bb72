package edge

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"

	"meridian/edge/aaa"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/edge/packets"
	"meridian/edge/store"
	"meridian/ops/metrics"
)

// packetRecord is nil until RADIUS is opened, and if the node keeps no packets.
type packetRecord struct{ atomic.Pointer[packets.Record] }

func (p *packetRecord) receipts(cfg Config) store.Receipts {
	if cfg.KeepPackets <= 0 || cfg.KeepPacketsBytes <= 0 {
		return nil
	}
	return func(c *command.Accounting, res command.Result, r *fsm.Receipt) {
		aaa.RecordReceipt(p.Load(), c, res, r)
	}
}

// recordMargin keeps the record clear of the alarm disk_filling.
const recordMargin = 64 << 20

// openRecord never fails the node, which can serve without a record.
func (n *Node) openRecord() *packets.Record {
	record, err := packets.Open(packets.Config{
		Dir: filepath.Join(n.cfg.Dir, packets.DirName), Ring: n.cfg.DataRing, Logger: n.logger,
		Keep: n.cfg.KeepPackets, Bytes: n.cfg.KeepPacketsBytes,
		Identify: func(e *packets.Entry, name string) bool { return n.aaa.Identify(e, name) },
		Spare: func() int64 {
			free, _, err := n.disk.Free()
			if err != nil {
				return 0
			}
			return int64(free) - int64(earlyFactor*n.cfg.Disk.LowBytes+recordMargin) //nolint:gosec // sizes of disks
		},
	})
	if err != nil {
		n.logger.Error("packets are not recorded until a restart", "error", err)
	}
	n.record.Store(record)
	return record
}

func (n *Node) copiesLost() error {
	var problems []error
	for _, c := range n.aaa.Copies() {
		if rose := n.rise.By("copies lost "+c.Name, c.Lost); rose > 0 {
			problems = append(problems, fmt.Errorf("%s at %s has missed %d copies since this node started: %s",
				c.Name, c.Address, c.Lost, cmp.Or(c.Problem, "it is too slow")))
		}
	}
	return errors.Join(problems...)
}

func packetMetrics() []metrics.Metric {
	target := []string{"part"}
	return []metrics.Metric{
		{Name: "packet_record_entries_total", Help: "Requests and receipts written to the packet record."},
		{Name: "packet_record_lost_total", Help: "Entries not recorded: the disk was slow or short of space, or stray packets came in a flood."},
		{Name: "packet_record_bytes", Help: "Size of the packet record on disk.", Kind: metrics.Gauge},
		{Name: "copies_delivered_total", Help: "Copies of accounting requests that their server (part) acknowledged.", Labels: target},
		{Name: "copies_lost_total", Help: "Copies of accounting requests that were given up.", Labels: target},
		{Name: "copies_waiting", Help: "Copies of accounting requests that are not sent yet.", Kind: metrics.Gauge, Labels: target},
	}
}

func (n *Node) packetSamples(a *adder) {
	st := n.record.Load().Stats()
	a.count("packet_record_entries_total", st.Written)
	a.count("packet_record_lost_total", st.Lost)
	a.add("packet_record_bytes", float64(st.Bytes))
	for _, c := range n.aaa.Copies() {
		a.count("copies_delivered_total", c.Delivered, c.Name)
		a.count("copies_lost_total", c.Lost, c.Name)
		a.add("copies_waiting", float64(c.Waiting), c.Name)
	}
}
