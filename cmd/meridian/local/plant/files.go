package plant

import (
	"fmt"
	"os"
	"time"

	"meridian/cmd/meridian/config"
)

// demoCutAge is how old uncut usage may get: young, so that charges are seen soon.
const demoCutAge = 5 * time.Second

// writeConfigs writes the configuration files of centre and nodes. clock is empty except in a sandbox.
func (l Layout) writeConfigs(clock string) error {
	for _, dir := range []string{l.path("logs"), l.path("data")} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return fmt.Errorf("make %s: %w", dir, err)
		}
	}
	if err := config.Write(l.CentreConfig(), l.centreSettings(clock)); err != nil {
		return err
	}
	for n := 1; n <= l.Nodes; n++ {
		if err := os.MkdirAll(l.NodeDir(n), 0o700); err != nil {
			return fmt.Errorf("make node directory: %w", err)
		}
		if err := config.Write(l.NodeConfig(n), l.nodeSettings(n, clock)); err != nil {
			return err
		}
	}
	return nil
}

func (l Layout) identityFiles(name string) config.Identity {
	return config.Identity{Cert: l.rel(name + ".crt"), Key: l.rel(name + ".key"), CA: l.rel("ca.crt")}
}

// rel names a key file from the configuration's own folder, so that the
// directory can be moved.
func (l Layout) rel(name string) string { return "keys/" + name }

func (l Layout) centreSettings(clock string) config.Central {
	s := config.DefaultCentral()
	s.Cluster, s.SandboxClock = Cluster, clock
	s.StoreURLFile, s.DeriveUsageJournals = l.rel("store.url"), true
	s.HTTP, s.Link = l.CentreHTTP(), l.CentreLink()
	s.Identity = l.identityFiles("centre")
	s.Rings = map[string]string{Region: l.rel(Region + ".ring"), South: l.rel(South + ".ring")}
	s.Rings[east.name] = l.rel(east.name + ".ring")
	s.CatalogLeadTime = 0 // its story changes a price at once, while the region is cut off
	s.BootstrapLogin, s.BootstrapTokenFile = "admin", l.rel("admin.token")
	s.AuditKeyFile, s.AuditCheckpointFile = l.rel("audit.key"), "audit.checkpoint"
	s.Backup.MaxAge = 0 // invented data needs no backup
	s.DataKeyFile, s.DefaultCurrency = l.rel("data.key"), "EUR"
	s.PublicURL, s.PrivateTargets, s.TestGateway = "http://"+l.CentreHTTP(), []string{"127.0.0.0/8"}, true
	return s
}

func (l Layout) nodeSettings(n int, clock string) config.Edge {
	s := config.DefaultEdge()
	s.Cluster, s.Region, s.Node, s.Dir = Cluster, Region, l.NodeID(n), "data/"+l.NodeID(n)
	s.RadiusAuth, s.RadiusAcct, s.HTTP = l.Auth(n).String(), l.Acct(n).String(), l.NodeHTTP(n)
	s.Raft, s.Forward, s.Gossip = l.at(1, n, portRaft), l.at(1, n, portForward), l.at(1, n, portGossip)
	s.Centre, s.SelfCare.HTTP = []string{l.RelayLink()}, l.NodeSelfCare(n)
	for m := 1; m <= l.Nodes; m++ {
		s.Peers = append(s.Peers, config.Peer{ID: l.NodeID(m), Raft: l.at(1, m, portRaft), Forward: l.at(1, m, portForward), Gossip: l.at(1, m, portGossip)})
	}
	s.Identity = l.identityFiles(l.NodeID(n))
	s.DataRingFile, s.RingFile, s.GossipKeyFile = l.rel(Region+".data.ring"), l.rel(Region+".ring"), l.rel(Region+".gossip")
	s.Policy.CutAge, s.SandboxClock = demoCutAge, clock
	return s
}
