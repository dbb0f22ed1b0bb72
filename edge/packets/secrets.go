package packets

import (
	"bytes"
	_ "embed"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"sync"

	"meridian/internal/setting/packetlog"
	"meridian/radius/attr"
	"meridian/radius/dictionary"
)

// The record keeps a value only if it is known to be harmless. Of any other attribute it keeps the type, and not even
// the length. Without the authenticators nothing that is kept depends on a password or a shared secret.

//go:embed names.dictionary
var namesText string

const (
	vendorSize    = 4
	extendedType1 = 241 // RFC 6929
	// shortestName is the length from which a hidden name is also looked for in other attributes.
	shortestName = 4
)

// catalog says which values are kept.
type catalog struct {
	names    *dictionary.Dictionary
	standard [256]bool
	vendors  map[uint32]*[256]bool
}

var known = sync.OnceValue(func() *catalog {
	own, err := dictionary.Parse(namesText)
	c := &catalog{vendors: map[uint32]*[256]bool{}}
	if err == nil {
		c.names, err = dictionary.Builtin().With(own)
	}
	if err != nil {
		panic("the dictionary of the packet record: " + err.Error())
	}
	for _, a := range c.names.Attributes() {
		opaque := a.Type == "octets" && own.Lookup(a.Name) == nil // challenges, responses, keys and states
		if a.Unsendable != "" || opaque || a.Number > 255 {
			continue
		}
		if a.Vendor == 0 {
			c.standard[a.Number] = true
			continue
		}
		if c.vendors[a.Vendor] == nil {
			c.vendors[a.Vendor] = new([256]bool)
		}
		c.vendors[a.Vendor][a.Number] = true
	}
	c.standard[attr.Class], c.standard[attr.ChargeableUser] = true, true
	return c
})

// secretWords mark a vendor's free text that may hold a secret, such as Cisco-AVPair "vpdn:l2tp-tunnel-password=...".
var secretWords = [...]string{"pass", "pwd", "secret", "key", "psk", "token", "digest", "response", "chap", "challenge", "credential", "pin="}

func mayBeSecret(value []byte) bool {
	if bytes.IndexByte(value, '=') < 0 {
		return false
	}
	text := strings.ToLower(string(value))
	return slices.ContainsFunc(secretWords[:], func(word string) bool { return strings.Contains(text, word) })
}

// isPortBlock reports whether a value of extendedType1 is one of RFC 8045.
func isPortBlock(value []byte) bool { return len(value) > 0 && value[0] >= 5 && value[0] <= 7 }

func repeats(value, name []byte) bool {
	return len(name) >= shortestName && bytes.Contains(value, name)
}

// appendHarmless copies a list without its secret values. name is a User-Name that must not be kept, or nil.
func (c *catalog) appendHarmless(dst, list attr.List, name []byte) attr.List {
	for t, value := range list.All() {
		harmless := c.standard[t] || t == extendedType1 && isPortBlock(value)
		switch {
		case t == attr.VendorSpecific && len(value) > vendorSize:
			dst = c.appendVendor(dst, value[:vendorSize], value[vendorSize:], name)
		case !harmless, name != nil && t == attr.UserName, repeats(value, name):
			dst = append(dst, byte(t), 2)
		default:
			dst = append(append(dst, byte(t), byte(2+len(value))), value...)
		}
	}
	return dst
}

// appendVendor writes each part of a Vendor-Specific as an attribute of its own. The layout of an unknown vendor is
// unknown too, so only the first octet is taken for a type.
func (c *catalog) appendVendor(dst attr.List, vendor, parts, name []byte) attr.List {
	harmless := c.vendors[binary.BigEndian.Uint32(vendor)]
	for len(parts) > 0 {
		t, size := parts[0], len(parts)
		var value []byte
		if harmless != nil && size >= 2 && parts[1] >= 2 && int(parts[1]) <= size {
			size = int(parts[1])
			value = parts[2:size]
		}
		if len(value) > 0 && (!harmless[t] || mayBeSecret(value) || repeats(value, name)) {
			value = nil
		}
		dst = append(append(dst, byte(attr.VendorSpecific), byte(2+vendorSize+2+len(value))), vendor...)
		dst = append(append(dst, t, byte(2+len(value))), value...)
		parts = parts[size:]
	}
	return dst
}

// Describe lists the attributes of a recorded packet by name.
func Describe(list attr.List) []packetlog.PacketAttribute {
	out := []packetlog.PacketAttribute{}
	for t, value := range list.All() {
		pairs := known().names.Describe(append(attr.List{byte(t), byte(2 + len(value))}, value...))
		a := packetlog.PacketAttribute{Name: pairs[0].Name, Value: pairs[0].Value, Hidden: len(value) == 0}
		if t == attr.VendorSpecific && len(value) == vendorSize+2 {
			a.Hidden = true
			if strings.HasPrefix(a.Name, "Attr-") {
				a.Name = fmt.Sprintf("%s.%d", a.Name, value[vendorSize])
			}
		}
		if a.Hidden {
			a.Value = ""
		}
		out = append(out, a)
	}
	return out
}
