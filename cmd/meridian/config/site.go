package config

import (
	"errors"
	"net/netip"
)

// ParseSiteAddress reads a site's address, which may be empty. It fails if a listener would not get its requests.
func ParseSiteAddress(text string, listeners ...string) (netip.Addr, error) {
	if text == "" {
		return netip.Addr{}, nil
	}
	addr, err := netip.ParseAddr(text)
	if err != nil || addr.IsUnspecified() || addr.IsMulticast() {
		return addr, errors.New("write one IP address, without a port")
	}
	for _, listener := range listeners {
		at, err := netip.ParseAddrPort(listener)
		if err == nil && (!at.Addr().IsUnspecified() || at.Addr().Is4() && !addr.Is4()) {
			return addr, errors.New("RADIUS listens only on " + at.Addr().String() + ": let it listen on 0.0.0.0, or on :: for IPv6")
		}
	}
	return addr, nil
}

func (l *loader) siteAddress(s Edge) netip.Addr {
	addr, err := ParseSiteAddress(s.SiteAddress, s.RadiusAuth, s.RadiusAcct)
	if err != nil {
		l.fault("site_address", "%v", err)
	}
	return addr
}
