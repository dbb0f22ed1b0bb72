package live

import (
	"net/netip"
	"os"
	"strings"
	"testing"

	"meridian/radius/nasprofile"
)

func TestServerForANAS(t *testing.T) {
	two := []string{"127.0.0.1/8", "10.0.0.5/24", "192.0.2.10/24", "fe80::1/64"}
	for _, c := range []struct {
		nas, listen string
		interfaces  []string
		want        string
	}{
		{"192.0.2.1", "192.0.2.10", nil, "192.0.2.10"},
		{"127.0.0.1", "127.0.0.1", nil, "127.0.0.1"},
		{"192.0.2.1", "127.0.0.1", nil, ""},
		{"192.0.2.1", "0.0.0.0", two, "192.0.2.10"},
		{"198.51.100.1", "0.0.0.0", two, ""},
		{"198.51.100.1", "::", two[:2], "10.0.0.5"},
	} {
		want, _ := netip.ParseAddr(c.want)
		if got := serverFor(netip.MustParseAddr(c.nas), netip.MustParseAddr(c.listen), c.interfaces); got != want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestSettingsOfEachVendor(t *testing.T) {
	for _, vendor := range nasprofile.Vendors() {
		c := NASContact{NAS: NAS{Vendor: vendor, Address: "192.0.2.1", CoA: "192.0.2.1:1700"}, Server: "192.0.2.10", AuthPort: 11812, AcctPort: 11813}
		got := c.settings("a-plain-secret")
		if vendor == "generic" || vendor == "pfsense" {
			if got != "" {
				t.Errorf("%s has settings:\n%s", vendor, got)
			}
			continue
		}
		for _, want := range []string{"192.0.2.10", "11812", "11813", "a-plain-secret"} {
			if !strings.Contains(got, want) || strings.Contains(got, "{") {
				t.Errorf("%s lacks %s, or has a placeholder:\n%s", vendor, want, got)
			}
		}
		c.CoA = ""
		if got := c.settings(`x"; /system reboot`); strings.Contains(got, "reboot") || strings.Contains(got, "1700") || !strings.Contains(got, unknownSecret) {
			t.Errorf("%s without CoA, and with a secret that needs quotes:\n%s", vendor, got)
		}
	}
}

// With its defaults, accel-ppp ends the sessions of a node that is down, and discards their addresses.
func TestAccelPPPOutlivesANode(t *testing.T) {
	c := NASContact{NAS: NAS{Vendor: "accel-ppp", Address: "192.0.2.1"}, Server: "192.0.2.10"}
	got := c.settings("a-plain-secret")
	for _, want := range []string{"\nacct-timeout=0\n", ",fail-timeout=15,max-fail=3\n", "\ngw-ip-address="} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
}

func TestTheManualHasTheSettingsOfEachRouter(t *testing.T) {
	manual, err := os.ReadFile("../../../../docs/network/nas.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, vendor := range []string{"cisco", "juniper", "huawei", "nokia"} {
		c := NASContact{NAS: NAS{Vendor: vendor, Address: "192.0.2.1", CoA: "192.0.2.1:3799"}, Server: "192.0.2.10"}
		if want := c.settings("a-long-shared-secret"); !strings.Contains(string(manual), want) {
			t.Errorf("the manual lacks the console's lines for %s:\n%s", vendor, want)
		}
	}
}
