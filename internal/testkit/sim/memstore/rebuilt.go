package memstore

import (
	"context"
	"math"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/ledger"
	"meridian/central/core/orders"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

func (t ledgerStore) LastRecordsOf(ctx context.Context, accounts []string, since int64) ([]ledger.Record, error) {
	var out []ledger.Record
	for _, account := range accounts {
		records, err := t.EntriesOf(ctx, account, since, math.MaxInt64, math.MaxInt)
		if err != nil {
			return nil, err
		}
		seen := map[journal.SessionKey]bool{}
		for _, r := range slices.Backward(records) {
			if r.Entry.Kind == journal.KindUsage && !seen[r.Entry.Session] {
				seen[r.Entry.Session] = true
				out = append(out, r)
			}
		}
	}
	return out, nil
}

func (t orderStore) LastMove(_ context.Context, account string) (orders.Order, error) {
	moves := t.placed(func(o *orders.Order) bool {
		return o.Account == account && o.Action == feed.ActionMove && o.Status == orders.Executed
	})
	if len(moves) == 0 {
		return orders.Order{}, store.ErrNotFound
	}
	return moves[len(moves)-1], nil
}
