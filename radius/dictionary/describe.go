package dictionary

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"meridian/radius/attr"
)

// Pair is an attribute as people read it. A tag follows the name after a colon.
type Pair struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Describe lists attributes by name. Unknown ones are named by number. Values that are not printable are hexadecimal.
func (d *Dictionary) Describe(list attr.List) []Pair {
	out := []Pair{}
	for t, value := range list.All() {
		if t == attr.VendorSpecific && len(value) > 4 {
			out = d.describeVendor(out, binary.BigEndian.Uint32(value), value[4:])
		} else if a := d.byID[ID{Number: uint32(t)}]; a != nil {
			out = append(out, d.describe(a, value))
		} else {
			out = append(out, Pair{fmt.Sprintf("Attr-%d", t), hexText(value)})
		}
	}
	return out
}

func (d *Dictionary) describeVendor(out []Pair, vendor uint32, rest []byte) []Pair {
	for len(rest) > 0 {
		a, size := d.vendorAttribute(vendor, rest)
		if a == nil {
			return append(out, Pair{fmt.Sprintf("Attr-26.%d", vendor), hexText(rest)})
		}
		out, rest = append(out, d.describe(a, rest[a.format.header():size])), rest[size:]
	}
	return out
}

// vendorAttribute finds the attribute with which the content of a Vendor-Specific begins, and its size in octets.
func (d *Dictionary) vendorAttribute(vendor uint32, v []byte) (*Attribute, int) {
	for _, typeLen := range [...]int{1, 2, 4} {
		a := d.byID[ID{vendor, uint32(readUint(v[:min(typeLen, len(v))]))}]
		if a == nil || a.format.typeLen != typeLen || len(v) < a.format.header() {
			continue
		}
		size := len(v)
		if a.format.lengthLen > 0 {
			size = int(readUint(v[typeLen : typeLen+a.format.lengthLen]))
		}
		if size >= a.format.header() && size <= len(v) {
			return a, size
		}
	}
	return nil, 0
}

func readUint(v []byte) (n uint64) {
	for _, octet := range v {
		n = n<<8 | uint64(octet)
	}
	return n
}

func (d *Dictionary) describe(a *Attribute, v []byte) Pair {
	p, size := Pair{Name: a.Name}, len(v)
	if a.Tagged && size > 0 && v[0] <= MaxTag {
		if v[0] != 0 {
			p.Name += ":" + strconv.Itoa(int(v[0]))
		}
		v = v[1:]
	}
	if !a.IsNumber() || size != a.width() {
		p.Value = valueText(a.Type, v)
		return p
	}
	n := readUint(v)
	p.Value = strconv.FormatUint(n, 10)
	for _, named := range d.Values(a) {
		if named.Number == n {
			p.Value = named.Name
			break
		}
	}
	return p
}

func valueText(kind string, v []byte) string {
	switch ip, isIP := netip.AddrFromSlice(v); {
	case isIP && (kind == "ipaddr" || kind == "ipv6addr" || kind == "combo-ip"):
		return ip.String()
	case kind == "ipv4prefix" && len(v) == 6:
		return fmt.Sprintf("%s/%d", netip.AddrFrom4([4]byte(v[2:])), v[1])
	case kind == "ipv6prefix" && len(v) >= 2 && len(v) <= 18:
		var whole [16]byte
		copy(whole[:], v[2:])
		return fmt.Sprintf("%s/%d", netip.AddrFrom16(whole), v[1])
	case kind == "ifid" && len(v) == 8:
		return fmt.Sprintf("%x:%x:%x:%x", readUint(v[:2]), readUint(v[2:4]), readUint(v[4:6]), readUint(v[6:]))
	case kind == "ether" && len(v) == 6:
		return net.HardwareAddr(v).String()
	case kind == "signed" && len(v) == 4:
		return strconv.Itoa(int(int32(readUint(v))))
	case kind == "date" && len(v) == 4:
		return time.Unix(int64(readUint(v)), 0).UTC().Format(time.RFC3339)
	case (kind == "string" || kind == "octets") && utf8.Valid(v) && !strings.ContainsFunc(string(v), func(r rune) bool { return !unicode.IsPrint(r) }):
		return string(v)
	}
	return hexText(v)
}

func hexText(v []byte) string { return "0x" + hex.EncodeToString(v) }
