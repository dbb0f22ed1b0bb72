package retire

import (
	"context"
	"slices"
	"time"

	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/customers/whatif"
	"meridian/central/office/platform/projection"
	"meridian/central/office/sales/changes/moves"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// bill is a service's average month under one plan.
type bill struct {
	total, revenue money.Amount // with tax, and without
	listed         money.Amount // as the catalog states prices
	lowest         int64        // see whatif.Sample.Rate
	doubt          string       // NotRated or NoUsage if the amounts lack a part
}

// monthly prices a version for a service. Its fees follow a contract or, if that is nil, are the lasting ones of a new sale.
func (e *engine) monthly(ctx context.Context, x *subject, o *tariff.Offering, terms *contract.Position) (b bill, _ error) {
	p, err := e.compile(o, true)
	if err != nil {
		return b, err
	}
	at := x.Move.At.In(p.Location)
	if terms == nil {
		terms = new(timeline.Sale{Plan: p.Plan, At: at.Unix(), Since: x.since(), Facts: *x.facts(nil)(p.Plan)}.Position())
	}
	fees, err := terms.Monthly(at.Unix())
	if err != nil {
		return b, err
	}
	used, lowest, err := x.usage.Monthly(p, x.subscriber(""))
	if err != nil {
		return b, err
	}
	b = bill{lowest: lowest, doubt: x.doubtOf(o)}
	all := slices.Concat(fees, used)
	for i := range all {
		b.listed += all[i].Amount
	}
	rows := moves.Rows(o, all, at)
	b.total, b.revenue, err = moves.Invoice(ctx, x.billing, x.Region, rows, whatif.NextMonth(at))
	return b, err
}

func (x *subject) doubtOf(o *tariff.Offering) string {
	switch {
	case !whatif.Rates(o, len(x.buyer.Holds) == 0):
		return NotRated
	case x.usage.Months == 0 && whatif.Needed(o):
		return NoUsage
	}
	return ""
}

// discountsFor tapers a rise. A discount reduces the catalog's price, to which an invoice may add tax or from which it
// may deduct tax.
func (e *engine) discountsFor(x *subject, p *whatif.Plan, next bill) []contract.Discount {
	rise := x.NewBill - x.OldBill
	if rise > 0 {
		listed, _ := money.MulDiv(int64(rise), int64(next.listed), int64(next.total), money.HalfUp) // at most next.listed
		rise = money.Amount(listed)
	}
	return p.Taper(rise, moves.Months(x.Move.At, e.TaperMonths))
}

// planMove gives a service that moves its discounts, and forecasts its first whole billing cycle on the new plan.
func (e *engine) planMove(ctx context.Context, x *subject, next bill, promotion string) error {
	p, err := e.compile(x.arrivals[x.Target].Target(), false)
	if err != nil {
		return err
	}
	x.Move.Discounts, x.Move.Versions = e.discountsFor(x, p, next), map[string]uint32{}
	for _, id := range []string{x.Offering, x.Target} {
		x.Move.Versions[id] = e.newest(id).Version
	}
	terms := x.position
	terms.Now, terms.Sold = x.Move.At.Unix(), promotion
	if terms, err = terms.Changed(p.Plan); err != nil {
		return err
	}
	terms.Facts = x.facts(x.Move.Discounts)
	cycle := x.billing.Ends(x.Move.At.Add(-time.Second), 2)
	x.InvoiceFrom, x.InvoiceTo = cycle[0].Format(time.DateOnly), cycle[1].Add(-time.Second).Format(time.DateOnly)
	fees, err := terms.Charges(cycle[1].AddDate(0, max(e.TaperMonths, 12), 0).Unix())
	if err != nil {
		return err
	}
	used, _, err := x.usage.Rate(p, x.subscriber(promotion), cycle[1])
	if err != nil {
		return err
	}
	if x.Move.Renews, err = otherRenewal(terms, x.Move.At); err != nil {
		return err
	}
	if x.Discount, err = x.invoicedDiscount(ctx, p.Offering, fees); err != nil {
		return err
	}
	rows := invoices.RatedCharges(p.Offering, used...)
	for i := range fees {
		if fee := &fees[i]; fee.Kind == contract.Fee {
			c := invoices.ForecastCharge(p.Offering, projection.Fee, fee.Component, fee.Amount, time.Unix(fee.Due, 0).In(p.Location))
			c.PeriodStart, c.PeriodEnd = time.Unix(fee.From, 0), time.Unix(fee.To, 0)
			rows = append(rows, invoices.SplitCharge(p.Offering, c)...)
		}
	}
	rows = slices.DeleteFunc(rows, func(c projection.Unbilled) bool { return c.Kind.Billable(c.FirstAt, cycle[0]) })
	x.Expected, _, err = moves.Invoice(ctx, x.billing, x.Region, rows, cycle[1])
	return err
}

// invoicedDiscount returns what the taper takes off some fees, with tax like the bills.
func (x *subject) invoicedDiscount(ctx context.Context, o *tariff.Offering, fees []contract.Charge) (money.Amount, error) {
	var off []contract.Charge
	for i := range fees {
		if fee := &fees[i]; fee.Kind == contract.Fee && fee.Tapered > 0 {
			off = append(off, contract.Charge{Component: fee.Component, Amount: fee.Tapered})
		}
	}
	total, _, err := moves.Invoice(ctx, x.billing, x.Region, moves.Rows(o, off, x.Move.At), whatif.NextMonth(x.Move.At))
	return total, err
}

// otherRenewal returns the day of the first renewal after a move, or "" if it is the same day of the month.
func otherRenewal(moved contract.Position, at time.Time) (string, error) {
	next, running, err := moves.Renewal(moved, at.Add(time.Minute))
	if !running || next.Day() == at.Day() {
		return "", err
	}
	return next.Format(time.DateOnly), err
}

func (e *engine) newest(id string) *tariff.Offering {
	all := e.catalog[id].Versions
	return &all[len(all)-1]
}
