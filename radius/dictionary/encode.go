package dictionary

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"meridian/radius/attr"
)

// MaxTag is the highest tag of an attribute (RFC 2868 section 3).
const MaxTag = 31

// width is the size of an unsigned integer in octets, or 0 for another type.
func (a *Attribute) width() int {
	switch a.Type {
	case "byte":
		return 1
	case "short":
		return 2
	case "integer":
		return 4
	case "integer64":
		return 8
	}
	return 0
}

// IsText reports whether the attribute holds text.
func (a *Attribute) IsText() bool { return a.Type == "string" }

// IsNumber reports whether the attribute holds an unsigned integer.
func (a *Attribute) IsNumber() bool { return a.width() > 0 }

// most is the largest number that an integer attribute holds. A tag takes its first octet.
func (a *Attribute) most() uint64 {
	if a.Tagged {
		return 1<<24 - 1
	}
	return 1<<(8*a.width()) - 1
}

// AppendNumber appends an attribute that IsNumber. A number that is too large is sent as the largest that fits.
func (a *Attribute) AppendNumber(b *attr.Builder, tag byte, n uint64) error {
	var space [8]byte
	binary.BigEndian.PutUint64(space[:], min(n, a.most()))
	value := space[8-a.width():]
	if a.Tagged {
		value[0] = tag
	}
	return a.put(b, nil, value)
}

// AppendText appends an attribute that IsText.
func (a *Attribute) AppendText(b *attr.Builder, tag byte, text []byte) error {
	if a.Tagged && (tag != 0 || len(text) > 0 && text[0] <= MaxTag) {
		return a.put(b, []byte{tag}, text)
	}
	return a.put(b, nil, text)
}

// put appends an encoded value, inside a Vendor-Specific if the attribute is a vendor's.
func (a *Attribute) put(b *attr.Builder, tag, value []byte) error {
	var space [attr.MaxValue]byte
	out, t := space[:0], attr.Type(a.Number)
	if a.Vendor != 0 {
		t, out = attr.VendorSpecific, binary.BigEndian.AppendUint32(out, a.Vendor)
		out = appendUint(out, a.Number, a.format.typeLen)
		out = appendUint(out, uint32(a.format.header()+len(tag)+len(value)), a.format.lengthLen)
		if a.format.continued {
			out = append(out, 0)
		}
	}
	if room := attr.MaxValue - len(out) - len(tag); len(value) > room {
		return fmt.Errorf("the value of %s has %d bytes, and the limit is %d", a.Name, len(value), room)
	}
	b.Bytes(t, append(append(out, tag...), value...))
	return nil
}

// header is the number of octets before a vendor attribute's value.
func (f format) header() int {
	if f.continued {
		return f.typeLen + f.lengthLen + 1
	}
	return f.typeLen + f.lengthLen
}

func appendUint(dst []byte, n uint32, octets int) []byte {
	for i := octets - 1; i >= 0; i-- {
		dst = append(dst, byte(n>>(8*i)))
	}
	return dst
}

// Encode returns an attribute with a value that is written as text. The error says what the value should look like.
func (d *Dictionary) Encode(a *Attribute, tag byte, text string) (attr.List, error) {
	var b attr.Builder
	var err error
	switch {
	case a.Unsendable != "":
		return nil, fmt.Errorf("%s cannot be sent: %s", a.Name, a.Unsendable)
	case text == "":
		return nil, fmt.Errorf("%s has no value", a.Name)
	case a.IsText():
		err = a.AppendText(&b, tag, []byte(text))
	case a.IsNumber():
		var n uint64
		if n, err = d.number(a, text); err == nil {
			err = a.AppendNumber(&b, tag, n)
		}
	default:
		value, example := parseValue(a.Type, text)
		if value == nil {
			return nil, fmt.Errorf("%q is not a value of %s: write one such as %s", text, a.Name, example)
		}
		err = a.put(&b, nil, value)
	}
	list, tooLong := b.List()
	return list, errors.Join(err, tooLong)
}

func (d *Dictionary) number(a *Attribute, text string) (uint64, error) {
	n, err := parseNumber(text, 64)
	var names []string
	for _, v := range d.Values(a) {
		if err != nil && strings.EqualFold(v.Name, text) {
			n, err = v.Number, nil
		}
		names = append(names, v.Name)
	}
	if err == nil && n <= a.most() {
		return n, nil
	}
	remedy := fmt.Sprintf("a number from 0 to %d", a.most())
	if len(names) > 0 {
		remedy += ", or a name such as " + strings.Join(names[:min(len(names), 6)], ", ")
	}
	return 0, fmt.Errorf("%q is not a value of %s: write %s", text, a.Name, remedy)
}

// parseValue encodes a value that is neither text nor an unsigned integer. value is nil if the text is not of the type.
func parseValue(kind, text string) (value []byte, example string) {
	switch kind {
	case "ipaddr", "ipv6addr", "combo-ip":
		if ip, err := netip.ParseAddr(text); err == nil && ip.Zone() == "" && (kind == "combo-ip" || ip.Is4() == (kind == "ipaddr")) {
			value = ip.AsSlice()
		}
		if kind == "ipv6addr" {
			return value, "2001:db8::1"
		}
		return value, "192.0.2.1"
	case "ipv4prefix":
		if p, err := netip.ParsePrefix(text); err == nil && p.Addr().Is4() && p == p.Masked() {
			value = append([]byte{0, byte(p.Bits())}, p.Addr().AsSlice()...)
		}
		return value, "192.0.2.0/24"
	case "ipv6prefix":
		if p, err := netip.ParsePrefix(text); err == nil && p.Addr().Is6() && p == p.Masked() {
			value = append([]byte{0, byte(p.Bits())}, p.Addr().AsSlice()[:(p.Bits()+7)/8]...)
		}
		return value, "2001:db8::/56"
	case "ifid":
		if ip, err := netip.ParseAddr("0:0:0:0:" + text); err == nil && ip.Zone() == "" {
			value = ip.AsSlice()[8:]
		}
		return value, "0:0:0:1"
	case "ether":
		if mac, err := net.ParseMAC(text); err == nil && len(mac) == 6 {
			value = mac
		}
		return value, "00:00:5e:00:53:01"
	case "signed":
		if n, err := strconv.ParseInt(text, 10, 32); err == nil {
			value = binary.BigEndian.AppendUint32(nil, uint32(n))
		}
		return value, "-1"
	case "date":
		if t, err := time.Parse(time.RFC3339, text); err == nil && t.Unix()>>32 == 0 {
			value = binary.BigEndian.AppendUint32(nil, uint32(t.Unix()))
		}
		return value, "2030-01-31T00:00:00Z"
	}
	digits, isHex := strings.CutPrefix(text, "0x")
	if !isHex {
		return []byte(text), ""
	}
	if decoded, err := hex.DecodeString(digits); err == nil && len(decoded) > 0 {
		value = decoded
	}
	return value, "0x01ff"
}
