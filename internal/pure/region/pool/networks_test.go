package pool

import (
	"net/netip"
	"testing"
)

func TestNetworksIn(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{`Framed-Route += "203.0.113.32/29 0.0.0.0 1"`, "203.0.113.32/29"},
		{`Framed-Route = "203.0.113.32 255.255.255.248 10.0.0.1"`, "203.0.113.32/29"},
		{`Framed-Route = "203.0.113.33 10.0.0.1"`, "203.0.113.33/32"},
		{`if ppp: Framed-IPv6-Route = "2001:DB8:5::/48 :: 1"`, "2001:db8:5::/48"},
		{`Delegated-IPv6-Prefix = 2001:db8:100::/56`, "2001:db8:100::/56"},
		{`Framed-IP-Address := 192.0.2.7`, "192.0.2.7/32"},
		{`Cisco-AVPair += "ip:route#1=198.51.100.0 255.255.255.0"`, "198.51.100.0/24"},
		{`Framed-Route = "0.0.0.0/0 10.0.0.1"`, ""},
		{`Framed-IP-Address = 255.255.255.254`, ""},
		{`MS-Primary-DNS-Server = 192.0.2.53`, ""},
	} {
		got := ""
		for _, p := range NetworksIn([]string{c.line}) {
			got += p.String()
		}
		if got != c.want {
			t.Errorf("%s gives %q, want %q", c.line, got, c.want)
		}
	}
}

func FuzzParseRoute(f *testing.F) {
	for _, text := range []string{"192.0.2.9/29 0.0.0.0 1", "192.0.2.0 255.255.0.255", "fe80::1%a b", "::/0"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		p, ok := ParseRoute(text)
		again, _ := netip.ParsePrefix(p.String())
		if ok && (again != p.Masked() || p.Bits() < ShortestRoute) {
			t.Errorf("%q is read as %v", text, p)
		}
	})
}
