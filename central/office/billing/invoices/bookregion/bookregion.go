// Package bookregion says in which region's books, and so in which legal entity's, an account's money belongs.
package bookregion

import (
	"meridian/central/database/corerows"
	"meridian/internal/pure/money"
)

// Journal is a journal of a customer's account, with the region in which it belongs.
type Journal struct {
	Source, Account, Customer, Region string
	Day                               string // on which it is booked
	AtUs                              int64
	Amount                            money.Amount
	Currency                          money.Currency
}

// Of is an SQL expression for the region, given one for the account's id. An account that only pays for others has no
// service, so it takes the region of its last invoice. The region is empty if there is no invoice either.
func Of(account string) string {
	return `coalesce(nullif(` + corerows.AccountRegion(account) + `, ''), ` + lastInvoiced(account, `TRUE`) + `, '')`
}

// Before is Of without the services and invoices from an instant on, in Unix microseconds.
func Before(account, instant string) string {
	earlier := `billed.issued_at < to_timestamp(` + instant + `::FLOAT8 * 0.000001)`
	return `coalesce(nullif(` + corerows.AccountRegionBefore(account, instant) + `, ''),
		` + lastInvoiced(account, earlier) + `, '')`
}

func lastInvoiced(account, condition string) string {
	return `(SELECT bill.region FROM invoice_shares AS billed JOIN invoices AS bill ON bill.id = billed.invoice
		WHERE billed.account = ` + account + ` AND billed.issued_at IS NOT NULL AND bill.region <> '' AND ` + condition + `
		ORDER BY billed.issued_at DESC LIMIT 1)`
}
