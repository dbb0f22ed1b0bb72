package branches

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/office/kit/regionlevel"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
)

// cashback is the share of each payment that the account gets as a bonus.
func (u *unit) cashback() tariff.Percent {
	percent, _ := sheet.ParsePercent(strings.TrimSuffix(u.CashbackPercent, "%") + "%") // the package's reader has checked it
	return tariff.Percent(percent)
}

// isCashback reports whether the old system has given an entry for a payment that it received.
func (u *unit) isCashback(e *oldEntry) bool {
	return u.cashback() > 0 && e.Side == payment && e.Kind == "bonus"
}

// checkCashbacks blocks the accounts whose region cannot give a cashback yet.
func (l *loader) checkCashbacks(ctx context.Context, tx store.Tx, units []unit) error {
	if !slices.ContainsFunc(units, func(u unit) bool { return u.cashback() > 0 }) {
		return nil
	}
	lacks, err := regionlevel.Lacks(ctx, tx, l.Env, l.branch.Region, regionlevel.Cashback)
	if !lacks {
		return err
	}
	for i := range units {
		if u := &units[i]; u.cashback() > 0 {
			u.note(Error, u.Origin, "the account has a cashback, and its region's feature level is too low for that",
				"upgrade the region, and raise its level")
		}
	}
	return nil
}

func (l *loader) writeCashbacks(ctx context.Context, tx store.Tx, units []unit) error {
	shares := map[string]tariff.Percent{}
	for i := range units {
		if u := &units[i]; u.cashback() > 0 && len(u.subscriptions) > 0 {
			shares[u.target.ID] = u.cashback()
		}
	}
	return l.Core.Payments.GrantCashbacksTx(ctx, tx, shares)
}
