package termination

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// untaxed is a previewed charge or credit at its plan's own prices, to which the final invoice may add tax.
type untaxed struct {
	offering  string
	component string // empty if the amount is of all the plan's fees
	amount    money.Amount
}

// addedTax is the tax on net prices that is not invoiced yet.
type addedTax struct{ now, atEnd money.Amount }

func (s *Service) taxToAdd(
	ctx context.Context, tx store.Tx, account string, at time.Time, amounts []untaxed,
) (tax addedTax, _ error) {
	net, err := runs.NetOfferings(ctx, tx)
	if len(net) == 0 {
		return tax, err
	}
	var coming []projection.Unbilled
	for _, x := range amounts {
		if x.amount == 0 || !slices.Contains(net, x.offering) {
			continue
		}
		plan, err := timeline.OnSale(ctx, tx, x.offering, at)
		if err != nil {
			return tax, err
		}
		for _, part := range x.parts(plan) {
			charge := projection.Unbilled{Charge: projection.Charge{Account: account, Day: invoices.Day(at),
				Kind: projection.OneTime, Offering: plan.ID, Component: part.Name, Currency: plan.Currency, Amount: part.Amount}}
			charge.TaxCode, _ = plan.Earning(part.Name)
			coming = append(coming, charge)
		}
	}
	if tax.now, err = s.billing.UnbilledTax(ctx, tx, account); err != nil {
		return tax, err
	}
	tax.atEnd, err = s.billing.UnbilledTax(ctx, tx, account, coming...)
	return tax, err
}

// parts divides the amount among the components that have a tax code.
func (x untaxed) parts(plan *tariff.Offering) (parts []tariff.Portion) {
	if x.component != "" {
		return plan.Split(x.component, 0, x.amount)
	}
	prices := db.Column(plan.Recurring, func(fee tariff.Recurring) money.Amount { return fee.Price })
	for i, share := range invoices.Spread(x.amount, prices, plan.Currency.MinorUnit()) {
		parts = append(parts, plan.Split(plan.Recurring[i].Name, 0, share)...)
	}
	return parts
}
