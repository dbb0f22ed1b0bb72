package termination

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// untaxed is a previewed charge or credit at its plan's own prices, to which the final invoice may add tax.
type untaxed struct {
	offering  string
	component string // empty if the amount is of all the plan's fees
	amount    money.Amount
	dated     *change.Line // if set, its days decide the tax rate
}

// chargesUntilEnd returns a service's charges and refunds from now until it ends at an instant.
func (s *Service) chargesUntilEnd(ctx context.Context, sub *accounts.Subscription, at time.Time) ([]change.Line, error) {
	return store.Read(ctx, s.env.DB, "termination.charges", func(ctx context.Context, tx store.Tx) ([]change.Line, error) {
		line, err := timeline.LoadOne(ctx, tx, s.env, sub)
		if err != nil {
			return nil, err
		}
		end := max(at.Unix(), s.env.Now().Unix()+1)
		return line.With(timeline.Order{At: end, Action: feed.ActionTerminate}).Charges(end)
	})
}

// feesBefore divides a service's sum into the charges that fall due before an instant, and the rest.
func feesBefore(ahead []change.Line, at time.Time, sum untaxed) (list []untaxed) {
	for i := range ahead {
		if l := &ahead[i]; l.Due.Before(at) {
			list = append(list, untaxed{offering: l.Plan.ID, amount: l.Amount, dated: l})
			sum.amount -= l.Amount
		}
	}
	return append(list, sum)
}

// datedLike returns a line of a quote with the days of the last charge like it, or nil if there is none.
func datedLike(ahead []change.Line, quoted *care.PreviewLine, amount money.Amount) *change.Line {
	for _, l := range slices.Backward(ahead) {
		if l.Kind == quoted.Kind && l.Component == quoted.Component {
			l.Amount = amount
			return &l
		}
	}
	return nil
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
		if x.dated != nil {
			rows, err := runs.ChargesOf(*x.dated)
			if err != nil {
				return tax, err
			}
			coming = append(coming, rows...)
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
