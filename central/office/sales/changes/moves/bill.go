package moves

import (
	"context"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// lastingMonths is how long after a move its bill is compared again, when the new plan's first discounts have ended.
const lastingMonths = 25

func listBill(o *tariff.Offering) money.Amount { return contract.Yearly(o) / 12 }

// judge returns how a move changes the customer's own bill for a month, and whether they may therefore leave for free.
func (p *Planner) judge(ctx context.Context, tx store.Tx, x *Subject, m *Move, a *Arrival) (rise money.Amount, frees bool, _ error) {
	if m.Notice {
		rise = m.Rise + listBill(a.Target()) - m.Bill
		return rise, max(rise, m.Rise) > 0, nil
	}
	used, err := p.compareUsage(ctx, tx, m, a)
	if err != nil {
		return 0, false, err
	}
	if rise, err = p.rise(ctx, tx, x, a, used); err != nil {
		return 0, false, err
	}
	highest := max(rise, m.Rise) // an announced rise still counts
	return rise, used.mayRise || highest > 0 && !m.Undoes.RestoredBy(highest), nil
}

// rise returns how a move changes the fees and usage charges of a month. A rise that a promotion only delays counts too.
func (p *Planner) rise(ctx context.Context, tx store.Tx, x *Subject, a *Arrival, used usageBills) (money.Amount, error) {
	at := a.at
	stays, _, err := a.now.Forward(at.Unix() - 1)
	if err != nil {
		return 0, err
	}
	target := *a.joined.At(at.Unix())
	target.Coming = nil // a later version is a rise of its own
	moved := stays
	moved.Now, moved.Sold = at.Unix(), x.Sold
	if moved, err = moved.Changed(&target); err != nil {
		return 0, err
	}
	tax, err := p.taxOf(ctx, tx, x, stays.Plan.Offering, target.Offering)
	if err != nil {
		return 0, err
	}
	riseAt := func(at time.Time) (money.Amount, error) {
		before, err := monthly(ctx, x, tax, stays, used.before, at)
		if err != nil {
			return 0, err
		}
		after, err := monthly(ctx, x, tax, moved, used.after, at)
		return after - before, err
	}
	first, err := riseAt(at)
	if err != nil {
		return 0, err
	}
	if first > 0 || len(target.Promotions) == 0 {
		return first, nil
	}
	lasting, err := riseAt(at.AddDate(0, lastingMonths, 0))
	if lasting > 0 {
		return lasting, err
	}
	return first, err
}

// taxOf returns nil unless only one of two plans has prices without tax.
func (p *Planner) taxOf(ctx context.Context, tx store.Tx, x *Subject, from, to *tariff.Offering) (tax *runs.Forecaster, _ error) {
	net, err := runs.NetOfferings(ctx, tx)
	if err != nil {
		return nil, err
	}
	if p.Billing == nil || slices.Contains(net, from.ID) == slices.Contains(net, to.ID) {
		return tax, nil
	}
	if tax, err = p.Billing.Forecaster(ctx, tx, from, to); err != nil {
		return nil, err
	}
	return tax.For(ctx, tx, x.Account)
}

// monthly adds a contract's fees for an average month to its usage charges. The sum is as invoiced, unless tax is nil.
func monthly(
	ctx context.Context, x *Subject, tax *runs.Forecaster, c contract.Position, used []contract.Charge, at time.Time,
) (sum money.Amount, _ error) {
	fees, err := c.Monthly(at.Unix())
	if err != nil {
		return 0, err
	}
	all := slices.Concat(fees, used)
	if tax != nil {
		sum, _, err = Invoice(ctx, tax, x.Home, Rows(c.Plan.At(at.Unix()).Offering, all, at), at.AddDate(0, 1, 0))
		return sum, err
	}
	for i := range all {
		sum += all[i].Amount
	}
	return sum, nil
}

// Rows prepares the charges of an average month for Invoice.
func Rows(o *tariff.Offering, month []contract.Charge, at time.Time) (rows []projection.Unbilled) {
	for i := range month {
		rows = append(rows, invoices.SplitCharge(o, invoices.ForecastCharge(o, projection.OneTime, month[i].Component, month[i].Amount, at))...)
	}
	return rows
}

// Invoice has billing compose some charges. It leaves out the rounding line, which belongs to the account.
func Invoice(ctx context.Context, f *runs.Forecaster, region string, rows []projection.Unbilled, end time.Time) (total, net money.Amount, _ error) {
	list, err := f.Invoices(ctx, region, []time.Time{end}, rows)
	if err != nil {
		return 0, 0, err
	}
	if list[0] == nil {
		return 0, 0, nil
	}
	for _, l := range list[0].Lines {
		if l.Kind != invoices.LineRounding {
			total, net = total+l.Net+l.Tax, net+l.Net
		}
	}
	return total, net, nil
}
