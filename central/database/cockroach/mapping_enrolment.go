package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/regions/enrolment"
)

type enrolmentStore struct{ *tx }

// Enrolment returns the store of invitations and nodes within a transaction.
func (db *DB) Enrolment(t store.Tx) enrolment.Store { return enrolmentStore{db.in(t)} }

const (
	invitationColumns = `hash, region, replaces, invited_by, expires_at, used_by`
	nodeColumns       = `region, name, raft, forward_address, gossip, api, api_tls, public_key, founder, replaces, ` +
		`enrolled_at, renewed_at, certificate_ends, replaced_at`
)

func (t enrolmentStore) PutInvitation(ctx context.Context, i enrolment.Invitation) error {
	// A used invitation stays used, also if its hash is submitted again.
	_, err := t.exec(ctx, "save an invitation", `INSERT INTO invitations (`+invitationColumns+`) VALUES ($1, $2, $3, $4, $5, $6)
		ON CONFLICT (hash) DO UPDATE SET used_by = excluded.used_by WHERE invitations.used_by = ''`,
		i.Hash, i.Region, i.Replaces, i.InvitedBy, i.ExpiresAt, i.UsedBy)
	return err
}

func (t enrolmentStore) Invitation(ctx context.Context, hash []byte) (enrolment.Invitation, error) {
	return row(ctx, t.tx, "invitation", pgx.RowToStructByName[enrolment.Invitation], `SELECT `+invitationColumns+` FROM invitations WHERE hash = $1`, hash)
}

func (t enrolmentStore) PutNode(ctx context.Context, n enrolment.Node) error {
	_, err := t.exec(ctx, "save a node", `INSERT INTO region_nodes (`+nodeColumns+`) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14)
		ON CONFLICT (region, name) DO UPDATE SET raft = excluded.raft, forward_address = excluded.forward_address, gossip = excluded.gossip, api = excluded.api,
			api_tls = excluded.api_tls, public_key = excluded.public_key,
			renewed_at = excluded.renewed_at, certificate_ends = excluded.certificate_ends, replaced_at = excluded.replaced_at`,
		n.Region, n.Name, n.Raft, n.Forward, n.Gossip, n.API, n.APITLS, n.PublicKey, n.Founder, n.Replaces,
		n.EnrolledAt, n.RenewedAt, n.CertificateEnds, n.ReplacedAt)
	return err
}

func (t enrolmentStore) Nodes(ctx context.Context, region string) ([]enrolment.Node, error) {
	return rows(ctx, t.tx, "nodes of a region", pgx.RowToStructByPos[enrolment.Node],
		`SELECT `+nodeColumns+` FROM region_nodes WHERE region = $1 ORDER BY enrolled_at, name`, region)
}
