package runs

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/change"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

// TaxOf returns the tax on an account's previewed lines. It returns nil if no offering has net prices.
func (s *Service) TaxOf(ctx context.Context, tx store.Tx, account string) (change.Tax, error) {
	net, err := NetOfferings(ctx, tx)
	if len(net) == 0 {
		return nil, err
	}
	tax, err := s.AddedTax(ctx, tx, account, "")
	return tax.on, err
}

// taxOfPlans is feature.Env.AddedTax.
func (s *Service) taxOfPlans(ctx context.Context, tx store.Tx, account, region, from, to string) (change.Tax, bool, error) {
	net, err := NetOfferings(ctx, tx)
	if !slices.Contains(net, from) && !slices.Contains(net, to) {
		return nil, false, err
	}
	tax, err := s.AddedTax(ctx, tx, account, region)
	if err != nil {
		return nil, false, err
	}
	return tax.on, slices.Contains(net, from) != slices.Contains(net, to), nil
}

// on taxes a previewed line as an invoice would.
func (t AddedTax) on(l change.Line) (sum money.Amount, _ error) {
	if !l.AtPlanPrices() || !t.Net(l.Plan.ID) {
		return 0, nil
	}
	rows, err := ChargesOf(l)
	if err != nil {
		return 0, err
	}
	maker := lineMaker{batch: &batch{tax: t.table}, payer: t.payer}
	for i := range rows {
		c := &rows[i]
		whole := invoices.Line{Offering: c.Offering, TaxCode: c.TaxCode, Exact: c.Amount, From: invoices.Day(c.PeriodStart)}
		whole.To = later(whole.From, invoices.Day(c.PeriodEnd.Add(-time.Second)))
		parts, err := maker.taxed(whole, c)
		if err != nil {
			return 0, err
		}
		for k := range parts {
			sum += invoices.TaxOnNet(parts[k].Exact, parts[k].TaxRate, c.Currency)
		}
	}
	return sum, nil
}

// ChargesOf returns a previewed line as the rows that billing would read. Their times are in the plan's zone.
func ChargesOf(l change.Line) ([]projection.Unbilled, error) {
	zone, err := zones.Load(l.Plan.TZData, l.Plan.Zone)
	if err != nil {
		return nil, err
	}
	c := invoices.ForecastCharge(l.Plan, projection.OneTime, l.Component, l.Amount, l.Supplied.In(zone))
	c.Discount = l.Discount + l.Counted
	if l.Kind == change.Fee {
		c.Kind, c.PeriodStart, c.PeriodEnd = projection.Fee, l.From.In(zone), l.To.In(zone)
	}
	return invoices.SplitCharge(l.Plan, c), nil
}
