package retire

import (
	"context"
	"slices"
	"time"

	"meridian/central/office/internal/charges"
	"meridian/central/office/internal/moves"
	"meridian/central/office/internal/moves/sample"
	"meridian/central/office/internal/timeline"
	"meridian/central/office/projection"
	"meridian/internal/contract"
	"meridian/internal/money"
	"meridian/internal/tariff"
)

// bill is a service's average month under one plan.
type bill struct {
	total, revenue money.Amount // with tax, and without
	lowest         int64        // see sample.Usage.Rate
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
		terms = new(timeline.Sale{Plan: &p.Plan, At: at.Unix(), Since: x.since(), Facts: *x.facts(nil)(&p.Plan)}.Position())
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
	rows := moves.Rows(o, append(fees, used...), at)
	b.total, b.revenue, err = moves.Invoice(ctx, x.billing, x.Region, rows, sample.NextMonth(at))
	return b, err
}

func (x *subject) doubtOf(o *tariff.Offering) string {
	switch {
	case !sample.Rates(o, len(x.buyer.Holds) == 0):
		return NotRated
	case x.usage.Months == 0 && sample.Needed(o):
		return NoUsage
	}
	return ""
}

// discountsFor tapers a rise.
func (e *engine) discountsFor(x *subject, p *sample.Plan) []contract.Discount {
	rise := x.NewBill - x.OldBill
	if rise > 0 && x.billing.Net(p.ID) {
		net, _ := money.MulDiv(int64(rise), int64(x.NewRevenue), int64(x.NewBill), money.HalfUp) // at most the rise
		rise = money.Amount(net)
	}
	return p.Taper(rise, moves.Months(x.Move.At, e.TaperMonths))
}

// planMove gives a service that moves its discounts, and forecasts its first whole billing cycle on the new plan.
func (e *engine) planMove(ctx context.Context, x *subject, promotion string) error {
	p, err := e.compile(x.targets[x.Target], false)
	if err != nil {
		return err
	}
	x.Move.Discounts, x.Move.Versions = e.discountsFor(x, p), map[string]uint32{}
	for _, id := range []string{x.Offering, x.Target} {
		x.Move.Versions[id] = e.newest(id).Version
	}
	terms := x.position
	terms.Now, terms.Sold = x.Move.At.Unix(), promotion
	if terms, err = terms.Changed(&p.Plan); err != nil {
		return err
	}
	terms.Facts = x.facts(x.Move.Discounts)
	cycle := x.billing.Ends(x.Move.At.Add(-time.Second), 2)
	x.InvoiceFrom, x.InvoiceTo = cycle[0].Format(time.DateOnly), cycle[1].Add(-time.Second).Format(time.DateOnly)
	fees, err := terms.Charges(cycle[1].AddDate(0, max(e.TaperMonths, 12), 0).Unix())
	if err != nil {
		return err
	}
	rows, _, err := x.usage.Rate(p, x.subscriber(promotion), cycle[1])
	if err != nil {
		return err
	}
	for i := range fees {
		if fee := &fees[i]; fee.Kind == contract.Fee {
			c := charges.New(p.Offering, projection.Fee, fee.Component, fee.Amount, time.Unix(fee.Due, 0).In(p.Location))
			c.PeriodStart, c.PeriodEnd = time.Unix(fee.From, 0), time.Unix(fee.To, 0)
			rows, x.Discount = append(rows, charges.Split(p.Offering, c)...), x.Discount+fee.PersonalDiscount()
		}
	}
	rows = slices.DeleteFunc(rows, func(c projection.Unbilled) bool { return c.Kind.Billable(c.FirstAt, cycle[0]) })
	x.Expected, _, err = moves.Invoice(ctx, x.billing, x.Region, rows, cycle[1])
	return err
}

func (e *engine) newest(id string) *tariff.Offering {
	all := e.catalog[id].Versions
	return &all[len(all)-1]
}
