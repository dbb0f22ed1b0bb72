package live

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"meridian/internal/setting/fleet"
)

func TestARouterGetsEveryAddress(t *testing.T) {
	node := func(name, site, own, shared string) fleet.Process {
		r := &fleet.RADIUS{
			Auth: netip.MustParseAddrPort("0.0.0.0:1812"), Acct: netip.MustParseAddrPort("0.0.0.0:1813"),
			Interfaces: []string{"127.0.0.1/8", own + "/24"},
		}
		r.SiteAddress, _ = netip.ParseAddr(shared)
		return fleet.Process{Name: name, Site: site, RADIUS: r}
	}
	servers := serversFor(netip.MustParseAddr("10.0.0.1"), []fleet.Process{
		node("north-1", "centre", "192.0.2.11", ""),
		node("north-2", "east", "198.51.100.11", "198.51.100.10"),
		node("north-3", "west", "203.0.113.11", "203.0.113.10"),
		node("north-4", "east", "198.51.100.12", "198.51.100.10"),
		{Name: "north-5", Site: "west"},
	})
	var got []string
	for _, s := range servers {
		got = append(got, s.address())
	}
	want := []string{"198.51.100.10", "203.0.113.10", "198.51.100.11", "203.0.113.11", "198.51.100.12", unknownServer, "192.0.2.11"}
	if !slices.Equal(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}

	settings := func(vendor string) string {
		return NASContact{NAS: NAS{Vendor: vendor, Address: "10.0.0.1", CoA: "10.0.0.1:3799"}, Servers: servers}.settings("secret")
	}
	for vendor := range vendorSettings {
		for _, address := range want {
			if vendor != "coovachilli" && !strings.Contains(settings(vendor), address) {
				t.Errorf("%s lacks %s:\n%s", vendor, address, settings(vendor))
			}
		}
	}
	for vendor, lines := range map[string][]string{
		"coovachilli": {"radiusserver1  198.51.100.10\nradiusserver2  203.0.113.10\n", "\ncoanoipcheck"},
		"pppd":        {"\nauthserver 198.51.100.10:1812,203.0.113.10:1812,"},
		"nokia":       {"    servers server 2 name meridian-2\n"},
		"cisco": {
			"radius server meridian-2\n address ipv4 203.0.113.10 auth-port 1812 acct-port 1813\n key secret\n",
			" client 192.0.2.11 server-key secret\n port 3799",
		},
	} {
		for _, want := range lines {
			if !strings.Contains(settings(vendor), want) {
				t.Errorf("%s lacks %q:\n%s", vendor, want, settings(vendor))
			}
		}
	}
}
