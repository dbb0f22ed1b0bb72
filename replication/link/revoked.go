package link

import (
	"context"
	"crypto/x509"
	"fmt"
	"time"

	"meridian/replication/identity"
)

// RevocationList tells the server which certificates are revoked.
type RevocationList interface {
	// Revocations is called when a stream opens, and then once in each Heartbeat.
	Revocations(ctx context.Context, region string) (identity.Revocations, error)
}

// RevocationCounter is a RevocationList that knows when it may have changed. An open stream reads it only then.
type RevocationCounter interface {
	// Changes rises after each change of the list.
	Changes() uint64
}

// The remedies of a revoked certificate. The first tells the region that another of its nodes may connect.
const (
	remedyNodeRevoked   = "replace this node, or give it a new certificate (meridian certify)"
	remedyRegionRevoked = "give each node of the region a new certificate (meridian certify)"
)

// OnlyThisNode reports whether the centre refuses the node's certificate, and may accept another node's.
func (r *Refused) OnlyThisNode() bool {
	return r != nil && r.Code == CodeRevoked && r.Remedy == remedyNodeRevoked
}

// checkCertificate refuses the stream's certificate if it is revoked.
func (ss *serverSession) checkCertificate(ctx context.Context, c *x509.Certificate) (*Refused, error) {
	if ss.srv.cfg.Revoked == nil {
		return nil, nil
	}
	revoked, err := ss.srv.cfg.Revoked.Revocations(ctx, ss.region)
	if err != nil {
		return nil, fmt.Errorf("link: read the revoked certificates of region %s: %w", ss.region, err)
	}
	issued := identity.IssuedAt(c)
	if revoked.Of(ss.who.Node, issued) == nil {
		return nil, nil
	}
	refused := &Refused{Code: CodeRevoked, Detail: fmt.Sprintf("the certificate of %s is revoked", ss.who), Remedy: remedyNodeRevoked}
	if revoked.Of(identity.AllNodes, issued) != nil {
		refused.Remedy = remedyRegionRevoked
	}
	return refused, nil
}

// watchCertificate ends the stream when its certificate is revoked, which any server of the centre may
// have done. It does not wait for the peer to read the refusal: the next Hello gets it.
func (ss *serverSession) watchCertificate(c *x509.Certificate) {
	look := time.NewTicker(ss.srv.cfg.Heartbeat)
	defer look.Stop()
	counter, counts := ss.srv.cfg.Revoked.(RevocationCounter)
	var checked, changes uint64
	for known := false; ; {
		select {
		case <-look.C:
		case <-ss.ctx.Done():
			return
		}
		if counts {
			if changes = counter.Changes(); known && changes == checked {
				continue
			}
		}
		refused, err := ss.checkCertificate(ss.ctx, c)
		if refused != nil {
			ss.cancel(refused)
			return
		}
		known, checked = err == nil, changes // while the database is unreachable, the stream carries nothing either
	}
}
