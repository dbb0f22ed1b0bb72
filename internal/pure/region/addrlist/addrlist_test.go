//meridian:norace

package addrlist

import (
	"bytes"
	"encoding/csv"
	"net/netip"
	"regexp"
	"strings"
	"testing"
)

func prefixes(list string) (out []netip.Prefix) {
	for text := range strings.FieldsSeq(list) {
		out = append(out, netip.MustParsePrefix(text))
	}
	return out
}

func TestFormats(t *testing.T) {
	all := []*Line{
		{Subscription: "a", Login: "ann", Addresses: prefixes("10.0.0.1/32"), State: Active, Down: 100_500_000,
			Up: 1_000_000},
		{Subscription: "b", Login: "bob", Addresses: prefixes("10.0.0.2/32 2001:db8:2::/48"), State: Redirected},
		{Subscription: "c", Login: "elsewhere", Addresses: prefixes("10.9.0.1/32"), State: Blocked},
	}
	router := Settings{Networks: prefixes("10.0.0.0/29"), BlockUnknown: true}
	want := map[string]string{
		"json":     `"state":"blocked","down_bps":0,"up_bps":0}],"unknown":["10.0.0.0/32","10.0.0.3/32","10.0.0.4/30"]}`,
		"nftables": "blocked4 {\n\t10.0.0.0/32,\n\t10.0.0.2/32,\n\t10.0.0.3/32,\n\t10.0.0.4/30\n}",
		"routeros": `/queue simple add name="meridian-a" target=10.0.0.1/32 max-limit=1000000/100500000 comment="ann"`,
		"libreqos": "a,ann,a,ann,,,10.0.0.1/32,,1,0.5,100.5,1,active\n" +
			"b,bob,b,bob,,,10.0.0.2/32,2001:db8:2::/48,0.1,0.1,0.2,0.2,blocked\n",
	}
	for _, f := range Formats() {
		if body, _ := f.Render(router.Select(all)); !strings.Contains(string(body), want[f.Name]) {
			t.Errorf("%s lacks %s:\n%s", f.Name, want[f.Name], body)
		}
	}
	if empty := router.Select(all[2:]); len(empty.Unknown) > 0 {
		t.Errorf("an empty list blocks %v", empty.Unknown)
	}
}

func TestEndedAddressesAreBlockedUntilALineHasThem(t *testing.T) {
	router, ended := Settings{Networks: prefixes("10.0.0.0/24")}, prefixes("10.0.0.2/32 10.0.0.8/30 10.9.0.1/32")
	next := []*Line{{Addresses: prefixes("10.0.0.2/32 10.0.0.9/32"), State: Active}}
	if got := join(router.Select(next, ended...).Unknown, " "); got != "10.0.0.8/32 10.0.0.10/31" {
		t.Errorf("blocked are %s", got)
	}
	router.BlockUnknown = true
	if got := join(router.Select(nil, ended...).Unknown, " "); got != "10.0.0.0/24" {
		t.Errorf("after the last line's end, blocked are %s", got)
	}
}

func TestRoutersGetEachAddressOnceAndBeforeAnyIsRemoved(t *testing.T) {
	list := List{Lines: []*Line{{Subscription: "a", Addresses: prefixes("2001:db8::/56 2001:db8::/56"), State: Blocked}}}
	if csv := string(asLibreQoS(list)); strings.Count(csv, "2001:db8::/56") != 1 {
		t.Errorf("LibreQoS gets\n%s", csv)
	}
	script := string(asRouterOS(list))
	added := strings.Index(script, "/ipv6 firewall address-list add list=meridian-blocked address=2001:db8::/56")
	if removed := strings.Index(script, `= "id") do={ /ipv6 firewall address-list remove`); added < 0 || removed < added {
		t.Errorf("RouterOS gets\n%s", script)
	}
}

func FuzzNamesStayText(f *testing.F) {
	for _, name := range []string{`"; /system reset $[x] \`, "=1+1", "\n#a,b\r\n", "Анна"} {
		f.Add(name)
	}
	literal := regexp.MustCompile(`^"([\w .@-]|\\[0-9A-F]{2})*"$`)
	f.Fuzz(func(t *testing.T, name string) {
		if text := routerOSText(name); !literal.MatchString(text) {
			t.Errorf("RouterOS gets %s", text)
		}
		reader := csv.NewReader(bytes.NewReader(asLibreQoS(List{Lines: []*Line{{Subscription: name, Login: name}}})))
		reader.Comment = '#'
		if rows, err := reader.ReadAll(); err != nil || len(rows) != 2 || strings.IndexAny(rows[1][1], "=+-@") == 0 {
			t.Errorf("LibreQoS gets %q: %v", rows, err)
		}
	})
}
