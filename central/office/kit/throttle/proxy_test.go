package throttle

import (
	"net/netip"
	"testing"
)

func TestClientBehindProxies(t *testing.T) {
	trusted := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}
	for _, c := range []struct {
		peer      string
		forwarded []string
		want      string
	}{
		{"192.0.2.1", []string{"198.51.100.1"}, "192.0.2.1"},
		{"10.0.0.1", nil, "10.0.0.1"},
		{"::ffff:10.0.0.1", []string{"198.51.100.1"}, "198.51.100.1"},
		{"10.0.0.1", []string{"10.9.9.9, 198.51.100.1, 10.0.0.2"}, "198.51.100.1"},
		{"10.0.0.1", []string{"203.0.113.1", "[2001:db8::1]:443"}, "2001:db8::1"},
		{"10.0.0.1", []string{"198.51.100.1, <script>"}, "10.0.0.1"},
		{"10.0.0.1", []string{"fe80::1%<script>"}, "fe80::1"},
	} {
		if got := client(trusted, netip.MustParseAddr(c.peer), c.forwarded).String(); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
