// Package statements holds what the core reads out of the ledger: statements, revenue, usage records and explanations.
package statements
