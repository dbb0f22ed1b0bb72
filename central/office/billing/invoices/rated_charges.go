package invoices

import (
	"time"

	"meridian/central/office/platform/projection"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
)

// This file turns the results of offline rating into the rows that billing would get from the ledger.

// RatedCharges returns the rows of one result. zone is the plan's.
func RatedCharges(t *trial.Trial, plan *tariff.Offering, zone *time.Location, r *trial.Rated) []projection.Unbilled {
	always := trial.Term{From: time.Date(1980, 1, 1, 12, 0, 0, 0, zone), Until: time.Date(2500, 1, 1, 12, 0, 0, 0, zone)}
	cost := t.CostIn(always, r)
	c := ForecastCharge(plan, projection.Usage, r.Usage, cost.OneTime+cost.Recurring+cost.Usage-cost.Discount, cost.At.In(zone))
	if c.Discount = cost.Discount; r.From != "" {
		c.Kind = projection.Fee
		c.PeriodStart, _ = time.Parse(time.RFC3339, r.From) // the trial wrote both
		c.PeriodEnd, _ = time.Parse(time.RFC3339, r.Until)
	} else if r.Event == "one-time" {
		c.Kind = projection.OneTime
	}
	if r.Event == "minimum" { // it belongs to the last second of its period
		last := c.PeriodEnd.Add(-time.Second).In(zone)
		c.FirstAt, c.LastAt, c.Day = last, last, Day(last)
	}
	return SplitCharge(plan, c)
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
