package memstore

import (
	"cmp"
	"context"
	"math"
	"slices"

	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/internal/pure/money"
)

var _ ledger.MovementStore = ledgerStore{}

func (t ledgerStore) InsertMovements(_ context.Context, in []ledger.Movement) error {
	for _, m := range in {
		push(t.tx, t.s.movementsOf, m.Account, m.ID)
	}
	return insertAll(t.tx, t.s.movements, in, func(m ledger.Movement) string { return m.ID })
}

func (t ledgerStore) Movements(_ context.Context, ids []string) ([]ledger.Movement, error) {
	return pick(t.s.movements, ids), nil
}

func (t ledgerStore) MovementsOf(_ context.Context, account string, from, to int64, limit int) ([]ledger.Movement, error) {
	out := slices.DeleteFunc(pick(t.s.movements, t.s.movementsOf[account]), func(m ledger.Movement) bool { return m.At < from || m.At >= to })
	slices.SortFunc(out, func(a, b ledger.Movement) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.ID, b.ID)) })
	return out[:min(len(out), limit)], nil
}

func (t ledgerStore) MovementSums(ctx context.Context, account string, before int64) (map[string]money.Amount, error) {
	list, err := t.MovementsOf(ctx, account, 0, before, math.MaxInt)
	out := map[string]money.Amount{}
	for _, m := range list {
		out[m.Kind] += m.Amount
	}
	return out, err
}

func (t ledgerStore) Sums(_ context.Context, codes []string) (out []ledger.Balance, err error) {
	for k, amount := range t.s.balances {
		if slices.Contains(codes, k.account) { // a customer's accounts have one slot
			out = append(out, ledger.Balance{Account: k.account, Unit: k.unit, Amount: max(min(amount, buckets.MaxTotal), -buckets.MaxTotal)})
		}
	}
	slices.SortFunc(out, func(a, b ledger.Balance) int {
		return cmp.Or(cmp.Compare(a.Account, b.Account), cmp.Compare(a.Unit, b.Unit))
	})
	return out, nil
}
