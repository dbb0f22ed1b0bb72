package plant

import (
	"context"
	"fmt"
	"net/netip"
	"os"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/config"
	"meridian/replication/gossip"
	"meridian/replication/seal"
)

// The second region has one node, at .3.1. It takes no part in the scenario.
const (
	South     = "south"
	SouthNode = "south-1"
)

// SouthHTTP is where the second region's node serves its API and console.
func (l Layout) SouthHTTP() string { return l.at(3, 1, portEdgeHTTP) }

// SouthAuth is the second region's RADIUS authentication port.
func (l Layout) SouthAuth() netip.AddrPort { return netip.MustParseAddrPort(l.at(3, 1, portAuth)) }

// SouthAcct is the second region's RADIUS accounting port.
func (l Layout) SouthAcct() netip.AddrPort { return netip.MustParseAddrPort(l.at(3, 1, portAcct)) }

// SouthDir is the data directory of the second region's node.
func (l Layout) SouthDir() string { return l.path("data", SouthNode) }

// SouthDataRingFile holds the ring that seals that node's data.
func (l Layout) SouthDataRingFile() string { return l.path("keys", South+".data.ring") }

// GatewayCoA is the address of the n-th NAS, from 1, that serves subscribers outside the scenario.
func (l Layout) GatewayCoA(n int) netip.AddrPort {
	return netip.MustParseAddrPort(l.at(4, n, portCoA))
}

// smallRegion is a region of one node, at .3.host.
type smallRegion struct {
	name, node string
	host       int
}

var south, east = smallRegion{South, SouthNode, 1}, smallRegion{"east", "east-1", 2}

// East returns where the third region's node serves its API, keeps its data, and has the ring that seals them.
func (l Layout) East() (http, dir, dataRing string) {
	return l.at(3, east.host, portEdgeHTTP), l.path("data", east.node), l.path("keys", east.name+".data.ring")
}

func (l Layout) makeRegionKeys(r smallRegion) error {
	for _, file := range []string{l.path("keys", r.name+".ring"), l.path("keys", r.name+".data.ring")} {
		if missing(file) {
			if _, err := seal.Generate(file); err != nil {
				return err
			}
		}
	}
	if file := l.path("keys", r.name+".gossip"); missing(file) {
		_, err := gossip.GenerateKey(file)
		return err
	}
	return nil
}

func (l Layout) smallSettings(r smallRegion, clock string) config.Edge {
	s := config.DefaultEdge()
	s.Cluster, s.Region, s.Node, s.Dir = Cluster, r.name, r.node, "data/"+r.node
	s.RadiusAuth, s.RadiusAcct, s.HTTP = l.at(3, r.host, portAuth), l.at(3, r.host, portAcct), l.at(3, r.host, portEdgeHTTP)
	s.Raft, s.Forward, s.Gossip = l.at(3, r.host, portRaft), l.at(3, r.host, portForward), l.at(3, r.host, portGossip)
	s.Centre = []string{l.CentreLink()}
	s.Peers = []config.Peer{{ID: r.node, Raft: s.Raft, Forward: s.Forward, Gossip: s.Gossip}}
	s.Identity = l.identityFiles(r.node)
	s.DataRingFile, s.RingFile, s.GossipKeyFile = l.rel(r.name+".data.ring"), l.rel(r.name+".ring"), l.rel(r.name+".gossip")
	s.Policy.CutAge, s.SandboxClock = demoCutAge, clock
	return s
}

// StartSouth creates the second region if it is new, starts its node, and waits until the node
// accepts the admin's token, which shows that it follows the centre.
func (p *Plant) StartSouth(ctx context.Context) error {
	return p.startSmall(ctx, south, &p.SouthFounded)
}

// StartEast is StartSouth for the third region.
func (p *Plant) StartEast(ctx context.Context) error { return p.startSmall(ctx, east, &p.EastFounded) }

func (p *Plant) startSmall(ctx context.Context, r smallRegion, founded *bool) error {
	configFile := p.path(r.node + ".yaml")
	args := []string{"edge", "--config", configFile}
	if !*founded {
		args = append(args, "--found")
		if err := p.createRegion(ctx, "demo-region-"+r.name, r.name); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(p.path("data", r.node), 0o700); err != nil {
		return fmt.Errorf("make node directory: %w", err)
	}
	if err := config.Write(configFile, p.smallSettings(r, p.sandboxClock())); err != nil {
		return err
	}
	proc, err := launch(p.binary, r.node, p.logFile(r.node), args...)
	if err != nil {
		return err
	}
	p.mu.Lock()
	p.nodes = append(p.nodes, proc)
	p.mu.Unlock()
	node := apiclient.New(p.at(3, r.host, portEdgeHTTP), p.Token)
	defer node.Close()
	if err := p.ready(ctx, proc, node, readyTimeout); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	if err := apiclient.Await(ctx, func(ctx context.Context) error { _, err := node.Members(ctx); return err }); err != nil {
		return fmt.Errorf("%s does not follow the centre: %w: see %s", r.node, err, proc.log)
	}
	if err := p.catchUp(ctx, node); err != nil {
		return err
	}
	*founded = true
	return p.Save()
}
