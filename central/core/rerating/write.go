package rerating

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/feed"
	"meridian/central/core/statements/revenue"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// write keeps corrections, posts them, and credits the buckets.
func (s *Service) write(ctx context.Context, tx store.Tx, x *run, account string, list []Correction) error {
	served, err := s.credit(ctx, tx, x, account, list)
	if err != nil {
		return err
	}
	if err := s.Stores(tx).Insert(ctx, list); err != nil {
		return fmt.Errorf("keep %d corrections: %w", len(list), err)
	}
	var journals []journal.Journal // the credit comes before what it serves
	var charged []revenue.Charged
	for i := range list {
		charged = append(charged, list[i].Charged...)
		if j, moves := list[i].Journal(); moves {
			journals = append(journals, j)
		}
	}
	parts, err := s.Revenue.CorrectTx(ctx, tx, list[0].Source(), x.now.UnixMicro(), charged)
	if err != nil {
		return err
	}
	if len(x.given) > 0 {
		changed := make([]buckets.Bucket, len(x.budgets))
		for i := range x.budgets {
			changed[i] = x.budgets[i].Bucket
		}
		if err := s.Buckets(tx).SaveBuckets(ctx, changed); err != nil {
			return fmt.Errorf("take of promotions' budgets: %w", err)
		}
	}
	err = s.Books.Post(ctx, tx, "correction/"+account, slices.Concat(journals, served.Journals, parts, x.given))
	if err != nil || s.Collect == nil || !slices.ContainsFunc(list, func(c Correction) bool { return c.Owed != 0 }) {
		return err
	}
	return s.Collect(ctx, tx, []string{account})
}

// credit gives refunds to the buckets that had paid, or to the account's cash where
// one has expired or is not known here, and grants them to the buckets' homes.
func (s *Service) credit(ctx context.Context, tx store.Tx, x *run, account string, list []Correction) (buckets.Outcome, error) {
	cash := buckets.CashID(account)
	ids := []string{cash}
	for i := range list {
		for _, r := range list[i].Refunds {
			ids = append(ids, r.Bucket)
		}
		for _, u := range list[i].Units {
			if u.Lost == "" {
				ids = append(ids, u.Bucket)
			}
		}
	}
	if len(ids) == 1 {
		return buckets.Outcome{}, nil
	}
	slices.Sort(ids)
	states, err := s.Buckets(tx).Load(ctx, slices.Compact(ids))
	if err != nil {
		return buckets.Outcome{}, fmt.Errorf("read buckets: %w", err)
	}
	at := map[string]int{}
	for i := range states {
		if b := &states[i]; b.Account == account && (b.ExpiresAt == 0 || b.ExpiresAt > x.now.Unix()) {
			at[b.ID] = i
		}
	}
	sums := make([]money.Amount, len(states))
	for i := range list {
		if n, ok := at[cash]; ok && list[i].Owed < 0 { // a refund must not pay the debt that is reversed with it
			states[n].Owed = max(states[n].Owed+int64(list[i].Owed), 0)
		}
		for k := range list[i].Refunds {
			r := &list[i].Refunds[k]
			if n, ok := at[r.Bucket]; !ok || states[n].Unit != list[i].Unit {
				r.Bucket = cash
			}
			n, ok := at[r.Bucket]
			if !ok || states[n].Unit != list[i].Unit {
				return buckets.Outcome{}, fault.New(fault.Conflict, "account", account, "the account has no money balance in "+string(list[i].Unit), "exclude the account from the run")
			}
			sums[n] += r.Amount
		}
		for _, u := range list[i].Units {
			if n, ok := at[u.Bucket]; ok && u.Lost == "" {
				sums[n], states[n].Period = sums[n]+money.Amount(u.Counts), u.Period
			}
		}
	}
	return s.grant(ctx, tx, x, states, sums)
}

// grant writes the buckets credited: open claims are served first, the rest is leased
// to the home. It returns what that posts.
func (s *Service) grant(ctx context.Context, tx store.Tx, x *run, states []buckets.State, sums []money.Amount) (buckets.Outcome, error) {
	var changed []buckets.Bucket
	var out buckets.Outcome
	for i, sum := range sums {
		if sum == 0 {
			continue
		}
		state := &states[i]
		if err := state.Credit(int64(sum)); err != nil {
			return out, fault.New(fault.Conflict, "account", state.Account, err.Error(), "exclude the account from the run")
		}
		epoch := uint64(0)
		if state.Home != "" {
			var err error
			if epoch, err = s.epoch(ctx, tx, x, state.Home); err != nil {
				return out, err
			}
		}
		o, err := state.Rebalance(epoch, x.now.UnixMicro())
		if err != nil {
			return out, err
		}
		out.Add(o)
		changed = append(changed, state.Bucket)
	}
	if err := s.Buckets(tx).SaveBuckets(ctx, changed); err != nil {
		return out, fmt.Errorf("credit %d buckets: %w", len(changed), err)
	}
	if err := s.Buckets(tx).SaveClaims(ctx, out.Claims); err != nil {
		return out, fmt.Errorf("serve %d claims: %w", len(out.Claims), err)
	}
	if err := s.Buckets(tx).SaveLeases(ctx, out.Leases); err != nil {
		return out, fmt.Errorf("grant %d leases: %w", len(out.Leases), err)
	}
	return out, s.Feed.Append(ctx, tx, feed.As(feed.Bulk, out.Rows)...)
}

func (s *Service) epoch(ctx context.Context, tx store.Tx, x *run, region string) (uint64, error) {
	if e, ok := x.epochs[region]; ok {
		return e, nil
	}
	e, err := s.Regions.Epoch(ctx, tx, "region", region)
	if err == nil {
		x.epochs[region] = e
	}
	return e, err
}
