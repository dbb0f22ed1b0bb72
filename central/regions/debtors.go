package regions

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/buckets"
	"meridian/central/ledger"
	"meridian/central/store"
	"meridian/internal/journal"
)

// lockDebtors returns the accounts whose debt the records change, and locks their cash buckets, because buckets are
// locked before leases.
func (s *Service) lockDebtors(ctx context.Context, tx store.Tx, records []ledger.Record) (accounts []string, err error) {
	var ids []string
	for i := range records {
		e := records[i].Entry
		if e == nil || records[i].Suspense || e.Amount == 0 {
			continue
		}
		if e.Kind == journal.KindOwed || (e.Kind == journal.KindOverrun || e.Kind == journal.KindReversed) && e.Detail != "absorbed" {
			accounts, ids = append(accounts, e.Account), append(ids, buckets.CashID(e.Account))
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}
	slices.Sort(ids)
	if _, err := s.Buckets(tx).Load(ctx, slices.Compact(ids)); err != nil {
		return nil, fmt.Errorf("lock the buckets of accounts with overrun: %w", err)
	}
	return accounts, nil
}

// collect claims what accounts owe. The transaction must have posted its journals.
func (s *Service) collect(ctx context.Context, tx store.Tx, accounts ...string) error {
	if s.Collect == nil || len(accounts) == 0 {
		return nil
	}
	return s.Collect(ctx, tx, accounts)
}
