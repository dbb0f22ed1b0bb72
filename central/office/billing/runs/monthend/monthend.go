// Package monthend has what the books need from other features at a month's end.
package monthend

import (
	"context"
	"time"

	"meridian/central/base/store"
)

// Figures are one branch's amounts in a region and currency, as exact decimals by name.
type Figures struct {
	Region, Branch, BranchName, Currency string
	Entity                               string // the seller; empty for the legal entity of the region
	Amounts                              map[string]string
}

// Names of the figures at the end of a day.
const (
	Owed     = "owed"        // open items, and the charges that are neither invoiced nor covered by credit
	Prepaid  = "prepaid"     // customers' credit
	Deferred = "deferred"    // the unearned part of fees in advance, without tax
	Accrued  = "accrued_tax" // the tax in charges that are not invoiced yet
	TaxSoFar = "tax_so_far"  // the tax in all prices ever charged, rounded for each charge
	Invoiced = "invoiced"    // the same on all documents, which round it for each rate
)

// Names of the figures of the month up to that day.
const (
	Revenue     = "revenue"
	TaxInPrices = "tax_in_prices"
	TaxOnTop    = "tax_on_top"
	MayRound    = "may_round" // a minor unit for each line of the month's documents, and for each fee
)

// Source computes the figures of a day in one snapshot. A branch may have several rows.
type Source func(ctx context.Context, day time.Time) ([]Figures, error)

// Steps is how often a Source calls Step.
const Steps = 4

type stepKey struct{}

// WithSteps returns a context in which Step calls done.
func WithSteps(ctx context.Context, done func()) context.Context {
	return context.WithValue(ctx, stepKey{}, done)
}

// Step reports that a part of the work is done, so that a job can show its progress.
func Step(ctx context.Context) {
	if done, ok := ctx.Value(stepKey{}).(func()); ok {
		done()
	}
}

// MaxRows is how many rows a check lists.
const MaxRows = 100

// CheckRow is something that a check of the month has found.
type CheckRow struct {
	Kind     string `enum:"region,unbilled,held,unidentified,unconfirmed,document,statement_gap,last_statement,uncovered_days,unbooked" json:"kind"`
	ID       string `doc:"Of the region, account, bank account, bank transaction, payment or document." json:"id"`
	Customer string `json:"customer,omitempty"`
	Since    string `doc:"Of a gap: the last day of the statement before it. day is the first of the next." json:"since,omitempty"`
	Day      string `json:"day,omitempty"`
	Amount   string `json:"amount,omitempty"`
	Currency string `json:"currency,omitempty"`
}

// Unbilled lists up to MaxRows+1 accounts that should have an invoice for the time before an instant.
type Unbilled func(ctx context.Context, tx store.Tx, end time.Time) ([]CheckRow, error)
