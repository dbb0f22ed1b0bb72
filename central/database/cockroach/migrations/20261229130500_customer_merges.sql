-- A customer record that was merged into another. survivor is the customer who has its accounts now.
CREATE TABLE IF NOT EXISTS customer_merges (
	customer TEXT NOT NULL PRIMARY KEY,
	survivor TEXT NOT NULL
)
