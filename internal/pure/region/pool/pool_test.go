//meridian:norace

package pool

import (
	"errors"
	"net/netip"
	"testing"
)

func TestSpaces(t *testing.T) {
	p := Pool{IPv4: []string{"10.0.0.0/30", "10.0.1.255 - 10.0.2.0"}, IPv6: "2001:db8::/32", Delegated: "2001:db9::/54"}
	s, err := p.Spaces()
	if err != nil {
		t.Fatal(err)
	}
	for f, want := range [][]string{
		{"10.0.0.1/32", "10.0.0.2/32", "10.0.1.255/32", "10.0.2.0/32"},
		{"2001:db8::/64", "2001:db8:0:1::/64"},
		{"2001:db9::/56", "2001:db9:0:100::/56", "2001:db9:0:200::/56", "2001:db9:0:300::/56"},
	} {
		for i, text := range want {
			if got := s[f].At(i); got.String() != text || !s[f].Has(got) {
				t.Errorf("%s %d is %s, want %s", Family(f), i, got, text)
			}
		}
	}
	if s[IPv4].Size() != 4 || s[IPv6].Size() != MaxSize || s[Delegated].Size() != 4 {
		t.Errorf("sizes %d, %d, %d", s[IPv4].Size(), s[IPv6].Size(), s[Delegated].Size())
	}
	for _, text := range []string{"10.0.0.0/32", "10.0.0.3/32", "2001:db9:0:400::/56", "2001:db9::/60", "2001:db8:10::/64", "::a00:1/128"} {
		if p := netip.MustParsePrefix(text); s[IPv4].Has(p) || s[IPv6].Has(p) || s[Delegated].Has(p) {
			t.Errorf("%s is in the pool", text)
		}
	}
}

func TestFaultsNameTheirField(t *testing.T) {
	for _, c := range []struct {
		pool  Pool
		field string
	}{
		{Pool{}, "ipv4"},
		{Pool{IPv4: []string{"10.0.0.1/24"}}, "ipv4"},
		{Pool{IPv4: []string{"10.0.0.9-10.0.0.1"}}, "ipv4"},
		{Pool{IPv4: []string{"10.0.0.0/8"}}, "ipv4"},
		{Pool{IPv4: []string{"255.255.255.250-255.255.255.255"}}, "ipv4"},
		{Pool{IPv4: []string{"10.0.0.0/24", "10.0.0.128/25"}}, "ipv4"},
		{Pool{IPv6: "10.0.0.0/8"}, "ipv6"},
		{Pool{IPv6: "2001:db8::/96"}, "ipv6"},
		{Pool{IPv6: "2001:db8::/48", Delegated: "2001:db8::/40"}, "delegated"},
		{Pool{Delegated: "2001:db8::/40", DelegatedLength: 70}, "delegated_length"},
	} {
		var fault *Fault
		if _, err := c.pool.Spaces(); !errors.As(err, &fault) || fault.Field != c.field {
			t.Errorf("%+v: %v, want a fault of %s", c.pool, err, c.field)
		}
	}
}

func FuzzSpaces(f *testing.F) {
	f.Add("10.0.0.0/24", "2001:db8::/48", "ffff:ffff:ffff::/48", 56)
	f.Add("10.0.0.1-10.0.0.1", "", "::/0", 32)
	f.Fuzz(func(t *testing.T, v4, v6, delegated string, length int) {
		p := Pool{IPv4: []string{v4}, IPv6: v6, Delegated: delegated, DelegatedLength: length}
		spaces, err := p.Spaces()
		if err != nil {
			return
		}
		var last Addresses
		for i, s := range spaces {
			if len(s) == 0 {
				continue
			}
			if last[i] = s.At(s.Size() - 1); s.Size() > MaxSize || !s.Has(s.At(0)) || !s.Has(last[i]) || s.At(s.Size()).IsValid() {
				t.Fatalf("%+v: %d prefixes from %s to %s", p, s.Size(), s.At(0), last[i])
			}
		}
		if got := ParseAddresses(last.String()); got != last {
			t.Fatalf("%v comes back as %v", last, got)
		}
	})
}
