package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

var (
	_ ledger.MovementStore = ledgerStore{}
	_ buckets.BatchStore   = bucketStore{}
)

const movementColumns = `id, key, account, unit, kind, amount, at_us, reason`

func scanMovement(r pgx.CollectableRow) (m ledger.Movement, err error) {
	var unit string
	var amount int64
	err = r.Scan(&m.ID, &m.Key, &m.Account, &unit, &m.Kind, &amount, &m.At, &m.Reason)
	m.Unit, m.Amount = journal.Unit(unit), money.Amount(amount)
	return m, err
}

func (t ledgerStore) InsertMovements(ctx context.Context, in []ledger.Movement) error {
	_, err := t.exec(ctx, "insert movements", `INSERT INTO centre_movements (`+movementColumns+`) SELECT `+movementColumns+`
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[], $4::TEXT[], $5::TEXT[], $6::INT8[], $7::INT8[], $8::TEXT[]) AS t (`+movementColumns+`)`,
		column(in, func(m ledger.Movement) string { return m.ID }), column(in, func(m ledger.Movement) string { return m.Key }),
		column(in, func(m ledger.Movement) string { return m.Account }), column(in, func(m ledger.Movement) string { return string(m.Unit) }),
		column(in, func(m ledger.Movement) string { return m.Kind }), column(in, func(m ledger.Movement) int64 { return int64(m.Amount) }),
		column(in, func(m ledger.Movement) int64 { return m.At }), column(in, func(m ledger.Movement) string { return m.Reason }))
	return err
}

func (t ledgerStore) Movements(ctx context.Context, ids []string) ([]ledger.Movement, error) {
	return rows(ctx, t.tx, "movements", scanMovement, `SELECT `+movementColumns+` FROM centre_movements WHERE id = ANY($1::TEXT[]) ORDER BY id`, ids)
}

func (t ledgerStore) MovementsOf(ctx context.Context, account string, from, to int64, limit int) ([]ledger.Movement, error) {
	return rows(ctx, t.tx, "movements of an account", scanMovement, `SELECT `+movementColumns+` FROM centre_movements
		WHERE account = $1 AND at_us >= $2 AND at_us < $3 ORDER BY at_us, id LIMIT $4`, account, from, to, limit)
}

func (t ledgerStore) MovementSums(ctx context.Context, account string, before int64) (map[string]money.Amount, error) {
	out := map[string]money.Amount{}
	_, err := rows(ctx, t.tx, "movements before", func(r pgx.CollectableRow) (kind string, err error) {
		var sum int64
		err = r.Scan(&kind, &sum)
		out[kind] = money.Amount(sum)
		return kind, err
	}, `SELECT kind, sum(amount)::INT8 FROM centre_movements WHERE account = $1 AND at_us < $2 GROUP BY kind`, account, before)
	return out, err
}

func (t ledgerStore) Sums(ctx context.Context, codes []string) ([]ledger.Balance, error) {
	return rows(ctx, t.tx, "sums of accounts", func(r pgx.CollectableRow) (b ledger.Balance, err error) {
		var unit string
		err = r.Scan(&b.Account, &unit, &b.Amount)
		b.Unit = journal.Unit(unit)
		return b, err
	}, `SELECT account, unit, greatest(least(sum(amount), 1152921504606846976), -1152921504606846976)::INT8
		FROM ledger_balances WHERE account = ANY($1::TEXT[]) GROUP BY account, unit`, codes)
}

func (t bucketStore) Buckets(ctx context.Context, ids []string) ([]buckets.Bucket, error) {
	return rows(ctx, t.tx, "buckets without leases", scanBucket, `SELECT `+bucketRead+` FROM buckets WHERE id = ANY($1::TEXT[]) ORDER BY id`, ids)
}

func (t bucketStore) InsertClaims(ctx context.Context, in []buckets.Claim) error {
	return importStore(t).InsertClaims(ctx, in)
}
