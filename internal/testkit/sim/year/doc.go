// Package year tests a year of billing: a real centre and database on an injected clock, and the state machines of two
// regions in virtual time. It compares the invoices and the books with a model that is kept from the regions' ledgers
// and the requests that were made.
//
// For a shorter run: go test ./internal/testkit/sim/year -accounts 60 -days 100
package year
