package invoices

import (
	"time"

	"meridian/central/office/customers/whatif"
	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// This file turns the results of offline rating into the rows that billing would get from the ledger.

// RatedCharges returns the rows of some charges of a plan.
func RatedCharges(plan *tariff.Offering, charges ...whatif.Charge) (rows []projection.Unbilled) {
	for i := range charges {
		x := &charges[i]
		c := ForecastCharge(plan, projection.Usage, x.Component, x.Net, x.At)
		c.Discount, c.PeriodStart, c.PeriodEnd = x.Discount, x.From, x.Until
		if !x.From.IsZero() {
			c.Kind = projection.Fee
		}
		switch x.Kind {
		case whatif.OneTime:
			c.Kind = projection.OneTime
		case whatif.Minimum: // it belongs to the last second of its period
			last := x.Until.Add(-time.Second).In(x.At.Location())
			c.FirstAt, c.LastAt, c.Day = last, last, Day(last)
		}
		rows = append(rows, SplitCharge(plan, c)...)
	}
	return rows
}

// ForecastCharge returns a charge of the one account and service that a forecast has. at is in the plan's zone.
func ForecastCharge(
	plan *tariff.Offering, kind projection.ChargeKind, component string, sum money.Amount, at time.Time,
) projection.Unbilled {
	return projection.Unbilled{FirstAt: at, LastAt: at, Charge: projection.Charge{Account: "sample", Subscription: "sample",
		Day: Day(at), Kind: kind, Offering: plan.ID, Component: component, Currency: plan.Currency, Amount: sum}}
}

// TaxOnNet returns the tax that an invoice adds to a net amount.
func TaxOnNet(net money.Amount, rate tariff.Percent, currency money.Currency) money.Amount {
	return taxOf(0, net, rate, currency.MinorUnit())
}

// SplitCharge returns a charge as the projection keeps it: with its tax code, and with a row for each part of a bundle.
func SplitCharge(plan *tariff.Offering, c projection.Unbilled) (rows []projection.Unbilled) {
	discounts := plan.Split(c.Component, c.Amount, c.Discount)
	for i, part := range plan.Split(c.Component, 0, c.Amount) {
		c.Component, c.Amount, c.Discount = part.Name, part.Amount, discounts[i].Amount
		if c.TaxCode, _ = plan.Earning(part.Name); c.Amount != 0 || c.Discount != 0 {
			rows = append(rows, c)
		}
	}
	return rows
}
