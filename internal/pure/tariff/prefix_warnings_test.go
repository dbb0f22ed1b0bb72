package tariff_test

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/pure/tariff"
)

func TestWarningsOfPrefixes(t *testing.T) {
	for _, c := range []struct{ timeZone, zone, prefix, want string }{
		{"Europe/Berlin", "home", "+49", "<nil>"},
		{"Europe/Berlin", "home", "112", "<nil>"},
		{"", "home", "030", "<nil>"},
		{"Europe/Berlin", "home", "49", "no prefix starts with + or 0"},
		{"Europe/Berlin", "Home", "+49", "only in letter case"},
		{"UTC", "home", "+49", "has no country"},
	} {
		o := tariff.Offering{Zone: c.timeZone, Usage: []tariff.Usage{{
			Destinations: []tariff.Destination{{Zone: c.zone, Prefixes: []string{c.prefix}}},
			Rates:        []tariff.Rate{{Zone: "home"}, {}},
		}}}
		if got := fmt.Sprint(o.Warnings()); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
