package live

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/diameter/peer"
)

// NASContact says where a NAS must send its requests, and whether it has.
type NASContact struct {
	NAS
	Gap *Gap `doc:"Why the region's part of this response is absent." json:"gap,omitempty"`

	Server       string   `doc:"The RADIUS address of the region's leader, before any NAT. Absent if it is not known." json:"server,omitempty"`
	AuthPort     uint16   `json:"auth_port,omitempty"`
	AcctPort     uint16   `json:"acct_port,omitempty"`
	LoopbackOnly bool     `doc:"The leader takes requests from its own machine only." json:"loopback_only,omitempty"`
	OtherNodes   []string `doc:"The region's other nodes, which are RADIUS servers too." json:"other_nodes,omitempty"`

	Servers []RADIUSServer `doc:"Every address to enter, in order. Of an offline region, as it last reported." json:"servers,omitempty"`

	Diameter       *peer.Peer     `doc:"Present if the NAS is a Diameter peer." json:"diameter,omitempty"`
	DiameterServer *peer.Listener `doc:"How that peer reaches the leader." json:"diameter_server,omitempty"`

	LastHeard time.Time `doc:"Its last valid request. A node forgets it when it restarts." json:"last_heard,omitzero"`
	Dropped   uint64    `doc:"Its packets that were not answered, as with a wrong secret." json:"dropped,omitempty"`
}

// Heard reports whether the NAS has sent a valid request.
func (c NASContact) Heard() bool { return !c.LastHeard.IsZero() }

func (s service) getContact(ctx context.Context, c *api.Call, in nasRequest) (out NASContact, err error) {
	out.NAS, err = store.Read(ctx, s.DB, "network.nas", func(ctx context.Context, tx store.Tx) (NAS, error) { return s.getNAS(ctx, tx, c, in) })
	if err != nil {
		return out, err
	}
	out.Diameter, err = store.Read(ctx, s.DB, "network.diameter", func(ctx context.Context, tx store.Tx) (*peer.Peer, error) {
		return regionsettings.Get[peer.Peer](ctx, tx, peerRef(out.NAS))
	})
	if err != nil {
		return out, err
	}
	states, err := s.states(ctx, c.User, out.Region)
	if err != nil {
		return out, err
	}
	reports, err := s.regionReports(ctx, states, reportLife)
	if err != nil {
		return out, err
	}
	out.Servers = serversFor(out.firstAddress(), reports[out.Region].Report.Nodes)
	type status struct {
		Node  string
		Nodes []RegionNode
		NAS   *struct {
			Auth, Acct netip.AddrPort
			Diameter   *peer.Listener
			Interfaces []string
			LastHeard  time.Time `json:"last_heard"`
			Dropped    uint64
		}
	}
	got, gap, err := ask[status](ctx, s.Core.Regions, states[0], feed.QueryStatus, out.ID)
	if out.Gap = gap; err != nil || gap != nil {
		return out, err
	}
	if got.NAS == nil {
		out.Gap = &Gap{Region: out.Region, Reason: GapOldVersion}
		return out, nil
	}
	if out.Diameter != nil {
		out.DiameterServer = got.NAS.Diameter
	}
	listen := got.NAS.Auth.Addr().Unmap()
	out.AuthPort, out.AcctPort, out.LoopbackOnly = got.NAS.Auth.Port(), got.NAS.Acct.Port(), listen.IsLoopback()
	out.LastHeard, out.Dropped = got.NAS.LastHeard, got.NAS.Dropped
	if server := serverFor(out.firstAddress(), listen, got.NAS.Interfaces); server.IsValid() {
		out.Server = server.String()
	}
	for _, n := range got.Nodes {
		if n.Node != got.Node {
			out.OtherNodes = append(out.OtherNodes, n.Node)
		}
	}
	// The leader's response is newer than the report, which also lacks the addresses of 0.5.0's nodes.
	if at := slices.IndexFunc(out.Servers, func(r RADIUSServer) bool { return r.Node == got.Node }); at >= 0 {
		leader := &out.Servers[at]
		leader.Address, leader.AuthPort, leader.AcctPort = out.Server, out.AuthPort, out.AcctPort
	}
	return out, nil
}

// firstAddress returns the address of a NAS, or the first one of its prefix.
func (n NAS) firstAddress() netip.Addr {
	if prefix, err := netip.ParsePrefix(n.Address); err == nil {
		return prefix.Addr()
	}
	addr, _ := netip.ParseAddr(n.Address) // the registry has checked it
	return addr
}

// serverFor returns the address at which a NAS reaches a node, or the zero Addr if there is none or it would be a
// guess. Of a node that listens on all addresses, it is the one in the network of the NAS, or else the only one.
func serverFor(nas, listen netip.Addr, interfaces []string) netip.Addr {
	switch {
	case listen.IsLoopback() && !nas.IsLoopback():
		return netip.Addr{}
	case !listen.IsUnspecified():
		return listen
	}
	var routed []netip.Addr
	for _, text := range interfaces {
		switch own, err := netip.ParsePrefix(text); {
		case err != nil:
		case own.Contains(nas):
			return own.Addr()
		case own.Addr().IsGlobalUnicast() && own.Addr().Is4() == nas.Is4():
			routed = append(routed, own.Addr())
		}
	}
	if len(routed) == 1 {
		return routed[0]
	}
	return netip.Addr{}
}
