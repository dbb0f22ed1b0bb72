package corerows

import (
	"strings"
)

// Subqueries through which the office reads the core's tables.
const (
	// BalanceOrder holds each account's balance, with an index on it.
	BalanceOrder = `(SELECT account, currency, balance FROM balance_order)`
	// CustomerTimes holds the time at which each customer was created.
	CustomerTimes = `(SELECT created_at FROM customers)`
	// Chargebacks holds the reversals of payments.
	Chargebacks = `(SELECT id, payment, reason, at_us FROM claims WHERE kind = 'chargeback')`
	// BegunFees holds the ledger's entries that begin a fee in arrears, or carry value to another plan.
	BegunFees = `(SELECT subscription FROM ledger_entries WHERE kind = 28)`
	// RegionNames holds every region's name.
	RegionNames = `(SELECT name FROM regions WHERE name > '')`
)

// CustomerDebts is a subquery with the general ledger's accounts that add up to each customer account's debt.
// codes are their prefixes.
func CustomerDebts(codes []string) string {
	return `(SELECT a.id AS account, b.amount FROM ledger_balances AS b
		JOIN accounts AS a ON a.id = substr(b.account, strpos(b.account, ':') + 1) AND a.currency = b.unit
		WHERE split_part(b.account, ':', 1) || ':' IN ('` + strings.Join(codes, `', '`) + `'))`
}
