package memstore

import (
	"cmp"
	"context"
	"math"
	"slices"

	"meridian/central/core/ledger"
)

type countedKey struct{ subscription, offering, component string }

func (t ledgerStore) SaveCounted(_ context.Context, in []ledger.Counted) error {
	for _, c := range in {
		put(t.tx, t.s.counted, countedKey{c.Subscription, c.Offering, c.Component}, c)
	}
	return nil
}

func (t ledgerStore) CountedOf(ctx context.Context, subscriptions []string) ([]ledger.Record, error) {
	type written struct {
		account, region string
		epoch           uint64
		at              int64
	}
	at := map[written]bool{}
	for k, c := range t.s.counted {
		if slices.Contains(subscriptions, k.subscription) {
			at[written{c.Account, c.Region, c.Epoch, c.At}] = true
		}
	}
	var out []ledger.Record
	for w := range at {
		list, err := t.EntriesOf(ctx, w.account, w.at, w.at+1, math.MaxInt)
		if err != nil {
			return nil, err
		}
		out = append(out, slices.DeleteFunc(list, func(r ledger.Record) bool { return r.Region != w.region || r.Epoch != w.epoch })...)
	}
	slices.SortFunc(out, func(a, b ledger.Record) int {
		return cmp.Or(cmp.Compare(a.Entry.At, b.Entry.At), cmp.Compare(a.Region, b.Region), byPlace(a, b))
	})
	return out, nil
}
