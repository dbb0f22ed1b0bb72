package config

import (
	"net/netip"
	"strings"

	"meridian/central/office/kit/feature"
)

func (l *loader) outside(s Central) feature.Outside {
	out := feature.Outside{
		PublicURL:      strings.TrimSuffix(s.PublicURL, "/"),
		PrivateTargets: l.networks("private_targets", s.PrivateTargets), TestGateway: s.TestGateway,
	}
	if u := safeURL(out.PublicURL); s.PublicURL != "" && (u == nil || u.Path != "") {
		l.fault("public_url", "write https:// and a host, without a path, e.g. https://pay.example.com; http:// is for loopback addresses only")
	}
	return out
}

// networks parses a list of addresses and networks.
func (l *loader) networks(field string, texts []string) (out []netip.Prefix) {
	for i, text := range texts {
		prefix, err := netip.ParsePrefix(text)
		if addr, notAddr := netip.ParseAddr(text); notAddr == nil {
			prefix, err = addr.Prefix(addr.BitLen())
		}
		if err != nil {
			l.faultOf(indexed(field, i), text, "write an IP address or a network, e.g. 192.0.2.7 or 192.0.2.0/24")
		}
		out = append(out, prefix)
	}
	return out
}
