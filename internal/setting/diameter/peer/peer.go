// Package peer defines the setting that makes a NAS a Diameter peer. The centre writes it and the edges read it.
package peer

import (
	"fmt"
	"strconv"
	"strings"

	"meridian/internal/pure/feed"
)

// Kind is the kind of a Peer, which is stored for one region under the id of its NAS.
const Kind feed.SettingKind = "nas-diameter"

// Default ports (RFC 6733, section 2.1, with its errata).
const (
	Port    = 3868
	TLSPort = 5868
)

// Peer is how a NAS is served over Diameter.
type Peer struct {
	RatingGroups []RatingGroup `doc:"Other groups have the service of the NAS, or that of its calls." json:"rating_groups,omitempty" maxItems:"1000"`
	Events       string        `doc:"The service of events, such as SMS, whose rating group is not listed." json:"events,omitempty" maxLength:"64"`
	TLSOnly      bool          `doc:"Refuse the peer on the port without TLS." json:"tls_only,omitempty"`

	Realm string    `doc:"The nodes' Origin-Realm, or * for the peer's own. If absent, it stays; a new peer gets *." json:"realm,omitempty" maxLength:"199"`
	APNs  []APNRule `doc:"If absent, they stay; for a new peer, ims and sos are exempt." json:"apns,omitzero" maxItems:"1000"`
}

// OwnRealm is the Realm of a peer that is answered in the realm that it names as its own.
const OwnRealm = "*"

// Exempt is the service of an APN whose sessions are neither charged nor recorded.
const Exempt = "exempt"

// APNRule names the service that prices an APN.
type APNRule struct {
	APN     string `json:"apn" maxLength:"100" minLength:"1"`
	Service string `doc:"As offerings name it, or exempt." json:"service" maxLength:"64" minLength:"1"`
}

// String returns the form that ParseAPNRule reads.
func (r APNRule) String() string { return r.APN + "=" + r.Service }

// ParseAPNRule reads a text such as ims=exempt.
func ParseAPNRule(text string) (r APNRule, ok bool) {
	name, service, _ := strings.Cut(text, "=")
	r = APNRule{APN(name), strings.TrimSpace(service)}
	return r, r.APN != "" && r.Service != ""
}

// APN returns an APN in lower case, without a suffix such as .mnc001.mcc001.gprs (TS 23.003, section 9.1).
func APN(text string) string {
	name := strings.ToLower(strings.TrimSpace(text))
	if i := strings.LastIndex(name, ".mnc"); i > 0 && strings.HasSuffix(name, ".gprs") {
		return name[:i]
	}
	return name
}

// RatingGroup names the service that prices a rating group.
type RatingGroup struct {
	Group   uint32 `doc:"Rating-Group, or Service-Identifier where a request has none." json:"group" maximum:"4294967295"`
	Service string `doc:"As offerings name it." json:"service" maxLength:"64" minLength:"1"`
}

// String returns the form that ParseRatingGroup reads.
func (g RatingGroup) String() string { return fmt.Sprintf("%d=%s", g.Group, g.Service) }

// ParseRatingGroup reads a text such as 100=voice.
func ParseRatingGroup(text string) (g RatingGroup, ok bool) {
	number, service, _ := strings.Cut(text, "=")
	group, err := strconv.ParseUint(strings.TrimSpace(number), 10, 32)
	g = RatingGroup{uint32(group), strings.TrimSpace(service)}
	return g, err == nil && g.Service != ""
}

// Listener says how a peer reaches a node.
type Listener struct {
	Host    string `doc:"The node's Origin-Host." json:"host"`
	Realm   string `json:"realm"`
	Port    uint16 `json:"port"`
	TLSPort uint16 `json:"tls_port"`
	Problem string `doc:"Why a port is not open." json:"problem,omitempty"`
}
