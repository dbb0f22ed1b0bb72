package payments

import (
	"context"
	"fmt"
	"math"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Balance is an account's one balance and its credit, by the entries that the centre has received.
type Balance struct {
	Account  string
	Currency money.Currency
	// Balance is money and bonuses, less the credit limit, claims, overrun and offline loans. Negative is a debt. After
	// a restore it leaves out money that no payment explains, as a statement does.
	Balance   money.Amount
	Limit     money.Amount
	Promised  money.Amount // a running promised payment
	Available money.Amount // what can still be spent; never negative
	Shortfall money.Amount // what must come in before anything is available
	Postpaid  bool

	UsageOnly     bool         // the limit is on usage only
	UncountedFees money.Amount // the unpaid fees and charges that do not count against it
}

type sumKey struct {
	code string
	unit journal.Unit
}

func readSums(ctx context.Context, st ledger.MovementStore, codes []string) (map[sumKey]int64, error) {
	list, err := st.Sums(ctx, codes)
	if err != nil {
		return nil, fmt.Errorf("read the general ledger: %w", err)
	}
	out := make(map[sumKey]int64, len(list))
	for _, b := range list {
		out[sumKey{b.Account, b.Unit}] += b.Amount
	}
	return out, nil
}

// BalancesTx returns the balances of the accounts that exist, by account, in two queries. It locks nothing.
func (s *Service) BalancesTx(ctx context.Context, tx store.Tx, owners []string) (map[string]Balance, error) {
	st, ok := s.movements(tx)
	if !ok {
		return nil, errNoMovements
	}
	found, err := buckets.Read(ctx, s.Buckets(tx), cashIDs(owners))
	if err != nil {
		return nil, fmt.Errorf("read money buckets: %w", err)
	}
	var codes []string
	for i := range found {
		for _, code := range journal.BalanceCodes() {
			codes = append(codes, code+found[i].Account)
		}
	}
	sums, err := readSums(ctx, st, codes)
	if err != nil {
		return nil, err
	}
	out := make(map[string]Balance, len(found))
	for i := range found {
		b := &found[i]
		var balance int64
		for _, code := range journal.BalanceCodes() {
			balance -= sums[sumKey{code + b.Account, b.Unit}]
		}
		available := balance + b.Terms.Total() + b.UncountedFees() + sums[sumKey{journal.RestoreExcess + b.Account, b.Unit}]
		out[b.Account] = Balance{Account: b.Account, Currency: money.Currency(b.Unit), Balance: money.Amount(balance), Limit: money.Amount(b.Terms.Limit),
			Promised: money.Amount(b.Terms.Promised), Available: money.Amount(max(available, 0)), Postpaid: b.Terms.Postpaid,
			UsageOnly: b.Terms.UsageOnly, UncountedFees: money.Amount(b.UncountedFees()),
			Shortfall: money.Amount(max(-available, 0))}
	}
	return out, nil
}

// BalanceTx is BalancesTx for one account, which must exist.
func (s *Service) BalanceTx(ctx context.Context, tx store.Tx, account string) (Balance, error) {
	all, err := s.BalancesTx(ctx, tx, []string{account})
	b, ok := all[account]
	if err == nil && !ok {
		err = missingAccount(account)
	}
	return b, err
}

// PostpaidTx reports which of the accounts are postpaid, in one query.
func (s *Service) PostpaidTx(ctx context.Context, tx store.Tx, owners []string) (map[string]bool, error) {
	found, err := buckets.Read(ctx, s.Buckets(tx), cashIDs(owners))
	if err != nil {
		return nil, fmt.Errorf("read money buckets: %w", err)
	}
	out := make(map[string]bool, len(found))
	for i := range found {
		out[found[i].Account] = found[i].Terms.Postpaid
	}
	return out, nil
}

// PayableTx is the most that can be paid out of an account: its balance without bonuses, as far as LimitPayout allows.
func (s *Service) PayableTx(ctx context.Context, tx store.Tx, account string) (money.Amount, error) {
	return s.PayableAfterTx(ctx, tx, account, 0)
}

// PayableAfterTx is PayableTx after a change of the balance that is still to come, such as a refund.
func (s *Service) PayableAfterTx(ctx context.Context, tx store.Tx, account string, change money.Amount) (money.Amount, error) {
	b, err := s.BalanceTx(ctx, tx, account)
	if err != nil {
		return 0, err
	}
	bonuses, err := s.BonusesTx(ctx, tx, account, b.Currency)
	if err != nil {
		return 0, err
	}
	free := b.Balance + change - bonuses
	if free > 0 && s.LimitPayout != nil {
		free, err = s.LimitPayout(ctx, tx, account, free)
	}
	return max(free, 0), err
}

// BonusesTx is the part of an account's balance that is never paid out. A bonus with a bucket of its own counts as far
// as it is unspent. A bonus in the cash bucket cannot be told from money, so it counts in full.
func (s *Service) BonusesTx(ctx context.Context, tx store.Tx, account string, currency money.Currency) (money.Amount, error) {
	states, err := s.Buckets(tx).OfAccount(ctx, account)
	if err != nil {
		return 0, fmt.Errorf("read the buckets of account %s: %w", account, err)
	}
	var bonuses int64
	for i := range states {
		if state := &states[i]; state.Given && state.Unit == journal.Unit(currency) {
			bonuses += state.Credited - state.Debited
			for _, l := range state.Leases {
				bonuses += l.Totals.T - l.Totals.S
			}
		}
	}
	totals, err := s.Ledger(tx).BucketsBefore(ctx, account, math.MaxInt64)
	if err != nil {
		return 0, fmt.Errorf("sum the bonuses of account %s: %w", account, err)
	}
	for _, t := range totals {
		switch {
		case t.Bucket != buckets.CashID(account):
		case t.Kind == journal.KindBonus || t.Kind == journal.KindGiven:
			bonuses += t.Amount
		case t.Kind == journal.KindBonusBack:
			bonuses -= t.Amount
		}
	}
	if bonuses <= 0 {
		return 0, nil
	}
	reversed, err := s.cashbacksReversed(ctx, tx, account)
	return max(money.Amount(bonuses)-reversed, 0), err
}
