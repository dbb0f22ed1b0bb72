package live

import (
	"context"
	"net/netip"
	"slices"

	"meridian/internal/setting/fleet"
	"meridian/internal/web"
)

// RADIUSServer is an address to enter in a NAS.
type RADIUSServer struct {
	Address  string `doc:"Before any NAT. Absent if it is not known." json:"address,omitempty"`
	AuthPort uint16 `json:"auth_port,omitempty"`
	AcctPort uint16 `json:"acct_port,omitempty"`
	Site     string `json:"site,omitempty"`
	Node     string `doc:"Absent for the address that a site's nodes share." json:"node,omitempty"`
}

// serversFor lists the addresses that a NAS needs, in the order in which it should try them: those that the sites
// share, and then the nodes' own, from which CoA comes. The centre's site is the last in both groups.
func serversFor(nas netip.Addr, nodes []fleet.Process) []RADIUSServer {
	nodes = slices.Clone(nodes)
	slices.SortStableFunc(nodes, func(a, b fleet.Process) int { return fleet.CentreLast(a.Site, b.Site) })
	var shared, own []RADIUSServer
	for _, n := range nodes {
		server := RADIUSServer{Site: n.Site, Node: n.Name}
		if r := n.RADIUS; r != nil {
			server.AuthPort, server.AcctPort = r.Auth.Port(), r.Acct.Port()
			if addr := serverFor(nas, r.Auth.Addr().Unmap(), r.Interfaces); addr.IsValid() {
				server.Address = addr.String()
			}
			site := server
			site.Address, site.Node = r.SiteAddress.String(), ""
			known := slices.ContainsFunc(shared, func(s RADIUSServer) bool { return s.Address == site.Address })
			if r.SiteAddress.IsValid() && !known {
				shared = append(shared, site)
			}
		}
		own = append(own, server)
	}
	return append(shared, own...)
}

// servers has at least one element, also while the region has not named its addresses.
func (c NASContact) servers() []RADIUSServer {
	if len(c.Servers) > 0 {
		return c.Servers
	}
	return []RADIUSServer{{Address: c.Server, AuthPort: c.AuthPort, AcctPort: c.AcctPort}}
}

func (c NASContact) lacksAddress() bool {
	return slices.ContainsFunc(c.servers(), func(s RADIUSServer) bool { return s.Address == "" })
}

func serverColumns(ctx context.Context) []web.Column[RADIUSServer] {
	return []web.Column[RADIUSServer]{
		{Title: web.T(ctx, "RADIUS server"), Cell: func(s RADIUSServer) web.Cell { return web.ID(s.address()) }},
		{Title: web.T(ctx, "Authentication port"), Cell: func(s RADIUSServer) web.Cell { return web.ID(s.auth()) }},
		{Title: web.T(ctx, "Accounting port"), Cell: func(s RADIUSServer) web.Cell { return web.ID(s.acct()) }},
		{Title: web.T(ctx, "Site"), Cell: func(s RADIUSServer) web.Cell { return web.ID(s.Site) }},
		{Title: web.T(ctx, "Node"), Cell: func(s RADIUSServer) web.Cell {
			if s.Node == "" {
				return web.Text(web.T(ctx, "Any node of the site"))
			}
			return web.ID(s.Node)
		}},
	}
}
