-- Terminations. note is sealed with the customer's key. next_at is the next attempt to advance, and NULL once closed.
CREATE TABLE IF NOT EXISTS terminations (
	id TEXT NOT NULL PRIMARY KEY,
	sales_order TEXT NOT NULL,
	customer TEXT NOT NULL,
	account TEXT NOT NULL,
	region TEXT NOT NULL,
	reason TEXT NOT NULL,
	note BYTEA,
	state TEXT NOT NULL,
	waiting TEXT NOT NULL,
	problem TEXT NOT NULL,
	final BOOL NOT NULL,
	invoice TEXT NOT NULL,
	requested_at TIMESTAMPTZ NOT NULL,
	requested_by TEXT NOT NULL,
	next_at TIMESTAMPTZ,
	closed_at TIMESTAMPTZ
)
