package enrolment

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/regions"
	"meridian/replication/identity"
)

const inviteAgain = "get a new invitation with: meridian ctl region invite "

// Deps are what the service needs.
type Deps struct {
	Runner   store.Runner
	Stores   func(store.Tx) Store
	Registry *regions.Registry
	Audit    func(context.Context, store.Tx, access.Audit) error
	// Members asks a region's leader for the names of its members.
	Members func(ctx context.Context, region string) ([]string, error)
	Now     func() time.Time
	// Revocations reads a region's revoked certificates. It may be nil.
	Revocations func(ctx context.Context, tx store.Tx, region string) (identity.Revocations, error)

	// FetchKeys writes the key files of a region that another server has created. It may be nil.
	FetchKeys func(region string) error

	CA       *identity.CA
	Centre   *identity.Signer
	Keys     *KeyDir
	Validity time.Duration // of node certificates

	Cluster string
	Address string // where nodes reach the enrolment listener
	Link    string // where nodes reach the link
}

// Service is safe for concurrent use.
type Service struct{ Deps }

// Invited is the public part of an invitation. With the secret it makes a Token.
type Invited struct {
	Region    string    `json:"region"`
	Replaces  string    `json:"replaces,omitempty"`
	Address   string    `json:"address"`
	Authority string    `json:"ca_sha256"`
	ExpiresAt time.Time `json:"expires_at"`
	Created   bool      `json:"region_created"`
}

// InviteTx stores an invitation, and creates the region if it is new. The caller
// chooses the secret and passes only its hash, so the secret never reaches the
// audit log or a stored response.
func (s *Service) InviteTx(ctx context.Context, tx store.Tx, operator, region, replaces, hashHex string) (Invited, error) {
	hash, err := hex.DecodeString(hashHex)
	if err != nil || len(hash) != sha256.Size {
		return Invited{}, fault.Bad("secret_sha256", "", "this is not a SHA-256 hash", "send 64 hexadecimal digits")
	}
	if !identity.ValidName(region) || !identity.ValidName(region+"-9999") {
		return Invited{}, fault.Bad("region", region, "this is not a valid region name", "use 1 to 58 of a-z, 0-9 and hyphen, with no hyphen at either end")
	}
	out := Invited{Region: region, Replaces: replaces, Address: s.Address, Authority: identity.Fingerprint(s.CA.DER()),
		ExpiresAt: s.Now().Add(InvitationTTL).UTC().Truncate(time.Second)}
	_, err = s.Registry.Epoch(ctx, tx, "region", region)
	switch {
	case fault.Is(err, fault.NotFound):
		out.Created = true
		_, err = s.Registry.CreateTx(ctx, tx, region)
	case fault.Is(err, fault.Conflict):
		err = nil // a closed region needs nodes before it can get a new epoch
	}
	if err != nil {
		return Invited{}, err
	}
	if _, err := s.regionKeys(region); err != nil {
		return Invited{}, err
	}
	nodes, err := s.Stores(tx).Nodes(ctx, region)
	if err != nil {
		return Invited{}, err
	}
	if replaces != "" && replaces != ReplaceAll && find(nodes, replaces) == nil {
		return Invited{}, fault.Missing("replaces", replaces, "the node", "see the names in: meridian ctl region nodes "+region)
	}
	if replaces == ReplaceAll {
		replaces = replaceFirst + strconv.Itoa(len(nodes))
	}
	return out, s.Stores(tx).PutInvitation(ctx, Invitation{Hash: hash, Region: region, Replaces: replaces, InvitedBy: operator, ExpiresAt: out.ExpiresAt})
}

func (s *Service) regionKeys(region string) (RegionKeys, error) {
	keys, err := s.Keys.Read(region)
	if err != nil && s.FetchKeys != nil {
		if err := s.FetchKeys(region); err != nil {
			return keys, err
		}
		keys, err = s.Keys.Read(region)
	}
	if err != nil {
		return keys, fmt.Errorf("%w: %w", err, fault.New(fault.Conflict, "region", region, "the centre's key directory lacks this region's keys",
			"restore them from a backup; if the region was configured manually, add its nodes with meridian ctl edge add"))
	}
	return keys, nil
}

// JoinRequest redeems an invitation.
type JoinRequest struct {
	Secret    string `json:"secret"`
	PublicKey []byte `json:"public_key"` // PKIX DER
	Addresses
}

// Joined is all that a new node needs to start.
type Joined struct {
	Cluster     string     `json:"cluster"`
	Link        string     `json:"link"`
	Node        Node       `json:"node"`
	Peers       []Node     `json:"peers"` // the region's other nodes
	Certificate []byte     `json:"certificate"`
	Authority   []byte     `json:"authority"`
	Keys        RegionKeys `json:"keys"`
}

// Join enrols a node. The first node of a region founds it. A request that is
// repeated with the same key enrols nothing new, so a lost response does no harm.
func (s *Service) Join(ctx context.Context, from string, in JoinRequest) (Joined, error) {
	if err := in.validate(); err != nil {
		return Joined{}, err
	}
	if _, err := identity.ParsePublicKey(in.PublicKey); err != nil {
		return Joined{}, fault.Bad("public_key", "", "the key is not supported", "send an ECDSA P-256 key in PKIX DER")
	}
	return store.Run(ctx, s.Runner, "enrolment.join", func(ctx context.Context, tx store.Tx) (Joined, error) {
		invitation, err := s.Stores(tx).Invitation(ctx, hashOf(in.Secret))
		if errors.Is(err, store.ErrNotFound) {
			return Joined{}, fault.New(fault.Unauthenticated, "", "", "the centre does not know this invitation", inviteAgain+"NAME")
		}
		if err != nil {
			return Joined{}, err
		}
		nodes, err := s.Stores(tx).Nodes(ctx, invitation.Region)
		if err != nil {
			return Joined{}, err
		}
		node := find(nodes, invitation.UsedBy)
		switch {
		case node != nil && (!bytes.Equal(node.PublicKey, in.PublicKey) || node.Addresses != in.Addresses || node.ReplacedAt != nil):
			return Joined{}, fault.New(fault.Unauthenticated, "", "", "the invitation was already used by node "+node.Name, inviteAgain+invitation.Region)
		case s.Now().After(invitation.ExpiresAt):
			return Joined{}, fault.New(fault.Unauthenticated, "", "", "the invitation has expired", inviteAgain+invitation.Region)
		case node == nil:
			if node, err = s.enrol(ctx, tx, from, invitation, nodes, in); err != nil {
				return Joined{}, err
			}
		}
		// A repeated request must not fetch the region's keys for a node that was revoked meanwhile.
		if node.Name == invitation.UsedBy {
			if err := s.refuseRevoked(ctx, tx, identity.Node(node.Region, node.Name), node.EnrolledAt); err != nil {
				return Joined{}, err
			}
		}
		out := Joined{Cluster: s.Cluster, Link: s.Link, Node: *node, Peers: peersOf(nodes, node.Name), Authority: s.CA.Certificate()}
		if out.Keys, err = s.regionKeys(node.Region); err != nil {
			return Joined{}, err
		}
		out.Certificate, err = s.certify(node)
		return out, err
	})
}

// enrol records a new node and uses up the invitation. It marks replaced nodes
// in nodes too.
func (s *Service) enrol(ctx context.Context, tx store.Tx, from string, invitation Invitation, nodes []Node, in JoinRequest) (*Node, error) {
	rows, now := s.Stores(tx), s.Now().UTC()
	for i, old := range nodes {
		if old.ReplacedAt != nil || !invitation.replaces(old) {
			continue
		}
		nodes[i].ReplacedAt = &now
		if err := rows.PutNode(ctx, nodes[i]); err != nil {
			return nil, err
		}
	}
	peers := peersOf(nodes, "")
	for _, peer := range peers {
		if peer.Raft == in.Raft {
			return nil, fault.New(fault.Conflict, "raft", in.Raft, "node "+peer.Name+" has this address",
				"choose another --host, or "+inviteAgain+peer.Region+" --replace "+peer.Name)
		}
		if ipOf(peer.Raft).IsLoopback() != ipOf(in.Raft).IsLoopback() {
			return nil, fault.New(fault.Conflict, "raft", in.Raft,
				"this node and "+peer.Name+" at "+peer.Raft+" cannot reach each other, because one is on loopback",
				"start that one with --host and an address that other machines can reach")
		}
	}
	node := &Node{Region: invitation.Region, Name: invitation.Region + "-" + strconv.Itoa(len(nodes)+1), Addresses: in.Addresses, PublicKey: in.PublicKey,
		Founder: len(peers) == 0, Replaces: invitation.Replaces, EnrolledAt: now, CertificateEnds: now.Add(s.Validity)}
	if strings.HasPrefix(node.Replaces, replaceFirst) {
		node.Replaces = ""
		if node.Founder {
			node.Replaces = ReplaceAll
		}
	}
	invitation.UsedBy = node.Name
	after, err := json.Marshal(node)
	if err != nil {
		return nil, err
	}
	if err := rows.PutNode(ctx, *node); err != nil {
		return nil, err
	}
	if err := rows.PutInvitation(ctx, invitation); err != nil {
		return nil, err
	}
	return node, s.Audit(ctx, tx, access.Audit{
		Operator: invitation.InvitedBy, From: from, Action: "join", Object: "node/" + node.Name, Before: []byte("null"),
		After: after,
	})
}

func (s *Service) certify(n *Node) ([]byte, error) {
	return s.CA.CertifyAt(identity.Node(n.Region, n.Name), n.PublicKey, n.IssuedAt(), n.CertificateEnds, ipOf(n.API).String())
}

// Admitted is an admission and the nodes to present it to.
type Admitted struct {
	Admission identity.Admission `json:"admission"`
	Peers     []Node             `json:"peers"`
}

// Admit signs an admission for an enrolled node that has not been a member yet.
func (s *Service) Admit(ctx context.Context, who identity.ID) (Admitted, error) {
	nodes, err := s.Nodes(ctx, who.Region)
	if err != nil {
		return Admitted{}, err
	}
	node, err := enrolled(nodes, who)
	if err != nil {
		return Admitted{}, err
	}
	if node.RenewedAt != nil || s.Now().Sub(node.EnrolledAt) > joinWindow {
		return Admitted{}, fault.New(fault.Forbidden, "node", who.Node, "the node has been a member before, or enrolled more than 7 days ago",
			inviteAgain+who.Region+" --replace "+who.Node)
	}
	out := Admitted{Peers: peersOf(nodes, who.Node), Admission: identity.Admission{
		Region: node.Region, Node: node.Name, Raft: node.Raft, Replaces: node.Replaces, Expires: s.Now().Add(admissionTTL).Unix()}}
	err = out.Admission.Sign(s.Centre)
	return out, err
}

// Renewed is a node's new certificate.
type Renewed struct {
	Certificate []byte `json:"certificate"`
}

// Renew issues a new certificate for a node's key and records its addresses. The
// region's leader must confirm that the node is a member, because members can be
// removed while the centre is unreachable.
func (s *Service) Renew(ctx context.Context, who identity.ID, at Addresses) (Renewed, error) {
	return s.renew(ctx, who, nil, at)
}

func (s *Service) renew(ctx context.Context, who identity.ID, presented *x509.Certificate, at Addresses) (Renewed, error) {
	if err := at.validate(); err != nil {
		return Renewed{}, err
	}
	members, err := s.Members(ctx, who.Region)
	if err != nil {
		return Renewed{}, fmt.Errorf("%w: %w", err, fault.New(fault.Unavailable, "region", who.Region, "the region's leader did not confirm its members",
			"try again when the region is connected"))
	}
	return store.Run(ctx, s.Runner, "enrolment.renew", func(ctx context.Context, tx store.Tx) (Renewed, error) {
		nodes, err := s.Stores(tx).Nodes(ctx, who.Region)
		if err != nil {
			return Renewed{}, err
		}
		node, err := enrolled(nodes, who)
		if err != nil {
			return Renewed{}, err
		}
		if !slices.Contains(members, who.Node) {
			return Renewed{}, fault.New(fault.Forbidden, "node", who.Node, "the node is not a member of its region",
				inviteAgain+who.Region+" --replace "+who.Node)
		}
		issued := node.IssuedAt()
		if presented != nil {
			issued, node.PublicKey = identity.IssuedAt(presented), presented.RawSubjectPublicKeyInfo
		}
		if err := s.refuseRevoked(ctx, tx, who, issued); err != nil {
			return Renewed{}, err
		}
		now := s.Now().UTC()
		node.Addresses, node.RenewedAt, node.CertificateEnds = at, &now, now.Add(s.Validity)
		certificate, err := s.certify(node)
		if err != nil {
			return Renewed{}, err
		}
		return Renewed{certificate}, s.Stores(tx).PutNode(ctx, *node)
	})
}

// Nodes lists a region's enrolled nodes, replaced ones included.
func (s *Service) Nodes(ctx context.Context, region string) ([]Node, error) {
	return store.Read(ctx, s.Runner, "enrolment.nodes", func(ctx context.Context, tx store.Tx) ([]Node, error) {
		if _, err := s.Registry.GetTx(ctx, tx, "region", region); err != nil {
			return nil, err
		}
		nodes, err := s.Stores(tx).Nodes(ctx, region)
		if err != nil {
			return nil, err
		}
		revoked, err := s.revocations(ctx, tx, region)
		for i, n := range nodes {
			if r := revoked.Of(n.Name, n.IssuedAt()); r != nil {
				nodes[i].RevokedAt = &r.Until
			}
		}
		return nodes, err
	})
}

func enrolled(nodes []Node, who identity.ID) (*Node, error) {
	node := find(nodes, who.Node)
	if node == nil || node.ReplacedAt != nil {
		return nil, fault.New(fault.Forbidden, "node", who.Node, "the node was replaced or never enrolled", inviteAgain+who.Region)
	}
	return node, nil
}

func find(nodes []Node, name string) *Node {
	if i := slices.IndexFunc(nodes, func(n Node) bool { return n.Name == name }); i >= 0 {
		return &nodes[i]
	}
	return nil
}

// peersOf returns the nodes other than self that were not replaced.
func peersOf(nodes []Node, self string) []Node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return n.Name == self || n.ReplacedAt != nil })
}

// ipOf returns the IP of an address that was validated.
func ipOf(address string) netip.Addr { return netip.MustParseAddrPort(address).Addr() }
