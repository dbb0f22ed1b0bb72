-- Issued contracts. content is JSON sealed with the customer's key, and NULL after erasure.
CREATE TABLE IF NOT EXISTS contracts (
	id TEXT NOT NULL PRIMARY KEY,
	number TEXT NOT NULL,
	sales_order TEXT NOT NULL,
	customer TEXT NOT NULL,
	region TEXT NOT NULL,
	language TEXT NOT NULL,
	issued_at TIMESTAMPTZ NOT NULL,
	voided_at TIMESTAMPTZ,
	content BYTEA
)
