package regions

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
)

// Awaited is a region from which usage of a period may still come.
type Awaited struct {
	Region      string
	ClosedUntil int64 // its watermark, Unix seconds; 0 = none yet
}

// Awaits returns, by name, the regions from which usage of an account from before an
// instant (Unix seconds) may still come: those that serve a subscription of it, or hold a
// lease, and have not closed the period. What comes of the others adjusts it: late entries
// of an epoch that has ended, and nothing of a home that released its subscription.
func (s *Service) Awaits(ctx context.Context, account string, until int64) ([]Awaited, error) {
	return store.Read(ctx, s.Runner, "regions.awaits", func(ctx context.Context, tx store.Tx) ([]Awaited, error) {
		known, err := s.Accounts(tx).Accounts(ctx, []string{account})
		if err != nil {
			return nil, fmt.Errorf("read account %s: %w", account, err)
		}
		if len(known) == 0 {
			return nil, fault.Missing("account", account, "the account", "check the id")
		}
		names, err := s.uses(ctx, tx, account)
		if err != nil {
			return nil, err
		}
		var out []Awaited
		for _, name := range names {
			r, err := s.Stores(tx).Get(ctx, name, false)
			if err != nil {
				return nil, fmt.Errorf("read region %s: %w", name, err)
			}
			if !r.Revoked && r.ClosedUntil < until {
				out = append(out, Awaited{name, r.ClosedUntil})
			}
		}
		return out, nil
	})
}

// uses lists the regions that may write usage of an account.
func (s *Service) uses(ctx context.Context, tx store.Tx, account string) ([]string, error) {
	subs, err := accounts.Served(ctx, s.Accounts(tx), account)
	if err != nil {
		return nil, err
	}
	var names []string
	for i := range subs {
		names = append(names, subs[i].Home)
	}
	list, err := s.Buckets(tx).OfAccount(ctx, account)
	if err != nil {
		return nil, fmt.Errorf("list the buckets of account %s: %w", account, err)
	}
	for i := range list {
		for k := range list[i].Leases {
			if l := &list[i].Leases[k]; !l.Ended && !l.GivenUp() {
				names = append(names, l.Region)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}
