// Package realm defines a region's settings for EAP, RadSec and proxying. The centre writes them and the edges
// read them.
package realm

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"meridian/internal/pure/feed"
)

// The kinds of settings. Each is for one region.
const (
	KindCertificate feed.SettingKind = "radius-certificate" // a Certificate under the key Single
	KindOptions     feed.SettingKind = "radius-tls-options" // TLSOptions under the key Single
	KindClientCA    feed.SettingKind = "radius-client-ca"   // a ClientCA under the key Single
	KindClient      feed.SettingKind = "radsec-client"      // a Client under the id of its NAS
	KindRoute       feed.SettingKind = "radius-proxy"       // a Route under its name
	KindCopy        feed.SettingKind = "radius-copy"        // a Copy under its name

	// Single is the key of a setting of which a region has one.
	Single = "region"
)

// Certificate is what the region's nodes show to EAP peers and RadSec clients.
type Certificate struct {
	Chain [][]byte `json:"chain"`        // DER, the server's first
	Key   []byte   `json:"key"`          // PKCS #8, sealed with KeyAAD
	CA    []byte   `json:"ca,omitempty"` // DER of the CA that Meridian created
}

// KeyAAD is the associated data of a sealed key.
const KeyAAD = "radius-certificate/key"

// TLSOptions say what the certificate is used for.
type TLSOptions struct {
	PEAP       bool   `doc:"Offer PEAP with MS-CHAPv2." json:"peap"`
	TTLS       bool   `doc:"Offer TTLS with PAP, MS-CHAPv2 or EAP-MSCHAPv2." json:"ttls"`
	MSCHAPv2   string `doc:"When VPN gateways, which send NAS-Port-Type Virtual, get EAP-MSCHAPv2 without a tunnel. auto, the default: while PEAP or TTLS is offered. vpn: always, even without a server certificate." enum:"auto,vpn,off" json:"mschapv2,omitempty"`
	TLS12Only  bool   `doc:"Do not use TLS 1.3 for EAP." json:"tls12_only,omitempty"`
	RadSecPort int    `doc:"The TCP port of RadSec on each node's RADIUS address, usually 2083. 0 turns it off." json:"radsec_port,omitempty" maximum:"65535" minimum:"0"`
}

// Values of TLSOptions.MSCHAPv2. The empty one is MSCHAPv2Auto.
const (
	MSCHAPv2Auto = "auto"
	MSCHAPv2VPN  = "vpn"
	MSCHAPv2Off  = "off"
)

// Names of the EAP methods, for people.
const (
	PEAP     = "PEAP"
	TTLS     = "TTLS"
	TLS      = "EAP-TLS"
	MSCHAPv2 = "EAP-MSCHAPv2"
)

// Methods returns the EAP methods that a region offers, in the order in which it proposes them. EAP-MSCHAPv2 comes
// last, so that only a device that declines every tunnel gets it. vpn says that the request is a VPN gateway's.
func (o TLSOptions) Methods(hasCertificate, hasClientCA, vpn bool) (names []string) {
	offer := func(name string, on bool) {
		if on {
			names = append(names, name)
		}
	}
	offer(PEAP, hasCertificate && o.PEAP)
	offer(TTLS, hasCertificate && o.TTLS)
	takesPasswords := len(names) > 0
	offer(TLS, hasCertificate && hasClientCA)
	offer(MSCHAPv2, vpn && (o.MSCHAPv2 == MSCHAPv2VPN || o.MSCHAPv2 != MSCHAPv2Off && takesPasswords))
	return names
}

// ClientCA has the CAs whose certificates may log in by EAP-TLS.
type ClientCA struct {
	Certificates   [][]byte `json:"certificates"` // DER
	SkipRevocation bool     `json:"skip_revocation,omitempty"`
}

// DefaultOptions apply until a region has its own.
func DefaultOptions() TLSOptions { return TLSOptions{PEAP: true, TTLS: true} }

// Client lists the certificates by which a NAS is known over RadSec. It has two while one replaces the other.
type Client struct {
	Certificates []CertificatePin `json:"certificates"`
}

// CertificatePin identifies a certificate.
type CertificatePin struct {
	Fingerprint string    `doc:"SHA-256 of the certificate, in hexadecimal." json:"fingerprint"`
	Subject     string    `json:"subject"`
	ExpiresAt   time.Time `json:"expires_at"`
}

// Fingerprint returns the CertificatePin.Fingerprint of a certificate in DER.
func Fingerprint(der []byte) string {
	sum := sha256.Sum256(der)
	return hex.EncodeToString(sum[:])
}

// Route sends some requests to other RADIUS servers.
type Route struct {
	Region        string   `json:"region"`           // names the proxy in Proxy-State
	Realms        []string `json:"realms,omitempty"` // in lower case
	Unknown       bool     `json:"unknown,omitempty"`
	NAS           []string `json:"nas,omitempty"` // it takes their unknown logins
	Servers       []Server `json:"servers"`
	TimeoutMS     int      `json:"timeout_ms"`
	AllowUnsigned bool     `json:"allow_unsigned,omitempty"`
}

// Server is a home server.
type Server struct {
	Auth   string `json:"auth"`
	Acct   string `json:"acct"`
	Secret []byte `json:"secret"` // sealed with SecretAAD
}

// SecretAAD is the associated data of a route's secrets.
func SecretAAD(route string) string { return "radius-proxy/" + route }

// Copy sends a copy of the acknowledged accounting to another RADIUS server.
type Copy struct {
	Region  string   `json:"region"` // names the sender in Proxy-State
	Address string   `json:"address"`
	Secret  []byte   `json:"secret"`        // sealed with CopyAAD
	NAS     []string `json:"nas,omitempty"` // empty: all
}

// CopyAAD is the associated data of a Copy's secret.
func CopyAAD(name string) string { return "radius-copy/" + name }
