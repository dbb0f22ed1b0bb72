package cockroach

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"meridian/internal/pure/tariff"
)

// Cashbacks implements payments.CashbackStore.
func (t paymentStore) Cashbacks(ctx context.Context, accounts []string) (map[string]tariff.Percent, error) {
	type cashback struct {
		Account string
		Share   int64
	}
	found, err := rows(ctx, t.tx, "cashbacks", pgx.RowToStructByPos[cashback],
		`SELECT account, share FROM cashbacks WHERE account = ANY($1::TEXT[])`, accounts)
	shares := make(map[string]tariff.Percent, len(found))
	for _, c := range found {
		shares[c.Account] = tariff.Percent(c.Share)
	}
	return shares, err
}

// InsertCashbacks implements payments.CashbackStore.
func (t paymentStore) InsertCashbacks(ctx context.Context, shares map[string]tariff.Percent) error {
	accounts := slices.Sorted(maps.Keys(shares))
	values := make([]int64, len(accounts))
	for i, account := range accounts {
		values[i] = int64(shares[account])
	}
	return t.later(ctx, "insert cashbacks", `INSERT INTO cashbacks (account, share)
		SELECT account, share FROM unnest($1::TEXT[], $2::INT8[]) AS t (account, share)`, accounts, values)
}

// DeleteCashbacks implements payments.CashbackStore.
func (t paymentStore) DeleteCashbacks(ctx context.Context, accounts []string) error {
	return t.later(ctx, "delete cashbacks", `DELETE FROM cashbacks WHERE account = ANY($1::TEXT[])`, accounts)
}
