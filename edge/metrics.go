package edge

import (
	"fmt"

	"meridian/edge/fsm"
	"meridian/ops/metrics"
)

// describedMetrics lists the node's figures; docs/reference/metrics.md is made of them. No
// subscriber and no secret is a label.
func describedMetrics() []metrics.Metric {
	list := []metrics.Metric{
		{Name: "alarm", Help: "1 while the alarm is raised. Each alarm has a runbook in ops/runbooks.", Kind: metrics.Gauge, Labels: []string{"alarm", "severity"}},
		{Name: "mode", Help: "State of the link to the centre: 0 isolated, 1 degraded, 2 connected.", Kind: metrics.Gauge},
		{Name: "build_info", Help: "1, with this node's version.", Kind: metrics.Gauge, Labels: []string{"version"}},
		{Name: "feature_level", Help: "The region's feature level.", Kind: metrics.Gauge},
		{Name: "feature_level_max", Help: "Highest feature level of this node's version.", Kind: metrics.Gauge},
		{Name: "feature_level_offered", Help: "Below feature_level_max while this node holds the level.", Kind: metrics.Gauge},
		{Name: "offline_endurance_seconds", Help: "How much longer this node could serve without the centre.", Kind: metrics.Gauge},
		{Name: "certificate_expires_timestamp_seconds", Help: "Expiry time of this node's certificate.", Kind: metrics.Gauge},
		{Name: "api_certificate_expires_timestamp_seconds", Help: "Expiry time of this node's API certificate; 0 without TLS.", Kind: metrics.Gauge},
		{Name: "connections_refused_total", Help: "Connections closed at once because their address had too many open.", Labels: []string{"listener"}},
		{Name: "clock_skew_max_seconds", Help: "Largest difference between the leader's clock and another node's; 0 on followers.", Kind: metrics.Gauge},
		{Name: "region_time_timestamp_seconds", Help: "Region time: the clock that the region's nodes share.", Kind: metrics.Gauge},
		{Name: "data_key_sealing", Help: "ID of the data key that encrypts new data.", Kind: metrics.Gauge},
		{Name: "data_key_oldest_needed", Help: "ID of the oldest data key that data on disk still needs; 0 while the disk is unreadable.", Kind: metrics.Gauge},
		{Name: "data_key_sealed_total", Help: "Records encrypted with the current data key since its rotation or the node's start."},
		{Name: "members", Help: "Nodes of the region believed to be alive, including this one.", Kind: metrics.Gauge},
		{Name: "memory_live_bytes", Help: "Live heap after the last garbage collection.", Kind: metrics.Gauge},
		{Name: "memory_limit_bytes", Help: "Limit of memory_live_bytes; from 90% of it, new logins get no response. 0 means no limit.", Kind: metrics.Gauge},
		{Name: "sessions_open", Help: "Open sessions.", Kind: metrics.Gauge},
		{Name: "sessions", Help: "Sessions kept in full: open ones, and closed ones that may still report usage.", Kind: metrics.Gauge},
		{Name: "tombstones", Help: "Closed sessions kept as counters only, at 36 bytes of memory each.", Kind: metrics.Gauge},
		{Name: "session_bound_used", Help: "Sessions counted against a limit: open on the busiest NAS (nas), open in the region (region), or closed and remembered (closed).", Kind: metrics.Gauge, Labels: []string{"kind"}},
		{Name: "session_bound_max", Help: "Limit of session_bound_used; at the limit, new sessions are recorded but not charged.", Kind: metrics.Gauge, Labels: []string{"kind"}},
		{Name: "pool_used", Help: "Addresses or prefixes of an address pool (part) that no other subscriber can get.", Kind: metrics.Gauge, Labels: []string{"part", "kind"}},
		{Name: "pool_size", Help: "Addresses or prefixes of an address pool (part).", Kind: metrics.Gauge, Labels: []string{"part", "kind"}},
		{Name: "subscriptions", Help: "Subscriptions that this region serves.", Kind: metrics.Gauge},
		{Name: "reservations", Help: "Active reservations of money or units.", Kind: metrics.Gauge},
		{Name: "leases", Help: "Buckets on which this region holds a lease.", Kind: metrics.Gauge},
		{Name: "lease_headroom", Help: "Amount still available in all leases, by unit (bytes, seconds, events). Money is left out.", Kind: metrics.Gauge, Labels: []string{"unit"}},
		{Name: "leases_wanting", Help: "Leases that are empty and waiting for a grant from the centre.", Kind: metrics.Gauge},
		{Name: "overrun_micro_total", Help: "Usage that no balance could pay, in micro-units."},
		{Name: "overrun_worst_micro", Help: "Largest overrun of one session, in micro-units.", Kind: metrics.Gauge},
		{Name: "overrun_bound_micro", Help: "Most that one session can overrun, given speed, interim interval and time to disconnect, in micro-units; -1 if an offering has no speed.", Kind: metrics.Gauge},
		{Name: "fenced", Help: "1 while the region spends nothing because its ledger is behind the centre's copy.", Kind: metrics.Gauge},
		{Name: "session_anomalies_total", Help: "Accounting requests whose counters contradict earlier ones."},
		{Name: "orders_waiting", Help: "Orders scheduled for a later time.", Kind: metrics.Gauge},
		{Name: "orders_waiting_max", Help: "Limit of orders_waiting; further scheduled orders are refused.", Kind: metrics.Gauge},
		{Name: "effects_queued", Help: "CoA and Disconnect requests waiting to be sent.", Kind: metrics.Gauge},
		{Name: "effects_queued_max", Help: "Limit of effects_queued; a request that does not fit is retried at the session's next accounting request.", Kind: metrics.Gauge},
		{Name: "effects_sent_total", Help: "CoA and Disconnect requests sent, excluding retransmissions."},
		{Name: "effects_retried_total", Help: "CoA and Disconnect requests that were refused or unanswered and will be retried."},
		{Name: "effects_failed_total", Help: "CoA and Disconnect requests abandoned."},
	}
	list = append(list, radiusMetrics()...)
	list = append(list, packetMetrics()...)
	list = append(list, diameterMetrics()...)
	list = append(list, raftMetrics()...)
	list = append(list, linkMetrics()...)
	list = append(list, flowMetrics()...)
	list = append(list, headsMetrics()...)
	return append(list, diskMetrics()...)
}

func (n *Node) exportMetrics() error {
	c, err := metrics.NewCollector("meridian_edge", map[string]string{"region": n.cfg.Region, "node": n.cfg.Node}, describedMetrics(), n.samples)
	if err != nil {
		return err
	}
	if err := n.cfg.Registry.Register(c); err != nil {
		return fmt.Errorf("edge: register metrics: %w", err)
	}
	return nil
}

// adder takes samples.
type adder struct{ samples []metrics.Sample }

func (a *adder) add(name string, v float64, labels ...string) {
	a.samples = append(a.samples, metrics.Sample{Name: name, Value: v, Labels: labels})
}

func (a *adder) count(name string, v uint64, labels ...string) { a.add(name, float64(v), labels...) }

func flag(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

func (n *Node) samples() []metrics.Sample {
	a := &adder{}
	n.radiusSamples(a)
	n.packetSamples(a)
	n.diameterSamples(a)
	n.raftSamples(a)
	n.linkSamples(a)
	n.diskSamples(a)
	n.flowSamples(a)
	n.keySamples(a)
	n.fleetSamples(a)
	n.headsSamples(a.add)
	a.add("certificate_expires_timestamp_seconds", float64(n.certificateEnds().Unix()))
	a.add("api_certificate_expires_timestamp_seconds", float64(n.apiCert.Ends()))
	a.count("connections_refused_total", n.apiRefused.Load(), "api")
	a.count("connections_refused_total", n.selfCareRefused.Load(), "self_care")
	a.add("clock_skew_max_seconds", n.greatestSkew().Seconds())
	a.add("memory_live_bytes", float64(liveHeap()))
	a.add("memory_limit_bytes", float64(n.cfg.MemoryLimit))
	a.add("members", float64(n.gossip.Stats().Members))
	for _, u := range n.poolUse(poolCountEvery) {
		a.add("pool_used", float64(u.Used), u.Pool, u.Family)
		a.add("pool_size", float64(u.Size), u.Pool, u.Family)
	}
	es := n.effects.Stats()
	a.count("effects_sent_total", es.Sent)
	a.count("effects_retried_total", es.Retried)
	a.count("effects_failed_total", es.Failed+es.NoTarget)
	n.store.View(func(s *fsm.State) {
		counts := s.Count()
		a.add("mode", float64(s.Mode))
		a.add("region_time_timestamp_seconds", float64(s.Now/1_000_000))
		a.add("sessions_open", float64(counts.Open))
		a.add("sessions", float64(counts.Sessions))
		a.add("tombstones", float64(counts.Tombstones))
		for _, b := range s.SessionBounds() {
			a.add("session_bound_used", float64(b.Have), b.Name)
			a.add("session_bound_max", float64(b.Most), b.Name)
		}
		a.add("subscriptions", float64(counts.Subscriptions))
		a.add("reservations", float64(counts.Reservations))
		a.add("leases", float64(counts.Leases))
		a.add("leases_wanting", float64(counts.LeasesWanting))
		for _, h := range withoutMoney(s.Headroom()) {
			amount, _ := h.Amount.Float64()
			a.add("lease_headroom", amount, string(h.Unit))
		}
		a.add("overrun_micro_total", float64(s.OverrunSum))
		a.add("overrun_worst_micro", float64(s.OverrunWorst))
		a.add("overrun_bound_micro", float64(s.OverrunBound()))
		fenced := 0.0
		if s.Fenced || s.Gathering {
			fenced = 1
		}
		a.add("fenced", fenced)
		a.count("session_anomalies_total", s.Anomalies)
		a.add("effects_queued", float64(counts.Effects))
		a.add("effects_queued_max", fsm.MaxEffects)
		a.add("orders_waiting", float64(counts.Waiting))
		a.add("orders_waiting_max", fsm.MaxWaiting)
	})
	for _, x := range n.alarms.All() {
		a.add("alarm", flag(x.Active), x.Name, string(x.Severity))
	}
	return a.samples
}
