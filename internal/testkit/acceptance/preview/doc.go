// Package preview tests the catalog's preview against a ledger that a region's own state machine writes over three
// months of simulated time.
package preview
