package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/accounts/imports"
	"meridian/central/core/buckets"
)

type importStore struct{ *tx }

// Imports returns the import queries of a transaction.
func (db *DB) Imports(t store.Tx) imports.Store { return importStore{db.in(t)} }

func (t importStore) SubscriptionsByLogin(ctx context.Context, logins []string) ([]accounts.Subscription, error) {
	return rows(ctx, t.tx, "subscriptions by login", scanSubscription,
		`SELECT `+subscriptionColumns+` FROM subscriptions WHERE login = ANY($1::TEXT[])`, logins)
}

func (t importStore) Claims(ctx context.Context, ids []string) ([]buckets.Claim, error) {
	return rows(ctx, t.tx, "claims by id", scanClaim, `SELECT `+claimColumns+` FROM claims WHERE id = ANY($1::TEXT[])`, ids)
}

func (t importStore) InsertClaims(ctx context.Context, in []buckets.Claim) error {
	if len(in) == 0 {
		return nil
	}
	_, err := t.exec(ctx, "insert claims", `INSERT INTO claims (`+claimColumns+`)
		SELECT `+claimColumns+` FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::TEXT[],
		$7::INT8[], $8::INT8[], $9::INT8[], $10::TEXT[])
			AS t (`+claimColumns+`)`,
		column(in, func(c buckets.Claim) string { return c.Bucket }), column(in, func(c buckets.Claim) string { return c.ID }),
		column(in, func(c buckets.Claim) string { return c.Account }), column(in, func(c buckets.Claim) string { return string(c.Unit) }),
		column(in, func(c buckets.Claim) string { return string(c.Kind) }), column(in, func(c buckets.Claim) string { return c.Payment }),
		column(in, func(c buckets.Claim) int64 { return c.Amount }), column(in, func(c buckets.Claim) int64 { return c.Served }),
		column(in, func(c buckets.Claim) int64 { return c.At }), column(in, func(c buckets.Claim) string { return c.Reason }))
	return err
}

func (t importStore) OfferingIDs(ctx context.Context, limit int) ([]string, error) {
	return rows(ctx, t.tx, "offering ids", pgx.RowTo[string], `SELECT DISTINCT id FROM offerings ORDER BY id LIMIT $1`, limit)
}

func (t importStore) ReleaseLogins(ctx context.Context, owners []string) error {
	_, err := t.exec(ctx, "release logins", `UPDATE subscriptions SET login = 'rolled-back.' || id, address = ''
		WHERE account = ANY($1::TEXT[]) AND terminated AND login <> 'rolled-back.' || id`, owners)
	return err
}
