package payments

import (
	"context"
	"errors"
	"fmt"
	"math"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/orders"
	feedrow "meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// A cashback is a top-up bonus that belongs to an account, whatever its plans. The centre works out its amount, and the
// home gives it like the bonus of a promotion. Unlike that bonus, it is taken back even if it was spent.

// CashbackReversed debits an account with the cashback of a payment that was reversed.
const CashbackReversed = AdjustmentKind(buckets.CashbackReversed)

// CashbackStore is a Store that keeps the accounts' shares of each payment.
type CashbackStore interface {
	Cashbacks(ctx context.Context, accounts []string) (map[string]tariff.Percent, error)
	InsertCashbacks(ctx context.Context, shares map[string]tariff.Percent) error
	DeleteCashbacks(ctx context.Context, accounts []string) error
}

var errNoCashbacks = errors.New("this backend stores no cashbacks")

// CashbacksTx returns the shares of those accounts that have a cashback.
func (s *Service) CashbacksTx(ctx context.Context, tx store.Tx, owners []string) (map[string]tariff.Percent, error) {
	st, ok := s.Stores(tx).(CashbackStore)
	if !ok {
		return map[string]tariff.Percent{}, nil
	}
	return st.Cashbacks(ctx, owners)
}

// GrantCashbacksTx gives accounts that have no cashback a share of each later payment.
func (s *Service) GrantCashbacksTx(ctx context.Context, tx store.Tx, shares map[string]tariff.Percent) error {
	st, ok := s.Stores(tx).(CashbackStore)
	switch {
	case len(shares) == 0:
		return nil
	case !ok:
		return errNoCashbacks
	}
	return st.InsertCashbacks(ctx, shares)
}

// EndCashbacksTx ends the accounts' cashbacks. The bonuses for earlier payments stay.
func (s *Service) EndCashbacksTx(ctx context.Context, tx store.Tx, owners []string) error {
	st, ok := s.Stores(tx).(CashbackStore)
	if !ok {
		return errNoCashbacks
	}
	return st.DeleteCashbacks(ctx, owners)
}

// cashbacks orders the payments' cashbacks, each through the first running service of its account.
func (s *Service) cashbacks(ctx context.Context, tx store.Tx, list []Payment, subs []accounts.Subscription) error {
	first := map[string]string{}
	var owners []string
	for i := range subs {
		if sub := &subs[i]; !sub.Terminated && first[sub.Account] == "" {
			first[sub.Account], owners = sub.ID, append(owners, sub.Account)
		}
	}
	shares, err := s.CashbacksTx(ctx, tx, owners)
	if err != nil {
		return fmt.Errorf("read the cashbacks of %d accounts: %w", len(owners), err)
	}
	for i := range list {
		p := &list[i]
		bonus := partOf(p.Amount, int64(shares[p.Account]), int64(tariff.Hundred), p.Currency)
		if bonus == 0 {
			continue
		}
		id := feedrow.Cashback(p.ID)
		order := feedrow.Order{
			ID: id, Subscription: first[p.Account], Action: feedrow.ActionCashback, NotBefore: p.At / 1_000_000,
			Payment: id, Amount: bonus, Reason: "payment " + p.ID,
		}
		if _, err := s.Orders.PlaceTx(ctx, tx, order); err != nil {
			return fmt.Errorf("order the cashback of payment %s: %w", p.ID, err)
		}
	}
	return nil
}

// partOf returns amount × n / d, rounded half up to the currency's minor unit. n is at most d.
func partOf(amount money.Amount, n, d int64, currency money.Currency) money.Amount {
	exact, _ := money.MulDiv(int64(amount), n, d, money.Floor) // at most the amount
	unit := currency.MinorUnit()
	return (money.Amount(exact) + unit/2) / unit * unit
}

// WithdrawCashbackTx debits a cashback's share as the reversed part of its payment grows from before to back. It does
// nothing while the home has not confirmed the cashback, so call it again then, for the part that is reversed so far.
func (s *Service) WithdrawCashbackTx(ctx context.Context, tx store.Tx, payment string, before, back money.Amount) error {
	given, ok, err := s.Orders.FindTx(ctx, tx, feedrow.Cashback(payment))
	if err != nil {
		return fmt.Errorf("read the cashback of payment %s: %w", payment, err)
	}
	if !ok || given.Status != orders.Executed {
		return nil
	}
	found, err := s.Stores(tx).Get(ctx, payment)
	if err != nil || len(found) != 1 {
		return fmt.Errorf("read payment %s: %d found: %w", payment, len(found), err)
	}
	p := &found[0]
	share := func(part money.Amount) money.Amount {
		return partOf(given.Amount, int64(part), int64(p.Amount), p.Currency)
	}
	debit := Adjustment{
		Key: given.ID + "/" + back.String(), Account: p.Account, Kind: CashbackReversed,
		Amount: share(back) - share(before), Reason: "payment " + p.ID + " was taken back",
	}
	if debit.Amount == 0 {
		return nil
	}
	if _, err := s.AdjustTx(ctx, tx, debit); err != nil {
		return fmt.Errorf("take back the cashback of payment %s: %w", p.ID, err)
	}
	return nil
}

// cashbacksReversed sums what the centre has debited of an account's cashbacks.
func (s *Service) cashbacksReversed(ctx context.Context, tx store.Tx, account string) (money.Amount, error) {
	st, ok := s.movements(tx)
	if !ok {
		return 0, nil
	}
	sums, err := st.MovementSums(ctx, account, math.MaxInt64)
	if err != nil {
		return 0, fmt.Errorf("sum the reversed cashbacks of account %s: %w", account, err)
	}
	return -sums[string(CashbackReversed)], nil
}
