package nocaccess

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

func loadSent(ctx context.Context, tx store.Tx, users []string) ([]sent, error) {
	return db.Rows[sent](ctx, tx, "regional grants", `SELECT user_id, region, kind, secret_hash, issued_at, expires_at, body, version
		FROM regional_grants WHERE user_id = ANY($1::TEXT[]) ORDER BY user_id, region, kind`, users)
}

func saveSent(ctx context.Context, tx store.Tx, rows []sent) error {
	_, err := db.Exec(ctx, tx, "save regional grants", `INSERT INTO regional_grants (user_id, region, kind, secret_hash, issued_at, expires_at, body, version)
		SELECT user_id, region, kind, secret_hash, issued_at, expires_at, body, version
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::BYTEA[], $5::TIMESTAMPTZ[], $6::TIMESTAMPTZ[], $7::BYTEA[], $8::INT8[])
			AS g (user_id, region, kind, secret_hash, issued_at, expires_at, body, version)
		ON CONFLICT (user_id, region, kind) DO UPDATE SET secret_hash = excluded.secret_hash, issued_at = excluded.issued_at,
			expires_at = excluded.expires_at, body = excluded.body, version = excluded.version`,
		db.Column(rows, func(s sent) string { return s.UserID }), db.Column(rows, func(s sent) string { return s.Region }),
		db.Column(rows, func(s sent) string { return string(s.Kind) }), db.Column(rows, func(s sent) []byte { return s.SecretHash }),
		db.Column(rows, func(s sent) *time.Time { return s.IssuedAt }), db.Column(rows, func(s sent) *time.Time { return s.ExpiresAt }),
		db.Column(rows, func(s sent) []byte { return s.Body }), db.Column(rows, func(s sent) int64 { return s.Version }))
	return err
}
