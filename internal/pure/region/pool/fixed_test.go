package pool

import (
	"fmt"
	"testing"
)

func TestFixedIn(t *testing.T) {
	for line, want := range map[string]string{
		"Delegated-IPv6-Prefix = 2001:db8:100::/56":        "[{2001:db8:100::/56 delegated true}]",
		` framed-ipv6-prefix := "2001:db8::1/64",`:         "[{2001:db8::/64 ipv6 true}]",
		"if ppp: Delegated-IPv6-Prefix += 2001:db8:1::/48": "[{2001:db8:1::/48 delegated false}]",
		"Framed-IPv6-Address = 2001:db8::5":                "[{2001:db8::5/128 ipv6 false}]",
		"# Delegated-IPv6-Prefix = 2001:db8:100::/56":      "[]",
		"Framed-MTU = 1492":                                "[]",
	} {
		if got := fmt.Sprint(FixedIn([]string{line})); got != want {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
}

func FuzzFixedIn(f *testing.F) {
	f.Add("if ppp: Delegated-IPv6-Prefix += 2001:db8:1::/48")
	f.Fuzz(func(t *testing.T, line string) {
		for _, x := range FixedIn([]string{line}) {
			if !x.Prefix.Addr().Is6() || x.Prefix != x.Prefix.Masked() || x.Family == IPv4 {
				t.Errorf("%q gives %v", line, x)
			}
		}
	})
}
