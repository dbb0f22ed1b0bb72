package accounts

import (
	"net"
	"net/netip"
	"strconv"
	"strings"

	"meridian/central/base/fault"
)

// checkNASAddress accepts an address or a prefix, and reports whether it is a prefix of several addresses.
func checkNASAddress(c *fault.Collector, address string) (shared bool) {
	p, err := netip.ParsePrefix(address)
	if err != nil {
		_, err := netip.ParseAddr(address)
		c.Need(err == nil, "address", address, "not an IP address",
			"give the source address of the NAS's RADIUS packets, e.g. 192.0.2.1, or a prefix, e.g. 192.0.2.0/24")
		return false
	}
	c.Need(!p.Addr().Is4In6(), "address", address, "an IPv4 prefix in IPv6 notation", "write it as IPv4, e.g. 192.0.2.0/24")
	c.Need(p == p.Masked(), "address", address, "the prefix has host bits",
		"write "+p.Masked().String()+" for the network, or "+p.Addr().String()+" for one device")
	return !p.IsSingleIP()
}

// fullCoA completes a port alone with the address of a single NAS.
func fullCoA(address, coa string) string {
	ip, err := netip.ParseAddr(sameAddress(address))
	if port, alone := strings.CutPrefix(coa, ":"); alone && err == nil {
		return net.JoinHostPort(ip.String(), port)
	}
	return coa
}

// followingCoA returns only the port of a CoA address that is at the NAS's own address, and any other as it is.
func followingCoA(n *NAS) string {
	if to, err := netip.ParseAddrPort(n.CoA); err == nil && to.Addr().Unmap().String() == n.Address {
		return ":" + strconv.Itoa(int(to.Port()))
	}
	return n.CoA
}

// checkSharedCoA wants a port alone, because each device of a prefix is reached at its own address.
func checkSharedCoA(c *fault.Collector, coa string) {
	to, err := netip.ParseAddrPort("0.0.0.0" + coa)
	c.Need(strings.HasPrefix(coa, ":") && err == nil && to.Port() != 0, "coa", coa,
		"the devices of a prefix are each reached at their own address", "give only the port, e.g. :3799")
}
