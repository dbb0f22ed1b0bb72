package timeline

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/journal"
)

type keptFeesKey struct{}

// KeepFees makes the calls with a context read each service's ledger once. They must share one read transaction.
func KeepFees(ctx context.Context) context.Context {
	return context.WithValue(ctx, keptFeesKey{}, map[string][]journal.Entry{})
}

// readFees returns the fees, refunds and allowances of some services, oldest first. It reads all of them, because a
// promotion's use and carried value are sums over a service's life.
func readFees(ctx context.Context, tx store.Tx, env *feature.Env, ids []string) (map[string][]journal.Entry, error) {
	kept, keeps := ctx.Value(keptFeesKey{}).(map[string][]journal.Entry)
	fees := make(map[string][]journal.Entry, len(ids))
	var missing []string
	for _, id := range ids {
		if list, found := kept[id]; found {
			fees[id] = slices.Clone(list)
		} else {
			missing = append(missing, id)
		}
	}
	if len(missing) == 0 {
		return fees, nil
	}
	entries, err := env.DB.Ledger(tx).ServiceOf(ctx, missing)
	if err != nil {
		return nil, fmt.Errorf("read the fees of %d subscriptions: %w", len(missing), err)
	}
	for i := range entries {
		id := entries[i].Subscription
		fees[id] = append(fees[id], entries[i])
	}
	for _, id := range missing {
		slices.SortStableFunc(fees[id], func(a, b journal.Entry) int { return cmp.Compare(a.At, b.At) })
		if keeps {
			kept[id] = slices.Clone(fees[id])
		}
	}
	return fees, nil
}
