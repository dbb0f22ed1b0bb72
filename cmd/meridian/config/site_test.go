package config

import "testing"

func TestASiteAddressMustReachTheListeners(t *testing.T) {
	for _, c := range []struct {
		address, listener string
		valid             bool
	}{
		{"", "192.0.2.11:1812", true},
		{"192.0.2.10", "0.0.0.0:1812", true},
		{"192.0.2.10", "[::]:1812", true},
		{"2001:db8::10", "[::]:1812", true},
		{"2001:db8::10", "0.0.0.0:1812", false},
		{"192.0.2.10", "192.0.2.11:1812", false},
		{"192.0.2.10:1812", "0.0.0.0:1812", false},
		{"0.0.0.0", "0.0.0.0:1812", false},
	} {
		if _, err := ParseSiteAddress(c.address, c.listener); (err == nil) != c.valid {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
