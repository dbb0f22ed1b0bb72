package branches

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/payments/bank"
)

// succeed gives accounts that move a second time the number and the known payers of their first move. The earlier
// account keeps only its records: see payref.NotReplaced.
func (l *loader) succeed(ctx context.Context, tx store.Tx, units []unit) error {
	var earlier []string
	for i := range units {
		if back, was := l.past.handedBack[units[i].ID]; was {
			earlier = append(earlier, back.account)
		}
	}
	if len(earlier) == 0 {
		return nil
	}
	type pair struct {
		Account, Successor string
		Number             int64
	}
	pairs, err := db.Rows[pair](ctx, tx, "find replaced accounts", `SELECT r.account, r.successor, a.number
		FROM published.returned_accounts AS r JOIN published.accounts AS a ON a.id = r.account
		WHERE r.account = ANY($1::TEXT[]) AND r.successor IS NOT NULL AND a.number IS NOT NULL`, earlier)
	if err != nil {
		return err
	}
	from := db.Column(pairs, func(p pair) string { return p.Account })
	to := db.Column(pairs, func(p pair) string { return p.Successor })
	if err := corerows.PassNumbers(ctx, tx, from, to, db.Column(pairs, func(p pair) int64 { return p.Number })); err != nil {
		return err
	}
	return bank.PassPayers(ctx, tx, from, to)
}
