package corerows

// Subqueries through which the office reads the core's tables.
const (
	// BalanceOrder holds each account's balance, with an index on it.
	BalanceOrder = `(SELECT account, currency, balance FROM balance_order)`
	// CustomerTimes holds the time at which each customer was created.
	CustomerTimes = `(SELECT created_at FROM customers)`
	// RegionNames holds every region's name.
	RegionNames = `(SELECT name FROM regions WHERE name > '')`
)
