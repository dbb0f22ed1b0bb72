package plant

import (
	"context"
	"fmt"
	"net/netip"
	"os"

	"meridian/cmd/meridian/apiclient"
	"meridian/cmd/meridian/settings"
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

func (l Layout) makeSouthKeys() error {
	for _, file := range []string{l.path("keys", South+".ring"), l.SouthDataRingFile()} {
		if missing(file) {
			if _, err := seal.Generate(file); err != nil {
				return err
			}
		}
	}
	if file := l.path("keys", South+".gossip"); missing(file) {
		_, err := gossip.GenerateKey(file)
		return err
	}
	return nil
}

func (l Layout) southSettings(clock string) settings.Edge {
	s := settings.DefaultEdge()
	s.Cluster, s.Region, s.Node, s.Dir = Cluster, South, SouthNode, "data/"+SouthNode
	s.RadiusAuth, s.RadiusAcct, s.HTTP = l.SouthAuth().String(), l.SouthAcct().String(), l.SouthHTTP()
	s.Raft, s.Forward, s.Gossip = l.at(3, 1, portRaft), l.at(3, 1, portForward), l.at(3, 1, portGossip)
	s.Centre = []string{l.CentreLink()}
	s.Peers = []settings.Peer{{ID: SouthNode, Raft: s.Raft, Forward: s.Forward, Gossip: s.Gossip}}
	s.Identity = l.identityFiles(SouthNode)
	s.DataRingFile, s.RingFile, s.GossipKeyFile = l.rel(South+".data.ring"), l.rel(South+".ring"), l.rel(South+".gossip")
	s.Policy.CutAge, s.SandboxClock = demoCutAge, clock
	return s
}

// StartSouth creates the second region if it is new, starts its node, and waits until the node
// accepts the admin's token, which shows that it follows the centre.
func (p *Plant) StartSouth(ctx context.Context) error {
	config := p.path(SouthNode + ".yaml")
	args := []string{"edge", "--config", config}
	if !p.SouthFounded {
		args = append(args, "--found")
		if err := p.createRegion(ctx, "demo-region-south", South); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(p.SouthDir(), 0o700); err != nil {
		return fmt.Errorf("make node directory: %w", err)
	}
	if err := settings.Write(config, p.southSettings(p.sandboxClock())); err != nil {
		return err
	}
	proc, err := launch(p.binary, SouthNode, p.logFile(SouthNode), args...)
	if err != nil {
		return err
	}
	p.mu.Lock()
	p.nodes = append(p.nodes, proc)
	p.mu.Unlock()
	node := apiclient.New(p.SouthHTTP(), p.Token)
	defer node.Close()
	if err := p.ready(ctx, proc, node, readyTimeout); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	if err := apiclient.Await(ctx, func(ctx context.Context) error { _, err := node.Members(ctx); return err }); err != nil {
		return fmt.Errorf("%s does not follow the centre: %w: see %s", SouthNode, err, proc.log)
	}
	if err := p.catchUp(ctx, node); err != nil {
		return err
	}
	p.SouthFounded = true
	return p.Save()
}
