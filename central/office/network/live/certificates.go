package live

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/regions/enrolment"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/web"
	"meridian/replication/identity"
)

// RevokePath is the route that revokes certificates.
const RevokePath = "/v1/regions/revoke-certificate"

// CertificateRevocation asks to revoke the certificates of a node or a region.
type CertificateRevocation struct {
	Region string `flag:",required" help:"the region's {name}" json:"region" minLength:"1"`
	Node   string `doc:"A node's name, or all for every certificate of the region." flag:",required" help:"the node's {name}, or \"all\"" json:"node" minLength:"1"`
	Reason string `doc:"For the audit log." flag:",required" help:"{text} for the audit log" json:"reason" maxLength:"1000" minLength:"1"`
}

// RevokedCertificates are the certificates of a node, or of all nodes, that were issued up to a time.
type RevokedCertificates struct {
	Region      string    `json:"region"`
	Node        string    `doc:"A node's name, or all." json:"node"`
	IssuedUntil time.Time `doc:"Certificates that were issued later are valid." json:"issued_until"`
}

// RevocationsChanged is the probe of changes to any region's revoked certificates.
func RevocationsChanged() feature.Probe { return regionsettings.Changed(identity.RevocationKind) }

// Revocations returns a region's revoked certificates.
func Revocations(ctx context.Context, tx store.Tx, region string) (identity.Revocations, error) {
	items, err := regionsettings.List[identity.Revocation](ctx, tx, identity.RevocationKind)
	revoked := identity.Revocations{}
	for _, item := range items {
		if item.Region == region {
			revoked[item.Key] = &item.Value
		}
	}
	return revoked, err
}

func (s service) listRevoked(ctx context.Context, region string) ([]RevokedCertificates, error) {
	return store.Read(ctx, s.DB, "network.revoked", func(ctx context.Context, tx store.Tx) (list []RevokedCertificates, err error) {
		revoked, err := Revocations(ctx, tx, region)
		for _, node := range slices.Sorted(maps.Keys(revoked)) {
			list = append(list, RevokedCertificates{region, node, revoked[node].Until})
		}
		return list, err
	})
}

func (s service) revokeCertificate(ctx context.Context, tx store.Tx, c *api.Call, in CertificateRevocation) (out RevokedCertificates, err error) {
	if _, err := s.Core.Registry.GetTx(ctx, tx, "region", in.Region); err != nil {
		return out, err
	}
	if strings.TrimSpace(in.Reason) == "" {
		return out, fault.Bad("reason", in.Reason, "the reason is empty", "say why the certificate is revoked")
	}
	nodes, err := s.DB.Enrolment(tx).Nodes(ctx, in.Region)
	if err != nil {
		return out, err
	}
	if in.Node != identity.AllNodes && !slices.ContainsFunc(nodes, func(n enrolment.Node) bool { return n.Name == in.Node }) {
		// The centre has no list of the nodes of a manually configured region.
		if len(nodes) > 0 || !identity.ValidName(in.Node) {
			return out, fault.Missing("node", in.Node, "the node", "see the names in: meridian ctl region nodes "+in.Region)
		}
	}
	earlier, err := Revocations(ctx, tx, in.Region)
	if err != nil {
		return out, err
	}
	// Other servers' clocks may be ahead. Reading the nodes also makes a concurrent renewal conflict.
	times := []time.Time{time.Now()} // certificates follow the real clock //meridian:wallclock
	for _, n := range nodes {
		times = append(times, n.IssuedAt())
	}
	if old := earlier[in.Node]; old != nil {
		times = append(times, old.Until)
	}
	out = RevokedCertificates{in.Region, in.Node, slices.MaxFunc(times, time.Time.Compare).UTC()}
	c.Object, c.After = "region/"+in.Region, struct {
		RevokedCertificates
		Reason string `json:"reason"`
	}{out, in.Reason}
	ref := regionsettings.Ref{Kind: identity.RevocationKind, Region: in.Region, Key: in.Node}
	return out, regionsettings.Put(ctx, s.Env, tx, ref, identity.Revocation{Until: out.IssuedUntil})
}

func revokeCertificatePage(r *console.Request) error {
	region, f := r.Param("name"), r.Form
	if r.Submitted() && f.Require(r, "node", "reason") && r.Submit(RevokePath, CertificateRevocation{region, f.Get("node"), f.Get("reason")}, nil) {
		return r.Redirect(regionPath(region), web.T(r, "The certificate was revoked."))
	}
	if _, err := regionFilter(r, region); err != nil {
		return err
	}
	var enrolled api.List[enrolment.Node]
	var options []web.Option
	// Without enrolled nodes, the name is typed.
	if r.Get(web.Path("/v1/regions", region, "nodes"), &enrolled) == nil && len(enrolled.Items) > 0 {
		options = []web.Option{{}}
		for _, n := range enrolled.Items {
			options = append(options, web.Options(n.Name)...)
		}
		options = append(options, web.Option{Value: identity.AllNodes, Label: web.T(r, "All nodes of the region")})
	}
	title := web.T(r, "Revoke a certificate")
	return r.Render(title, revokeCertificateView(title, f, region, options))
}

func revokedColumns(ctx context.Context) []web.Column[RevokedCertificates] {
	return []web.Column[RevokedCertificates]{
		{Title: web.T(ctx, "Node"), Cell: func(c RevokedCertificates) web.Cell {
			if c.Node == identity.AllNodes {
				return web.Text(web.T(ctx, "All nodes of the region"))
			}
			return web.ID(c.Node)
		}},
		{Title: web.T(ctx, "Revoked if issued before"), Cell: func(c RevokedCertificates) web.Cell { return web.TimeCell(web.RealTime(ctx), c.IssuedUntil) }},
	}
}
