package reply

import (
	"time"

	"meridian/internal/pure/region/loginrule"
	"meridian/radius/nasprofile"
)

// InForcePath is a node's route for InForce.
const InForcePath = "/v1/radius/settings"

// InForce is the RADIUS settings by which a node works. It holds no secret, not even a sealed one.
type InForce struct {
	Problems      []string          `json:"problems,omitempty"` // settings that the node cannot use
	Rules         loginrule.Rules   `json:"login_rules"`
	NAS           []NASInForce      `json:"nas"`
	Profiles      []ProfileInForce  `json:"profiles"` // that some NAS uses
	Offerings     []OfferingInForce `json:"offerings,omitempty"`
	Subscriptions int               `json:"subscriptions_with_attributes"`
	Dictionaries  []string          `json:"dictionaries,omitempty"`
	Garden        *Garden           `json:"garden,omitempty"`

	Certificate        string         `json:"certificate,omitempty"` // its subject
	CertificateExpires time.Time      `json:"certificate_expires,omitzero"`
	EAP                []string       `json:"eap,omitempty"` // methods and TLS versions
	RadSecPort         int            `json:"radsec_port,omitempty"`
	Routes             []RouteInForce `json:"proxy_routes,omitempty"`
}

// NASInForce is the settings of one NAS.
type NASInForce struct {
	ID                   string           `json:"id"`
	Address              string           `json:"address"`
	Profile              string           `json:"profile"`
	MessageAuthenticator string           `json:"message_authenticator"`
	Rotating             bool             `json:"rotating,omitempty"` // its previous secret is still accepted
	Garden               bool             `json:"garden"`
	Rules                *loginrule.Rules `json:"login_rules,omitempty"` // in place of the region's
	Attributes           []string         `json:"attributes,omitempty"`
	RadSec               []string         `json:"radsec_certificates,omitempty"` // their subjects
}

// ProfileInForce is a vendor profile.
type ProfileInForce struct {
	Name   string `json:"name"`
	Edited bool   `json:"edited"`
	nasprofile.Spec
}

// OfferingInForce is the extra attributes of an offering.
type OfferingInForce struct {
	ID         string   `json:"id"`
	Attributes []string `json:"attributes"`
}

// RouteInForce is a proxy route.
type RouteInForce struct {
	Name    string   `json:"name"`
	Realms  []string `json:"realms,omitempty"`
	Unknown bool     `json:"unknown,omitempty"`
	NAS     []string `json:"nas,omitempty"`
	Servers []string `json:"servers"`
}
