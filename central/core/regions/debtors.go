package regions

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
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
		overrun := (e.Kind == journal.KindOverrun || e.Kind == journal.KindReversed) && e.Detail != "absorbed"
		if e.Kind == journal.KindOwed || overrun || journal.Capped(e) > 0 {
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

// noteUncounted adds the fees that the records leave out of usage limits to their cash buckets, which lockDebtors has
// locked. It must run just before collect, which makes them part of what the accounts owe. It adds the capped fees too.
func (s *Service) noteUncounted(ctx context.Context, tx store.Tx, records []ledger.Record) error {
	sums, capped := map[string]int64{}, map[string]int64{}
	for i := range records {
		if e := records[i].Entry; e != nil && !records[i].Suspense && e.Uncounted()+journal.Capped(e) > 0 {
			sums[buckets.CashID(e.Account)] += e.Uncounted()
			capped[buckets.CashID(e.Account)] += journal.Capped(e)
		}
	}
	if len(sums) == 0 {
		return nil
	}
	found, err := buckets.Read(ctx, s.Buckets(tx), slices.Sorted(maps.Keys(sums)))
	if err != nil {
		return fmt.Errorf("read the buckets of accounts with a usage limit: %w", err)
	}
	for i := range found {
		fees := &found[i].Fees
		fees.Uncounted += min(sums[found[i].ID], buckets.MaxTotal-fees.Uncounted)
		fees.Capped += min(capped[found[i].ID], buckets.MaxTotal-fees.Capped)
	}
	return s.Buckets(tx).SaveBuckets(ctx, found)
}

// respent returns buckets.State.Respent by bucket: the fees that follow a refund at the same instant, as in a plan change.
func respent(records []ledger.Record) map[string]int64 {
	sums, refundedAt := map[string]int64{}, map[string]int64{}
	for i := range records {
		e := records[i].Entry
		if e == nil || records[i].Suspense {
			continue
		}
		switch at, refunded := refundedAt[e.Bucket]; {
		case e.Kind == journal.KindCredit:
			sums[e.Bucket], refundedAt[e.Bucket] = max(sums[e.Bucket]-e.Amount, 0), e.At
		case e.Kind.Fee() && refunded && at == e.At:
			sums[e.Bucket] += e.Amount
		}
	}
	return sums
}

// collect claims what accounts owe. The transaction must have posted its journals.
func (s *Service) collect(ctx context.Context, tx store.Tx, accounts ...string) error {
	if s.Collect == nil || len(accounts) == 0 {
		return nil
	}
	return s.Collect(ctx, tx, accounts)
}
