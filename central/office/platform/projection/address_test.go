package projection

import (
	"net"
	"net/netip"
	"slices"
	"testing"
)

func TestMACOfAStation(t *testing.T) {
	const mac = "aa:bb:cc:00:11:22"
	for station, want := range map[string]string{
		"AA-BB-CC-00-11-22": mac, "aabb.cc00.1122": mac, "AABBCC001122": mac, "aabbcc-001122": mac, "001122334455": "00:11:22:33:44:55",
		"966501234567": "", "192.168.100.200": "", "aa:bb:cc:00:11": "", "aa:bb:cc:00:11:2g": "", "": "",
	} {
		if got := macOf(station); got != want {
			t.Errorf("%q gives %q, want %q", station, got, want)
		}
	}
}

func FuzzAddresses(f *testing.F) {
	for _, seed := range []string{"aabb.cc00.1122", "10.0.0.7", "::ffff:10.0.0.7", "2001:db8::1/56", "fe80::1%eth0"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if mac := NormalizeMAC(text); mac != "" {
			if parsed, err := net.ParseMAC(mac); err != nil || parsed.String() != mac {
				t.Errorf("%q gives the MAC address %q", text, mac)
			}
		}
		// Whatever is stored for an address must be found by it.
		if ip, err := netip.ParseAddr(text); err == nil {
			if stored, ok := ParseNetwork(text); ok && !slices.Contains(NetworksAround(ip), stored.String()) {
				t.Errorf("%q is stored as %s, which a lookup misses", text, stored)
			}
		}
	})
}
