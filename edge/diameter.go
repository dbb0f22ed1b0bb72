package edge

import (
	"cmp"
	"strconv"
	"time"

	"meridian/edge/internal/creditcontrol"
	"meridian/internal/setting/diameter/peer"
	"meridian/ops/metrics"
)

// Diameter says how peers reach a node, on the address of RadiusAuth. A zero field has its default.
type Diameter struct {
	Port, TLSPort uint16 // 3868 and 5868
	Realm         string // REGION.meridian
	Host          string // NODE.REALM
}

// leaderlessAfter is how long a node may hear no leader before it sends Diameter peers to another node. It is longer
// than an election, and shorter than a client waits for an answer.
const leaderlessAfter = 3 * time.Second

func (n *Node) newDiameter() *creditcontrol.Server {
	d := n.cfg.Diameter
	realm := cmp.Or(d.Realm, n.cfg.Region+".meridian")
	return creditcontrol.New(creditcontrol.Config{
		Listener: peer.Listener{
			Host: cmp.Or(d.Host, n.cfg.Node+"."+realm), Realm: realm, Port: cmp.Or(d.Port, peer.Port),
			TLSPort: cmp.Or(d.TLSPort, peer.TLSPort),
		},
		Addr: n.cfg.RadiusAuth.Addr(), Watchdog: 30 * time.Second, Meta: n.meta, Logger: n.logger,
		Ready: func() bool { return time.Since(n.store.LeaderHeard()) < leaderlessAfter },
		Full:  func() bool { return n.memoryFull() != nil },
	}, n.store, n.aaa)
}

func diameterMetrics() []metrics.Metric {
	return []metrics.Metric{
		{Name: "diameter_connections", Help: "Open connections of Diameter peers.", Kind: metrics.Gauge},
		{Name: "diameter_connections_refused_total", Help: "Diameter connections that were refused: unknown peers, failed handshakes, or too many."},
		{Name: "diameter_answers_total", Help: "Diameter answers, by type of request (kind) and result code (reason).", Labels: []string{"kind", "reason"}},
		{Name: "diameter_effects_sent_total", Help: "Abort-Session and Re-Auth requests sent, including repetitions."},
		{Name: "diameter_effects_failed_total", Help: "Abort-Session and Re-Auth requests that were refused or abandoned."},
	}
}

func (n *Node) diameterSamples(a *adder) {
	s := n.diameter.Stats()
	a.add("diameter_connections", float64(s.Connections))
	a.count("diameter_connections_refused_total", s.Refused)
	a.count("diameter_effects_sent_total", s.EffectsSent)
	a.count("diameter_effects_failed_total", s.EffectsFailed)
	for key, count := range s.Answers {
		a.count("diameter_answers_total", count, key.Request, strconv.Itoa(int(key.Code)))
	}
}
