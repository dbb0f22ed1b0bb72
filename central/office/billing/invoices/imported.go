package invoices

import (
	"context"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/internal/pure/money"
)

// openImported makes open items of new opening debts: one for each dated part, and one due today for the rest.
func (s *Service) openImported(ctx context.Context, tx store.Tx, parts map[string][]imports.DebtPart) error {
	accounts := slices.Sorted(maps.Keys(parts))
	p, err := readOpen(ctx, tx, accounts)
	if err != nil {
		return err
	}
	if err := p.readFunds(ctx, tx, accounts); err != nil {
		return err
	}
	if err := s.readPositions(ctx, tx, p, accounts); err != nil {
		return err
	}
	p.newItem = s.newItem
	for _, account := range accounts {
		f := p.fund(account, fundOwed, string(KindOpeningDebt))
		var left money.Amount // a fraction of a minor unit goes to the next part
		for _, part := range parts[account] {
			left += part.Amount
			n := len(p.items)
			if p.itemise(f, KindOpeningDebt, min(left, -f.Free), 0); len(p.items) > n {
				v := p.items[n]
				v.Due, v.Reason, left = Day(part.Due), part.Invoice, left-v.Total
			}
		}
	}
	if err := s.solve(ctx, tx, p); err != nil {
		return err
	}
	if err := s.save(ctx, tx, p, s.env.Now(), nil); err != nil {
		return err
	}
	return s.notifyOpen(ctx, tx, p)
}
