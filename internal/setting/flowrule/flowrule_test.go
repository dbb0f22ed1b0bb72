//meridian:norace

package flowrule

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"

	"meridian/internal/format/tabular"
)

func TestTheLongestPrefixWins(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	address := func() netip.Addr {
		var b [16]byte
		for i := range b {
			b[i] = []byte{0, 1, 127, 128, 254, 255}[random.IntN(6)]
		}
		if random.IntN(3) == 0 {
			return netip.AddrFrom16(b)
		}
		return netip.AddrFrom4([4]byte(b[:4]))
	}
	for _, size := range []int{0, 1, 20, 1500} {
		values := map[netip.Prefix]uint8{}
		for range size {
			a := address()
			values[netip.PrefixFrom(a, random.IntN(a.BitLen()+1)).Masked()] = uint8(random.IntN(200))
		}
		x := NewIndex(values)
		for range 500 {
			a, want, bits := address(), uint8(0), -1
			for p, v := range values {
				if p.Contains(a) && p.Bits() > bits {
					want, bits = v, p.Bits()
				}
			}
			if got := x.Find(a); got != want {
				t.Fatalf("%s among %d prefixes: %d, want %d", a, size, got, want)
			}
		}
	}
}

func TestFilesAreReadAsPeopleSaveThem(t *testing.T) {
	const good = "map[local:[192.0.2.7/32] peering:[198.51.100.0/24 2001:db8::/32]]"
	for text, want := range map[string]string{
		"prefix,class\n192.0.2.7,local\n198.51.100.0/24,peering\n2001:DB8::/32,peering\n":                              good,
		"\ufeffPeers\r\n\r\nКласс;Сеть\r\nlocal;192.0.2.7\r\npeering;198.51.100.0/24\r\npeering;2001:db8::/32\r\n":     good,
		"# ours\n192.0.2.7  local\n\n\"198.51.100.0/24\";\"peering\";IX\n2001:db8::/32\tpeering # v6\n192.0.2.7 local": good,
		"192.0.2.0/24 local\n192.0.2.0/24 world": `f:2: prefix: "192.0.2.0/24" has the class local in an earlier row`,
		"::/0 local\n::1 LOCAL":                  "is written local in an earlier row",
		"prefix,class\n192.0.2.1/24,local":       "its network is 192.0.2.0/24",
		"192.0.2/24 local":                       `f:1: prefix: "192.0.2/24" is not an IP address or prefix`,
		"192.0.2.0/24":                           "is not the name of a class",
		"prefix,class\n::ffff:192.0.2.0/120,a":   "is not an IP address or prefix",
		"address,kind\n192.0.2.0/24,local":       "prefix",
	} {
		classes, _, err := ReadFile(t.Context(), "f", []byte(text), tabular.Options{})
		got := fmt.Sprint(classes)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}

func FuzzReadFile(f *testing.F) {
	f.Add([]byte("prefix,class\n192.0.2.0/24,local\n"))
	f.Add([]byte("::/0 a\n255.255.255.255;b"))
	f.Fuzz(func(t *testing.T, data []byte) {
		classes, _, err := ReadFile(t.Context(), "f", data, tabular.Options{})
		if err != nil {
			return
		}
		c := (&Table{Default: DefaultClass, Classes: classes}).Classifier()
		for class, prefixes := range classes {
			for _, text := range prefixes {
				if p := netip.MustParsePrefix(text); p.IsSingleIP() && c.Class(p.Addr()) != class {
					t.Errorf("%s is %s, want %s", p, c.Class(p.Addr()), class)
				}
			}
		}
	})
}
