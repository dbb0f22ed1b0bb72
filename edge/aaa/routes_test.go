package aaa

import (
	"net/netip"
	"testing"

	"meridian/radius/attr"
)

func TestReportedRoutesAndFurtherPrefixes(t *testing.T) {
	list := attributes(t, func(b *attr.Builder) {
		b.String(attr.FramedRoute, "203.0.113.32/29 0.0.0.0 1")
		b.String(attr.FramedRoute, "0.0.0.0/0 10.0.0.1")
		b.String(attr.FramedRoute, "no route")
		b.String(framedIPv6Route, "2001:db8:9::/48 :: 1")
		b.VSA(vendorHuawei, huaweiIPv6Address, netip.MustParseAddr("2001:db8:a::7").AsSlice())
		for _, n := range "12345" {
			b.Prefix(attr.DelegatedIPv6Prefix, netip.MustParsePrefix("2001:db8:"+string(n)+"::/56"))
		}
	})
	const want = "2001:db8:5::/56,2001:db8:9::/48,2001:db8:a::7,203.0.113.32/29"
	if got := routesOf(list, new(attributesOf(list))); got != want {
		t.Errorf("routes %q, want %q", got, want)
	}
}
