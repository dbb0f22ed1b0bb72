package care

import (
	"context"
	"fmt"

	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// funds is an account's money as the centre knows it.
type funds struct {
	currency money.Currency
	buckets  []buckets.State
	// available can pay a fee. Debts are taken from a new payment before anything else.
	available, debts money.Amount
}

func (s *service) funds(ctx context.Context, tx store.Tx, account string, currency money.Currency) (funds, error) {
	out := funds{currency: currency}
	if account == "" {
		return out, nil
	}
	var err error
	if out.buckets, err = s.DB.Buckets(tx).OfAccount(ctx, account); err != nil {
		return out, fmt.Errorf("read the balances of account %s: %w", account, err)
	}
	for i := range out.buckets {
		b := &out.buckets[i]
		if b.Unit != journal.Unit(currency) || b.ExpiresAt != 0 && b.ExpiresAt <= s.Now().Unix() {
			continue
		}
		free, err := b.Unleased()
		if err != nil {
			return out, err
		}
		for _, l := range b.Leases {
			if !l.Ended {
				free += l.Totals.Out() - (l.Totals.B - l.Totals.P)
			}
		}
		free -= b.OpenClaims()
		out.available += money.Amount(max(free, 0))
		out.debts += money.Amount(max(-free, 0))
	}
	return out, nil
}

// on returns the funds for a quote of a plan. If that charges into debt, its shortfall includes the debts already.
func (f funds) on(plan *tariff.Offering) funds {
	if plan != nil && plan.IntoDebt != "" {
		f.debts = 0
	}
	return f
}

// toPay is the payment that makes up for a shortfall, in whole minor units.
func (f funds) toPay(short money.Amount) money.Amount {
	if short <= 0 {
		return 0
	}
	step := f.currency.MinorUnit()
	return (short + f.debts + step - 1) / step * step
}
