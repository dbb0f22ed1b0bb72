package regions

import (
	"context"
	"fmt"
	"math"
	"slices"

	"meridian/central/base/store"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// leftAllowances returns what the ended epochs have left of each allowance of a subscription. given are its entries of
// journal.KindGiven, in their order. The region decides which of the allowances go on.
func (s *Service) leftAllowances(ctx context.Context, tx store.Tx, region string, given []journal.Entry) ([]feedrow.Left, error) {
	if len(given) == 0 {
		return nil, nil
	}
	balances, err := s.lastBalances(ctx, tx, region, given[0].Account)
	if err != nil {
		return nil, err
	}
	var list []feedrow.Left
	for i := range given {
		e := &given[i]
		if e.Ref == "" || journal.ReadActed(e.Detail).Threshold != "" { // these renew no validity
			continue
		}
		at := e.At / 1_000_000
		k := slices.IndexFunc(list, func(x feedrow.Left) bool { return x.Allowance == e.Detail })
		if k < 0 {
			k, list = len(list), append(list, feedrow.Left{Allowance: e.Detail, First: at})
		}
		list[k].Amount, list[k].Since, list[k].At = max(balances[e.Bucket], 0), at, at
		grant, _ := e.Grant()
		list[k].Offering, list[k].Version = grant.Offering, grant.Version
		if e.Restored() {
			list[k].Since = e.Quantity
		}
	}
	return list, nil
}

// lastBalances returns what an account's buckets held at a region, by their newest lease and the settled late entries.
func (s *Service) lastBalances(ctx context.Context, tx store.Tx, region, account string) (map[string]int64, error) {
	states, err := s.Buckets(tx).OfAccount(ctx, account)
	if err != nil {
		return nil, fmt.Errorf("list the buckets of account %s: %w", account, err)
	}
	balances := map[string]int64{}
	for i := range states {
		var newest uint64
		for _, l := range states[i].Leases {
			if l.Region == region && l.Epoch > newest {
				newest, balances[l.Bucket] = l.Epoch, l.Totals.Out()
			}
		}
	}
	late, err := s.Stores(tx).LateSettled(ctx, account, 0, math.MaxInt64, MaxLateOf)
	if err != nil {
		return nil, fmt.Errorf("read the late entries of account %s: %w", account, err)
	}
	for i := range late {
		if e := &late[i]; e.Entry != nil && e.Region == region {
			balances[e.Entry.Bucket] += e.Balance()
		}
	}
	return balances, nil
}
