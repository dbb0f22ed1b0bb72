package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/auditchain"
)

type chainStore struct{ *tx }

// AuditChain returns the audit chain's Store for a transaction.
func (db *DB) AuditChain(t store.Tx) auditchain.Store { return chainStore{db.in(t)} }

func (t chainStore) Head(ctx context.Context) (auditchain.Head, error) {
	return row(ctx, t.tx, "head of the audit chain", func(r pgx.CollectableRow) (h auditchain.Head, err error) {
		err = r.Scan(&h.Base.Seq, &h.Base.MAC, &h.Last.Seq, &h.Last.MAC, &h.ExpiredBefore, &h.MAC)
		return h, err
	}, `SELECT base_seq, base_mac, last_seq, last_mac, expired_before_us, mac FROM audit_chain_head WHERE id = 1`)
}

func (t chainStore) SaveHead(ctx context.Context, old []byte, h auditchain.Head) error {
	args := []any{h.Base.Seq, h.Base.MAC, h.Last.Seq, h.Last.MAC, h.ExpiredBefore, h.MAC}
	if old == nil {
		return t.execN(ctx, 1, store.ErrConflict, "start the audit chain", `INSERT INTO audit_chain_head
			(id, base_seq, base_mac, last_seq, last_mac, expired_before_us, mac) VALUES (1, $1, $2, $3, $4, $5, $6) ON CONFLICT (id) DO NOTHING`, args...)
	}
	return t.execN(ctx, 1, store.ErrConflict, "save the head of the audit chain", `UPDATE audit_chain_head
		SET base_seq = $1, base_mac = $2, last_seq = $3, last_mac = $4, expired_before_us = $5, mac = $6 WHERE id = 1 AND mac = $7`, append(args, old)...)
}

func (t chainStore) Links(ctx context.Context, after int64, limit int) ([]auditchain.Link, error) {
	return rows(ctx, t.tx, "links of the audit chain", pgx.RowToStructByPos[auditchain.Link],
		`SELECT seq, audit_id, at_us, digest, mac FROM audit_chain WHERE seq > $1 ORDER BY seq LIMIT $2`, after, limit)
}

func linkedIDs(links []auditchain.Link) []string {
	return column(links, func(l auditchain.Link) string { return l.RowID })
}

func (t chainStore) Append(ctx context.Context, links []auditchain.Link) error {
	seqs, ids := column(links, func(l auditchain.Link) int64 { return l.Seq }), linkedIDs(links)
	_, err := t.exec(ctx, "extend the audit chain", `INSERT INTO audit_chain (seq, audit_id, at_us, digest, mac)
		SELECT seq, audit_id, at_us, digest, mac
		FROM unnest($1::INT8[], $2::TEXT[], $3::INT8[], $4::BYTEA[], $5::BYTEA[]) AS t (seq, audit_id, at_us, digest, mac)`,
		seqs, ids, column(links, func(l auditchain.Link) int64 { return l.At }),
		column(links, func(l auditchain.Link) []byte { return l.Digest }), column(links, func(l auditchain.Link) []byte { return l.MAC }))
	if err != nil {
		return err
	}
	_, err = t.exec(ctx, "mark audit rows as sealed", `UPDATE audit_log AS a SET chain_seq = d.seq
		FROM unnest($1::INT8[], $2::TEXT[]) AS d (seq, id) WHERE a.id = d.id`, seqs, ids)
	return err
}

func (t chainStore) DeleteLinks(ctx context.Context, after, last int64) error {
	_, err := t.exec(ctx, "delete expired links of the audit chain", `DELETE FROM audit_chain WHERE seq > $1 AND seq <= $2`, after, last)
	return err
}

func (t chainStore) Rows(ctx context.Context, links []auditchain.Link) ([]access.Audit, error) {
	return rows(ctx, t.tx, "sealed audit rows", scanAudit,
		`SELECT id, at_us, operator, origin, action, object, before, after FROM audit_log WHERE id = ANY($1::TEXT[])`, linkedIDs(links))
}

func (t chainStore) Redaction(ctx context.Context, rowID string) ([]byte, error) {
	return row(ctx, t.tx, "redaction of an audit row", pgx.RowTo[[]byte], `SELECT redaction FROM audit_log WHERE id = $1`, rowID)
}

func (t chainStore) Unsealed(ctx context.Context, limit int) ([]access.Audit, error) {
	return rows(ctx, t.tx, "unsealed audit rows", scanAudit,
		`SELECT id, at_us, operator, origin, action, object, before, after FROM audit_log WHERE chain_seq = 0 ORDER BY at_us, id LIMIT $1`, limit)
}

func (t chainStore) CountUnsealed(ctx context.Context) (int64, error) {
	return row(ctx, t.tx, "number of unsealed audit rows", pgx.RowTo[int64], `SELECT count(*) FROM audit_log WHERE chain_seq = 0`)
}

func (t chainStore) Unlinked(ctx context.Context, limit int) ([]string, error) {
	return rows(ctx, t.tx, "audit rows without a link", pgx.RowTo[string], `SELECT a.id FROM audit_log AS a WHERE a.chain_seq <> 0
		AND NOT EXISTS (SELECT 1 FROM audit_chain AS c WHERE c.seq = a.chain_seq AND c.audit_id = a.id) LIMIT $1`, limit)
}
