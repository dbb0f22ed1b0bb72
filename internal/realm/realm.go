// Package realm defines a region's settings for EAP, RadSec and proxying. The centre writes them and the edges
// read them.
package realm

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"meridian/internal/setting"
)

// The kinds of settings. Each is for one region.
const (
	KindCertificate setting.Kind = "radius-certificate" // a Certificate under the key Single
	KindOptions     setting.Kind = "radius-tls-options" // TLSOptions under the key Single
	KindClient      setting.Kind = "radsec-client"      // a Client under the id of its NAS
	KindRoute       setting.Kind = "radius-proxy"       // a Route under its name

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
	PEAP       bool `doc:"Offer PEAP with MS-CHAPv2." json:"peap"`
	TTLS       bool `doc:"Offer TTLS with PAP." json:"ttls"`
	TLS12Only  bool `doc:"Do not use TLS 1.3 for EAP." json:"tls12_only,omitempty"`
	RadSecPort int  `doc:"The TCP port of RadSec on each node's RADIUS address, usually 2083. 0 turns it off." json:"radsec_port,omitempty" maximum:"65535" minimum:"0"`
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
