// Package listprice finds where services' fees differ from the list price, and where the books differ from the services'
// timelines. The report from list price to cash and revenue assurance both ask it.
//
// It returns only differences, so a service at list price whose fees are all in the books costs no row.
package listprice

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
)

// Bar is a reason for a difference. Its value is the report's column.
type Bar string

// Bars.
const (
	OldVersions Bar = "old_versions"
	OwnPrices   Bar = "own_prices"
	Promotions  Bar = "promotions"
	Discounts   Bar = "personal_discounts"
	Unexplained Bar = "unexplained"
)

// Bars lists them all.
func Bars() []Bar { return []Bar{OldVersions, Promotions, OwnPrices, Discounts, Unexplained} }

// Names say who has given a discount or a price, and why.
type Names struct {
	Author   string `json:"author,omitempty"`
	Approver string `json:"approver,omitempty"`
	Reason   string `json:"reason,omitempty"`
}

// Row is how much less one fee has earned than the list price, for one reason.
type Row struct {
	Bar    Bar   `json:"bar"`
	Amount int64 `json:"amount"` // in micro-units, at the prices of Offering
	Names

	Customer     string         `json:"-"`
	Account      string         `json:"account"`
	Subscription string         `json:"subscription"`
	Region       string         `json:"region"`
	Currency     money.Currency `json:"currency"`
	Offering     string         `json:"offering"`
	TaxCode      string         `json:"tax_code"`
	Day          string         `json:"day"` // on which the fee fell due
}

// Rows is a subquery that reads a JSON list of rows.
func Rows(list string) string {
	return `(SELECT bar, amount, author, approver, reason, account, subscription, region, currency, offering, tax_code, day,
			''::TEXT AS invoice
		FROM jsonb_to_recordset(` + list + `) AS f (bar TEXT, amount INT8, author TEXT, approver TEXT, reason TEXT,
			account TEXT, subscription TEXT, region TEXT, currency TEXT, offering TEXT, tax_code TEXT, day DATE))`
}

// Query selects days and services. An empty list selects all.
type Query struct {
	First, Last        time.Time // dates
	Regions, Customers []string
}

// partSize is about how many rows Read holds.
const partSize = 5000

// Read loads the services in batches, and passes their rows to use in parts. Each batch has its own snapshot of the
// timelines and the books.
func Read(ctx context.Context, env *feature.Env, q Query, use func([]Row) error) error {
	var part []Row
	for after, more := "", !q.First.After(q.Last); more; {
		b, err := store.Read(ctx, env.DB, "reports.list_price", func(ctx context.Context, tx store.Tx) (*batch, error) {
			return readBatch(ctx, tx, env, &q, after)
		})
		if err != nil {
			return err
		}
		for i := range b.services {
			rows, err := b.differences(&b.services[i], &q)
			if err != nil {
				return err
			}
			after, part = b.services[i].ID, append(part, rows...)
			if len(part) < partSize {
				continue
			}
			if err := use(part); err != nil {
				return err
			}
			part = nil
		}
		more = len(b.services) == batchSize
	}
	if len(part) == 0 {
		return nil
	}
	return use(part)
}
