package cockroach

import (
	"context"

	"github.com/jackc/pgx/v5"

	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
)

func (t ledgerStore) InsertLapses(ctx context.Context, in []ledger.Lapse) error {
	_, err := t.exec(ctx, "insert lapses", `INSERT INTO lapses (account, at_us, source, unit, amount)
		SELECT account, at_us, source, unit, amount FROM unnest($1::TEXT[], $2::INT8[], $3::TEXT[], $4::TEXT[], $5::INT8[]) AS t (account, at_us, source, unit, amount)`,
		column(in, func(l ledger.Lapse) string { return l.Account }), column(in, func(l ledger.Lapse) int64 { return l.At }),
		column(in, func(l ledger.Lapse) string { return l.Source }), column(in, func(l ledger.Lapse) string { return string(l.Unit) }),
		column(in, func(l ledger.Lapse) int64 { return l.Amount }))
	return err
}

func (t ledgerStore) LapsedBefore(ctx context.Context, account string, unit journal.Unit, before int64) (int64, error) {
	return row(ctx, t.tx, "lapses before", pgx.RowTo[int64], `SELECT coalesce(sum(amount), 0)::INT8 FROM lapses WHERE account = $1 AND unit = $2 AND at_us < $3`,
		account, string(unit), before)
}

func (t ledgerStore) LapsesOf(ctx context.Context, account string, from, to int64, limit int) ([]ledger.Lapse, error) {
	return rows(ctx, t.tx, "lapses of an account", func(r pgx.CollectableRow) (l ledger.Lapse, err error) {
		l.Account = account
		return l, r.Scan(&l.At, &l.Source, &l.Unit, &l.Amount)
	}, `SELECT at_us, source, unit, amount FROM lapses WHERE account = $1 AND at_us >= $2 AND at_us < $3 ORDER BY at_us, source LIMIT $4`, account, from, to, limit)
}
