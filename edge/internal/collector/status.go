package collector

import (
	"meridian/internal/pure/journal"
	"meridian/internal/setting/flowrule"
)

// Status is what the collector has counted since its start. Its reader must not change it.
type Status struct {
	Exporters map[string]Exporter // by NAS
	Problem   error               // why the port is not open

	Batches   uint64
	Strangers uint64 // datagrams from addresses that are no exporter's
	Stranger  string // the source of the last of them
	Queued    int    // bytes
}

// Exporter is the status of one NAS.
type Exporter struct {
	Setting *flowrule.Exporter
	State   flowrule.ExporterState
	Counts  journal.FlowCounts

	Undeclared uint64 // sampled records that came while the setting did not say so
}

// Status returns the figures as of the last step.
func (c *Collector) Status() Status {
	c.mu.Lock()
	s := c.status
	c.mu.Unlock()
	if a := c.queue.stranger.Load(); a != nil {
		s.Strangers, s.Stranger = c.queue.strangers.Load(), a.String()
	}
	c.queue.mu.Lock()
	defer c.queue.mu.Unlock()
	s.Queued = c.queue.bytes
	return s
}

func (c *Collector) publish() {
	all := make(map[string]Exporter, len(c.exporters))
	for id, e := range c.exporters {
		s, n := e.state, e.counts
		n.Dropped += e.overflow.Load() // the ledger has these as gaps
		s.Charge, s.Records, s.Damaged, s.Sampled, s.Unattributed = e.setting.Charge, n.Records, n.Damaged, n.Sampled, n.Unattributed
		s.Lost = n.LostRecords + n.LostDatagrams + n.NoTemplate + n.Dropped
		for _, d := range e.devices {
			s.Waiting += len(d.early)
		}
		all[id] = Exporter{e.setting, s, n, e.undeclared}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.status.Exporters = all
}
