// Package enrolment lets new nodes join regions and renews their certificates.
//
// It owns invitations, the list of enrolled nodes, the regions' key files in the
// centre's key directory, and the protocol between `meridian join` and the centre.
// It does not own Raft membership: a region's leader adds a node that presents an
// admission signed here.
package enrolment

import (
	"context"
	"net/netip"
	"time"

	"meridian/central/base/fault"
)

const (
	// InvitationTTL is how long an invitation can be used.
	InvitationTTL = time.Hour
	// joinWindow is how long after enrolment a node may still become a member.
	joinWindow = 7 * 24 * time.Hour
	// admissionTTL is how long a region's leader accepts one admission.
	admissionTTL = 15 * time.Minute
)

// ReplaceAll in place of a node's name makes the new node found a lost region again.
// No node has this name.
const ReplaceAll = "all"

// Invitation allows one node to join one region. Only the secret's hash is stored.
type Invitation struct {
	Hash      []byte
	Region    string
	Replaces  string // node that the new one replaces, if any
	InvitedBy string
	ExpiresAt time.Time
	UsedBy    string // node that was enrolled with it, if any
}

// Addresses are where a node listens, each as IP:port.
type Addresses struct {
	Raft    string `json:"raft"`
	Forward string `json:"forward"`
	Gossip  string `json:"gossip"`
	API     string `json:"api"`
	APITLS  bool   `json:"api_tls"`
}

// URL returns the base URL of the node's API.
func (a Addresses) URL() string {
	if a.APITLS {
		return "https://" + a.API
	}
	return "http://" + a.API
}

func (a Addresses) validate() error {
	var c fault.Collector
	for _, f := range [...]struct{ name, value string }{{"raft", a.Raft}, {"forward", a.Forward}, {"gossip", a.Gossip}, {"api", a.API}} {
		at, err := netip.ParseAddrPort(f.value)
		c.Need(err == nil && at.Port() != 0 && !at.Addr().IsUnspecified(), f.name, f.value,
			"other nodes cannot connect to this address", "give an IP address of the node and a port")
	}
	return c.Err()
}

// Node is an enrolled node. Names are never reused.
type Node struct {
	Region string `json:"region"`
	Name   string `json:"name"`
	Addresses
	PublicKey       []byte     `json:"-"`
	Founder         bool       `json:"founder"`
	Replaces        string     `json:"replaces,omitempty"`
	EnrolledAt      time.Time  `json:"enrolled_at"`
	RenewedAt       *time.Time `json:"renewed_at,omitempty"` // set once the region has confirmed the node as a member
	CertificateEnds time.Time  `json:"certificate_ends"`
	ReplacedAt      *time.Time `json:"replaced_at,omitempty"`
	RevokedAt       *time.Time `db:"-" json:"revoked_at,omitempty"` // set while its newest certificate is revoked
	Removed         bool       `db:"-" doc:"It was a member, and its region no longer counts it. Known only while the region is connected." json:"removed,omitempty"`
}

// Store keeps invitations and nodes within one transaction.
type Store interface {
	// PutInvitation inserts an invitation, or updates who used it.
	PutInvitation(ctx context.Context, i Invitation) error
	// Invitation returns store.ErrNotFound for an unknown hash.
	Invitation(ctx context.Context, hash []byte) (Invitation, error)
	// PutNode inserts or updates a node.
	PutNode(ctx context.Context, n Node) error
	// Nodes lists a region's nodes in order of enrolment, replaced ones included.
	Nodes(ctx context.Context, region string) ([]Node, error)
}
