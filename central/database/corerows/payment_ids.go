package corerows

// Statements that select the ids of payments by an index, for lists. The caller adds a LIMIT.
const (
	PaymentsByReference = `SELECT id FROM payments WHERE reference = $1 AND reference <> ''`
	PaymentsByMethod    = `SELECT id FROM payments WHERE method = $1`
	PaymentsByAmount    = `SELECT id FROM payments WHERE amount BETWEEN $1 AND $2`
)
