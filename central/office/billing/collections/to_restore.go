package collections

import (
	"context"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// toRestore settles an account's open items in memory, in the order in which a payment does, until lift would remove
// all its restrictions. It returns what that took.
func (s *Service) toRestore(ctx context.Context, tx store.Tx, account string) (money.Amount, error) {
	r, err := s.rules(ctx, tx)
	if err != nil {
		return 0, err
	}
	found, err := s.load(ctx, tx, r, []string{account})
	if len(found) == 0 || len(found[0].restrictions) == 0 {
		return 0, err
	}
	d := found[0]
	items, err := db.Rows[debt](ctx, tx, "list open items", `SELECT id, open FROM published.invoices
		WHERE account = $1 AND open > 0 AND state <> 'draft' ORDER BY kind = 'deposit', due_date, created_at, seq, id`, account)
	if err != nil {
		return 0, err
	}
	var sum, disputed money.Amount
	for _, item := range items {
		if !d.restricts() {
			break
		}
		// A disputed part need not be paid, unless a later item must be reached.
		sum, disputed = sum+item.Open, 0
		if i := slices.IndexFunc(d.debts, func(v *debt) bool { return v.ID == item.ID }); i >= 0 {
			disputed = item.Open - d.debts[i].owed()
			d.debts = slices.Delete(d.debts, i, i+1)
		}
	}
	return max(sum-disputed, d.Currency.MinorUnit()), nil // a suspension that its own refund has paid waits for any payment
}

// restricts reports whether the debts still call for a suspension or a lower speed.
func (d *debtor) restricts() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(d.wanted())), func(r restriction) bool {
		return r.Pause != "" || r.SpeedKbps != 0
	})
}
