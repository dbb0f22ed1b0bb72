package edge

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"time"

	"meridian/internal/setting/fleet"
)

const (
	// steadyLooks is how many ticks in a row a node must be fit before it is handed leadership.
	steadyLooks = 5
	// handBackTicks is the pause after a handover, so that leadership cannot go round.
	handBackTicks = 60
)

// ownRADIUS says where this node takes requests.
func (n *Node) ownRADIUS() *fleet.RADIUS {
	r := &fleet.RADIUS{Auth: n.radius.AuthAddr(), Acct: n.radius.AcctAddr(), SiteAddress: n.cfg.SiteAddress}
	if !r.Auth.Addr().Unmap().IsUnspecified() {
		return r
	}
	all, _ := net.InterfaceAddrs() // without them, the centre asks the user for the address
	for _, a := range all[:min(len(all), maxInterfaces)] {
		if own, err := netip.ParsePrefix(a.String()); err == nil && own.Addr() != r.SiteAddress {
			r.Interfaces = append(r.Interfaces, a.String())
		}
	}
	return r
}

// fitToLead reports whether this node has caught up, and would have no reason to give leadership up again.
func (n *Node) fitToLead() bool {
	return n.partedFrom() == nil && n.store.DiskFitToLead() && n.memoryFull() == nil &&
		time.Since(n.store.CurrentAt()) < time.Second
}

// preferOwnSites runs on a node beside the centre. Whenever that node leads, it hands over to one of the region's own
// sites. They are nearer to the routers, and need no election when the link to the centre fails.
func (n *Node) preferOwnSites(ctx context.Context) {
	var steady map[string]int
	for ; ctx.Err() == nil; n.pause(ctx, n.cfg.TickEach) {
		fit, next := n.fitAtOwnSites(ctx), map[string]int{}
		for _, node := range fit {
			next[node] = steady[node] + 1
		}
		steady = next
		at := slices.IndexFunc(fit, func(node string) bool { return steady[node] >= steadyLooks })
		if at < 0 {
			continue
		}
		handing, cancel := context.WithTimeout(ctx, beforeRemoval)
		err := n.Transfer(handing, fit[at])
		cancel()
		n.logger.Info("this node is beside the centre, and hands leadership over", "to", fit[at], "error", err)
		steady = nil
		n.pause(ctx, handBackTicks*n.cfg.TickEach)
	}
}

// fitAtOwnSites lists the voters outside the centre's site that could take over from this node, if it leads.
func (n *Node) fitAtOwnSites(ctx context.Context) (fit []string) {
	voters, err := n.store.Raft().Peers()
	if err != nil || !n.store.IsLeader() {
		return nil
	}
	for _, v := range voters {
		if m, alive := n.gossip.Member(v.ID); !alive || m.Site == fleet.CentreSite {
			continue
		}
		asking, cancel := context.WithTimeout(ctx, trafficTimeout)
		got, err := n.peerTraffic(asking, v.ID, trafficQuery{Process: true})
		cancel()
		if err == nil && got.FitToLead {
			fit = append(fit, v.ID)
		}
	}
	return fit
}
