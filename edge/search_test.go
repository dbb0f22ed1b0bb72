package edge

import (
	"net/url"
	"strings"
	"testing"
)

var allFilters = []string{"login", "nas", "id", "mac", "ip", "refused"}

func TestSearchMatches(t *testing.T) {
	for _, c := range []struct {
		name, value, have string
		want              bool
	}{
		{"mac", "02:00:5e:00:53:0a", "02-00-5E-00-53-0A", true},
		{"mac", "0200.5e00.530a", "02:00:5E:00:53:0A", true},
		{"mac", "02005E00530A", "0200-5e00-530a", true},
		{"mac", "2:0:5e:0:53:a", "02005e-00530a", true},
		{"mac", "02:00:5e:00:53:0a", "02:00:5e:00:53:0b", false},
		{"mac", "19:21:68:10:01:00", "192.168.100.100", false},
		{"mac", "02:00:5e:00:53:0a", "", false},
		{"ip", "198.51.100.8", "198.51.100.8", true},
		{"ip", "::ffff:198.51.100.8", "198.51.100.8", true},
		{"ip", "198.51.100.8", "198.51.100.80", false},
		{"ip", "198.51.100.0/24", "198.51.100.80", true},
		{"ip", "2001:DB8:100:7::1", "2001:db8:100::/56", true},
		{"ip", "2001:db8:100:100::1", "2001:db8:100::/56", false},
		{"ip", "2001:db8::/32", "2001:db8:100::/56", true},
		{"ip", "198.51.100.8", "", false},
		{"login", "ann", "Ann ", true},
		{"login", "ann", "ann@isp.example", true},
		{"login", "ann@a.example", "ann@b.example", false},
		{"login", "ann", "anna", false},
	} {
		s, err := parseSearch(url.Values{c.name: {c.value}}.Encode(), allFilters)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.hasMAC(c.have) && s.hasIP(c.have) && s.hasLogin(c.have); got != c.want {
			t.Errorf("%s=%s matches %q: %v", c.name, c.value, c.have, got)
		}
	}
}

func TestSearchRefusesBadFilters(t *testing.T) {
	for query, want := range map[string]string{
		"user=ann": `unknown parameter "user"`, "mac=02:00": "a MAC address", "ip=host": "IPv4 or IPv6", "limit=1001": "1 to 1000",
		"limit=0": "1 to 1000", "refused=maybe": "true or false", "login=%zz": "cannot read",
	} {
		if _, err := parseSearch(query, allFilters); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", query, err, want)
		}
	}
}

func FuzzSearch(f *testing.F) {
	f.Add("mac=2:0:5e:0:53:a&ip=2001:db8::/32&limit=5", "02-00-5E-00-53-0A")
	f.Fuzz(func(t *testing.T, query, have string) {
		s, err := parseSearch(query, allFilters)
		if err != nil {
			return
		}
		s.hasMAC(have)
		s.hasIP(have)
		if s.Limit < 1 || s.Limit > listMax || !s.hasMAC(s.MAC) || !s.hasLogin(s.Login) {
			t.Errorf("%q gives %+v", query, s)
		}
	})
}
