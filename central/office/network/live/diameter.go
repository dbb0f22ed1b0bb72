package live

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/diameter/peer"
)

// DiameterPeer says whether a NAS is served over Diameter, and how.
type DiameterPeer struct {
	ID  string `json:"-" path:"id"`
	Off bool   `doc:"The NAS is no Diameter peer. Setting it deletes the other fields." json:"off,omitempty"`
	peer.Peer
}

func (s service) diameterRoutes() {
	regionsettings.OfNAS(s.Env, peer.Kind, nil)
	op := api.Op{Path: "/v1/nas/{id}/diameter", ID: "get-nas-diameter", Summary: "Get a NAS's Diameter settings", Tag: "Network",
		Permission: access.NetworkRead, Scope: api.ByRef, Refs: api.Refs{"id": api.NASRef}}
	readtx.Get(s.Env, op, s.getDiameter)
	op.ID, op.Summary, op.Permission = "set-nas-diameter", "Make a NAS a Diameter peer, and set its rating groups", access.NASWrite
	op.Description = "It replaces all of the NAS's Diameter settings. The region's nodes open their Diameter ports with the first peer."
	api.Post(s.API, op, s.setDiameter)
}

func peerRef(n NAS) regionsettings.Ref {
	return regionsettings.Ref{Kind: peer.Kind, Region: n.Region, Key: n.ID}
}

func (s service) getDiameter(ctx context.Context, tx store.Tx, c *api.Call, in nasRequest) (DiameterPeer, error) {
	n, err := s.getNAS(ctx, tx, c, in)
	if err != nil {
		return DiameterPeer{}, err
	}
	return diameterOf(ctx, tx, n)
}

func diameterOf(ctx context.Context, tx store.Tx, n NAS) (DiameterPeer, error) {
	stored, err := regionsettings.Get[peer.Peer](ctx, tx, peerRef(n))
	if stored == nil {
		return DiameterPeer{Off: true}, err
	}
	return DiameterPeer{Peer: *stored}, err
}

func (s service) setDiameter(ctx context.Context, tx store.Tx, c *api.Call, in DiameterPeer) (DiameterPeer, error) {
	n, err := s.getNAS(ctx, tx, c, nasRequest{in.ID})
	if err != nil {
		return in, err
	}
	before, err := diameterOf(ctx, tx, n)
	if err != nil {
		return in, err
	}
	if c.Object, c.Before = "nas/"+n.ID, before; in.Off {
		return DiameterPeer{Off: true}, regionsettings.Delete(ctx, s.Env, tx, peerRef(n))
	}
	if err := checkPeer(in.Peer); err != nil {
		return in, err
	}
	if before.Off {
		before.Realm = peer.OwnRealm
		before.APNs = []peer.APNRule{{APN: "ims", Service: peer.Exempt}, {APN: "sos", Service: peer.Exempt}}
	}
	in.Realm = cmp.Or(in.Realm, before.Realm)
	if in.APNs == nil {
		in.APNs = before.APNs
	}
	return in, regionsettings.Put(ctx, s.Env, tx, peerRef(n), in.Peer)
}

var domainName = regexp.MustCompile(`^[\w.-]{1,199}$`)

func checkPeer(p peer.Peer) error {
	var c fault.Collector
	service := func(field, name string) {
		c.Need(len(name) <= 64 && name == strings.TrimSpace(name) && !strings.ContainsFunc(name, unicode.IsControl), field, name,
			"the service is over 64 bytes long, or has control characters or spaces around it", "write it as the offering does, such as voice")
	}
	service("events", p.Events)
	for i, g := range p.RatingGroups {
		service("rating_groups", g.Service)
		twice := slices.ContainsFunc(p.RatingGroups[:i], func(other peer.RatingGroup) bool { return other.Group == g.Group })
		c.Need(!twice, "rating_groups", fmt.Sprint(g.Group), "a rating group is listed twice", "give each group one service")
	}
	c.Need(p.Realm == "" || p.Realm == peer.OwnRealm || domainName.MatchString(p.Realm), "realm", p.Realm,
		"the realm is not a domain name", "write it as example.net, or * for the peer's own")
	listed := map[string]bool{}
	for _, rule := range p.APNs {
		name := peer.APN(rule.APN)
		service("apns", rule.Service)
		c.Need(domainName.MatchString(name) && !listed[name], "apns", rule.APN,
			"an APN is malformed or listed twice", "write each once, with letters, digits, dots and hyphens")
		listed[name] = true
	}
	return c.Err()
}

// diameterPeers returns the ids of a region's peers.
func (s service) diameterPeers(ctx context.Context, region string) ([]string, error) {
	return store.Read(ctx, s.DB, "network.diameter", func(ctx context.Context, tx store.Tx) (ids []string, err error) {
		items, err := regionsettings.List[struct{}](ctx, tx, peer.Kind)
		for _, item := range items {
			if item.Region == region {
				ids = append(ids, item.Key)
			}
		}
		return ids, err
	})
}
