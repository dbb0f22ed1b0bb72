// Package listprice finds where services' fees differ from the list price, and where the books differ from the services'
// timelines. The report from list price to cash and revenue assurance both ask it.
//
// It returns only differences, so a service at list price whose fees are all in the books costs no row.
package listprice

import (
	"context"
	"slices"
	"time"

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

	// The first days of two months. Only ReadMonths sets them.
	Since string `json:"since,omitempty"`
	Month string `json:"month,omitempty"`
}

// Rows is a subquery that reads a JSON list of rows.
func Rows(list string) string {
	return `(SELECT bar, amount, author, approver, reason, account, subscription, region, currency, offering, tax_code, day,
			since, month, ''::TEXT AS invoice
		FROM jsonb_to_recordset(` + list + `) AS f (bar TEXT, amount INT8, author TEXT, approver TEXT, reason TEXT,
			account TEXT, subscription TEXT, region TEXT, currency TEXT, offering TEXT, tax_code TEXT, day DATE,
			since TEXT, month TEXT))`
}

// Query selects days and services. An empty list selects all.
type Query struct {
	First, Last        time.Time // dates
	Regions, Customers []string
	Accounts           []string
}

// Read loads the services in batches, and passes their rows to use in parts. Each batch has its own snapshot of the
// timelines and the books.
func Read(ctx context.Context, env *feature.Env, q Query, use func([]Row) error) error {
	if q.First.After(q.Last) {
		return nil
	}
	out := parts{use: use}
	err := eachService(ctx, env, &q, func(b *batch, s *service) error {
		gaps, err := b.gaps(s)
		if err != nil {
			return err
		}
		for _, d := range append(b.explained(s), gaps...) {
			rows := s.rows(&d, d.within(d.amount, &q))
			if err := out.add(slices.DeleteFunc(rows, func(r Row) bool { return r.Amount == 0 })); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return out.flush()
}

// partSize is about how many rows are held.
const partSize = 5000

// parts collects rows, and passes them on before they are too many.
type parts struct {
	rows []Row
	use  func([]Row) error
}

func (p *parts) add(rows []Row) error {
	p.rows = append(p.rows, rows...)
	if len(p.rows) < partSize {
		return nil
	}
	return p.flush()
}

func (p *parts) flush() error {
	rows := p.rows
	p.rows = nil
	if len(rows) == 0 {
		return nil
	}
	return p.use(rows)
}
