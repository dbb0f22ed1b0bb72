// Package shadow describes what another RADIUS server has answered to a login. A node notes the answers that it
// proxies, and the centre collects them to compare with its own before it takes a branch over.
//
//meridian:norace
package shadow

import (
	"cmp"
	"net/netip"
	"regexp"
	"strings"

	"meridian/internal/takeover/oldreply"
	"meridian/radius/attr"
	"meridian/radius/dictionary"
	"meridian/radius/vendor"
)

// Query asks a region for its proxied logins. The subject is a Cursor and the response a Page. A region of an older
// version responds with an empty body.
const Query = "proxied-logins"

// Cursor has, by node, the At of the last answer that was collected.
type Cursor map[string]int64

// Page holds the answers after a cursor. Those of one node are in order, without a gap.
type Page struct {
	Answers      []Answer `json:"answers"`
	More         bool     `json:"more,omitempty"`
	MissingNodes []string `json:"missing_nodes,omitempty"`
}

// Answer is a server's reply to one login. It holds no credential.
type Answer struct {
	Node     string `json:"node"`
	At       int64  `json:"at"` // Unix nanoseconds, unique at its node
	Login    string `json:"login"`
	Station  string `json:"station,omitempty"`  // Calling-Station-Id
	InRealm  bool   `json:"in_realm,omitempty"` // it was proxied for its realm, so it may be a partner's
	Accepted bool   `json:"accepted,omitempty"`
	DownKbps int64  `json:"down_kbps,omitempty"` // 0 if the reply has no speed that Read knows
	UpKbps   int64  `json:"up_kbps,omitempty"`
	Address  string `json:"address,omitempty"`

	// Nodes of release 0.3.0 leave out the rest.
	NAS    string `json:"nas,omitempty"`
	Route  string `json:"route,omitempty"`
	Method string `json:"method,omitempty"` // empty for PAP
	NotPPP bool   `json:"not_ppp,omitempty"`
	Reply  string `json:"reply,omitempty"` // as Describe writes it
}

// Methods of authentication.
const (
	CHAP    = "CHAP"
	MSCHAP1 = "MS-CHAPv1"
	MSCHAP2 = "MS-CHAPv2"
)

// MethodOf returns the Method of a request.
func MethodOf(request attr.List) string {
	return map[attr.CredentialKind]string{
		attr.CredentialCHAP: CHAP, attr.CredentialMSCHAP: MSCHAP1, attr.CredentialMSCHAP2: MSCHAP2,
	}[request.Credential()]
}

// maxReply bounds a described reply, in bytes. The attributes beyond it count as differences.
const maxReply = 1500

// ofProtocol finds the attributes that belong to one exchange, and the address, which Read returns.
var ofProtocol = regexp.MustCompile(`^(User-Name|(Proxy-)?State|Message-Authenticator|Chargeable-User-Identity|` +
	`Framed-IP-Address|Attr-26\.311)$|^(MS-CHAP|MS-MPPE|EAP-)`)

// Describe writes the attributes of an Access-Accept as lines, without values that may be secret.
func Describe(d *dictionary.Dictionary, reply attr.List) string {
	var pairs []oldreply.Pair
	size := 0
	for _, described := range d.Describe(reply) {
		p := oldreply.Pair(described).Masked()
		if ofProtocol.MatchString(p.Name) {
			continue
		}
		if size += len(p.String()) + 1; size > maxReply {
			return oldreply.Format(append(pairs, oldreply.Pair{Name: "Further-Attributes"}))
		}
		pairs = append(pairs, p)
	}
	return oldreply.Format(pairs)
}

// Attributes with a speed that package vendor does not read.
const (
	vendorHuawei         = 2011
	huaweiUp, huaweiDown = 2, 5 // bit/s
	chilliUp, chilliDown = 4, 5 // kbit/s
)

// Read returns the answer in an Access-Accept or Access-Reject. It reports false for a refusal of a second session,
// which says nothing about the subscriber's right to service.
func Read(accepted bool, reply attr.List) (a Answer, ok bool) {
	if a.Accepted = accepted; !accepted {
		return a, !strings.Contains(reply.Text(attr.ReplyMessage), "already logged in") // FreeRADIUS's words
	}
	word := func(vendor uint32, t uint8) int64 { v, _ := reply.VSAUint32(vendor, t); return int64(v) }
	var down, up int64
	for _, name := range []string{vendor.Mikrotik, vendor.Generic} {
		p, _ := vendor.Decode(name, reply) // the name is known
		down, up = cmp.Or(down, p.DownBps), cmp.Or(up, p.UpBps)
	}
	if strings.Contains(reply.Text(attr.FilterID), "/") { // one number may be the name of a filter
		p, _ := vendor.Decode(vendor.AccelPPP, reply)
		down, up = cmp.Or(down, p.DownBps), cmp.Or(up, p.UpBps)
	}
	a.DownKbps = cmp.Or(down/1000, word(vendorHuawei, huaweiDown)/1000, word(attr.VendorChilliSpot, chilliDown))
	a.UpKbps = cmp.Or(up/1000, word(vendorHuawei, huaweiUp)/1000, word(attr.VendorChilliSpot, chilliUp))
	// The two highest addresses leave the choice to the NAS or the user (RFC 2865 section 5.8).
	if ip, has := reply.Addr(attr.FramedIPAddress); has && ip.Less(netip.AddrFrom4([4]byte{255, 255, 255, 254})) {
		a.Address = ip.String()
	}
	return a, true
}
