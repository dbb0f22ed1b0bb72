package edge

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"meridian/edge/fsm"
	"meridian/edge/internal/collector"
	"meridian/internal/pure/journal"
	"meridian/internal/setting/flowrule"
	"meridian/ops/alarm"
	"meridian/ops/metrics"
)

const (
	flowStepTicks  = 2
	flowRoundTicks = 60
	flowsSilence   = 15 * 60 // seconds without a batch of an exporter whose flows are charged
	standardAcct   = 1813
)

// flowsAddr is Config.Flows or its default, which moves with the accounting port so that nodes can share an address.
func (c *Config) flowsAddr() netip.AddrPort {
	if c.Flows.IsValid() {
		return c.Flows
	}
	port := int(c.RadiusAcct.Port()) + flowrule.DefaultPort - standardAcct
	if port > math.MaxUint16 {
		port = flowrule.DefaultPort
	}
	return netip.AddrPortFrom(c.RadiusAcct.Addr(), uint16(port))
}

func (n *Node) newCollector() *collector.Collector {
	cfg := collector.Config{Node: n.cfg.Node, Addr: n.cfg.flowsAddr(), StateFile: filepath.Join(n.cfg.Dir, "flows.state"),
		Step: flowStepTicks * n.cfg.TickEach, Round: flowRoundTicks * n.cfg.TickEach, Sandbox: n.cfg.Sandbox != nil,
		Log: n.store, Ready: n.upToDate, Logger: n.logger,
		Time: func(wall time.Time) time.Time {
			if at, ok := n.regionTime.at(wall); ok {
				return at
			}
			return n.shifted(wall)
		}}
	if cfg.Sandbox { // its clock may jump at any moment
		cfg.Step, cfg.Round = n.cfg.TickEach/2, 0
	}
	return collector.New(cfg)
}

func (n *Node) flowAlarms() []watched {
	return []watched{
		{alarm.Definition{Name: "flows_lost", Severity: alarm.Warning, Hold: eventHold,
			Means: "Flow records were lost, damaged or had no template, or the port for flows cannot be opened. That traffic is not charged."}, n.flowsLost},
		{alarm.Definition{Name: "flows_sampled", Severity: alarm.Critical, Hold: eventHold,
			Means: "An exporter samples packets, though it is not registered so. Sampled flows are never charged."}, n.flowsSampled},
		{alarm.Definition{Name: "flows_misdated", Severity: alarm.Warning, Hold: eventHold,
			Means: "An exporter's clock is wrong by more than 30 seconds, so flows may miss the holder of their address."}, n.flowsMisdated},
		{alarm.Definition{Name: "flows_silent", Severity: alarm.Critical,
			Means: "A NAS that is charged by flows has sent none for 15 minutes, so its traffic is free."}, n.flowsSilent},
	}
}

// flowsRose names the exporters of which a figure has risen since the last look.
func (n *Node) flowsRose(what string, of func(*collector.Exporter) uint64) error {
	var found []string
	all := n.flows.Status().Exporters
	for _, id := range slices.Sorted(maps.Keys(all)) {
		if rose := n.rise.By(what+" "+id, of(new(all[id]))); rose > 0 {
			found = append(found, fmt.Sprintf("%d from %s", rose, id))
		}
	}
	if len(found) == 0 {
		return nil
	}
	return fmt.Errorf("%s: %.300s", what, strings.Join(found, ", "))
}

func (n *Node) flowsLost() error {
	return errors.Join(n.flows.Status().Problem,
		n.flowsRose("lost records or datagrams", func(e *collector.Exporter) uint64 { return e.State.Lost }),
		n.flowsRose("records without a byte counter", func(e *collector.Exporter) uint64 {
			if !e.Setting.Charge {
				return 0
			}
			return e.State.Unread
		}),
		n.flowsRose("damaged datagrams", func(e *collector.Exporter) uint64 { return e.State.Damaged }))
}

func (n *Node) flowsSampled() error {
	return n.flowsRose("sampled records", func(e *collector.Exporter) uint64 { return e.Undeclared })
}

func (n *Node) flowsMisdated() error {
	return n.flowsRose("datagrams with a wrong time", func(e *collector.Exporter) uint64 { return e.State.Misdated })
}

func (n *Node) flowsSilent() error {
	if n.cfg.Sandbox != nil || time.Since(n.started) < 3*flowRoundTicks*n.cfg.TickEach {
		return nil
	}
	var silent []string
	all := n.flows.Status().Exporters
	for _, id := range slices.Sorted(maps.Keys(all)) {
		n.store.View(func(s *fsm.State) {
			if setting := all[id].Setting; setting.Charge && s.Now/1e6-max(setting.SavedAt, s.LastFlows(id)) > flowsSilence {
				silent = append(silent, id)
			}
		})
	}
	if len(silent) == 0 {
		return nil
	}
	return fmt.Errorf("no flows from %.300s", strings.Join(silent, ", "))
}

func flowMetrics() []metrics.Metric {
	return []metrics.Metric{
		{Name: "flow_exporters", Help: "NAS that are registered as exporters of flows.", Kind: metrics.Gauge},
		{Name: "flow_records_total", Help: "Flow records and NAT events read."},
		{Name: "flow_datagrams_total",
			Help:   "Datagrams of flows, by state: read, repeated, damaged, or from an unregistered address.",
			Labels: []string{"state"}},
		{Name: "flow_lost_total",
			Help:   "Flow data that was not counted: records or datagrams (by sequence gaps), sets with no_template, and what found no_room.",
			Labels: []string{"kind"}},
		{Name: "flow_sampled_total", Help: "Flow records left out because they are samples."},
		{Name: "flow_unattributed_bytes_total", Help: "Bytes of flows whose addresses nobody had."},
		{Name: "flow_batches_total", Help: "Batches of flows that the region has accepted from this node."},
		{Name: "flow_queue_bytes", Help: "Datagrams of flows that wait to be decoded; at 192 MiB further ones are dropped.", Kind: metrics.Gauge},
	}
}

func (n *Node) flowSamples(a *adder) {
	var sum journal.FlowCounts
	var repeated uint64
	s := n.flows.Status()
	for _, e := range s.Exporters {
		sum.Add(e.Counts)
		repeated += e.State.Repeated
	}
	a.add("flow_exporters", float64(len(s.Exporters)))
	a.count("flow_records_total", sum.Records)
	a.count("flow_datagrams_total", sum.Datagrams, "read")
	a.count("flow_datagrams_total", repeated, "repeated")
	a.count("flow_datagrams_total", sum.Damaged, "damaged")
	a.count("flow_datagrams_total", s.Strangers, "unregistered")
	a.count("flow_lost_total", sum.LostRecords, "records")
	a.count("flow_lost_total", sum.LostDatagrams, "datagrams")
	a.count("flow_lost_total", sum.NoTemplate, "no_template")
	a.count("flow_lost_total", sum.Dropped, "no_room")
	a.count("flow_sampled_total", sum.Sampled)
	a.count("flow_unattributed_bytes_total", sum.Unattributed)
	a.count("flow_batches_total", s.Batches)
	a.add("flow_queue_bytes", float64(s.Queued))
}
