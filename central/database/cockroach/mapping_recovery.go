package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/regions/recovery"
	"meridian/internal/pure/feed"
)

type recoveryStore struct{ *tx }

// Recovery returns the Store of central/core/regions/recovery for a transaction.
func (db *DB) Recovery(t store.Tx) recovery.Store { return recoveryStore{db.in(t)} }

func (t recoveryStore) Mark(ctx context.Context, region string) (recovery.Mark, error) {
	found, err := rows(ctx, t.tx, "feed's mark", pgx.RowToStructByPos[recovery.Mark], `SELECT sent, diverged FROM feed_marks WHERE region = $1`, region)
	if len(found) == 0 {
		return recovery.Mark{}, err
	}
	return found[0], err
}

func (t recoveryStore) SetMark(ctx context.Context, region string, m recovery.Mark) error {
	_, err := t.exec(ctx, "mark the feed", `INSERT INTO feed_marks (region, sent, diverged) VALUES ($1, $2, $3)
		ON CONFLICT (region) DO UPDATE SET sent = excluded.sent, diverged = excluded.diverged`, region, int64(m.Sent), m.Diverged)
	return err
}

func (t recoveryStore) Unsent(ctx context.Context, region string, after uint64) ([]recovery.Unsent, error) {
	return rows(ctx, t.tx, "unsent feed rows", pgx.RowToStructByPos[recovery.Unsent], `SELECT f.number, f.kind, f.entity, f.version,
			coalesce(o.status <> 'open', s.closed_at <> 0 OR s.home <> f.region, false)
		FROM feed_rows AS f LEFT JOIN orders AS o ON f.kind = 'order' AND o.id = f.entity
			LEFT JOIN subscriptions AS s ON f.kind = 'subscription' AND s.id = f.entity
		WHERE f.region = $1 AND f.number > $2
		UNION ALL SELECT 0::INT8, kind, entity, version, false FROM feed_pending WHERE region = $1`, region, int64(after))
}

func (t recoveryStore) Versions(ctx context.Context, region string, kind feed.Kind, id string) (map[uint64][]byte, error) {
	found, err := rows(ctx, t.tx, "versions of an entity", func(r pgx.CollectableRow) (v feed.Row, err error) {
		return v, r.Scan(&v.Version, &v.Body)
	}, `SELECT version, body FROM feed_rows WHERE region = $1 AND kind = $2 AND entity = $3
		UNION ALL SELECT version, body FROM feed_pending WHERE region = $1 AND kind = $2 AND entity = $3`, region, string(kind), id)
	out := make(map[uint64][]byte, len(found))
	for _, v := range found {
		out[v.Version] = v.Body
	}
	return out, err
}

func (t recoveryStore) Vacate(ctx context.Context, region string, after, n uint64, filler feed.Row) error {
	// The rows pass through negative numbers, because the key is checked row by row.
	if _, err := t.exec(ctx, "lift feed rows", `UPDATE feed_rows SET number = -number WHERE region = $1 AND number > $2`, region, int64(after)); err != nil {
		return err
	}
	if _, err := t.exec(ctx, "renumber feed rows", `UPDATE feed_rows SET number = $2::INT8 - number
		WHERE region = $1 AND number < 0`, region, int64(n)); err != nil {
		return err
	}
	if _, err := t.exec(ctx, "fill the feed", `INSERT INTO feed_rows (region, number, kind, entity, version, body)
		SELECT $1::TEXT, g.n, $2::TEXT, $3::TEXT, g.n, $4::BYTEA FROM generate_series($5::INT8, $6::INT8) AS g (n)`,
		region, string(filler.Kind), filler.ID, filler.Body, int64(after+1), int64(after+n)); err != nil {
		return err
	}
	return t.execN(ctx, 1, store.ErrNotFound, "move the feed's head", `UPDATE feed_heads SET last = last + $2::INT8 WHERE region = $1`, region, int64(n))
}

func (t recoveryStore) Report(ctx context.Context, in []recovery.Finding) error {
	_, err := t.exec(ctx, "report findings", `INSERT INTO restore_findings (region, kind, subject, detail, at_us)
		SELECT region, kind, subject, detail, at_us
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::INT8[]) AS t (region, kind, subject, detail, at_us)
		ON CONFLICT (region, kind, subject) DO UPDATE SET detail = excluded.detail, at_us = excluded.at_us, reviewed = false`,
		column(in, func(f recovery.Finding) string { return f.Region }), column(in, func(f recovery.Finding) string { return f.Kind }),
		column(in, func(f recovery.Finding) string { return f.Subject }), column(in, func(f recovery.Finding) string { return f.Detail }),
		column(in, func(f recovery.Finding) int64 { return f.At }))
	return err
}

func (t recoveryStore) WithLogin(ctx context.Context, login string) ([]accounts.Subscription, error) {
	return rows(ctx, t.tx, "subscription of a login", scanSubscription,
		`SELECT `+subscriptionColumns+` FROM subscriptions WHERE login = $1`, login)
}

func (t recoveryStore) SaveLogin(ctx context.Context, s accounts.Subscription) error {
	_, err := t.exec(ctx, "save login", `UPDATE subscriptions SET login = $2, address = $3 WHERE id = $1`,
		s.ID, s.Login, s.Address)
	return err
}
