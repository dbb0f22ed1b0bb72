CREATE TABLE IF NOT EXISTS dealer_statements (
	dealer TEXT NOT NULL,
	month TEXT NOT NULL,
	dealer_name TEXT NOT NULL,
	currency TEXT NOT NULL,
	total INT8 NOT NULL,
	state TEXT NOT NULL,
	closed_at TIMESTAMPTZ NOT NULL,
	paid_at TIMESTAMPTZ,
	paid_by TEXT NOT NULL DEFAULT '',
	reference TEXT NOT NULL DEFAULT '',
	PRIMARY KEY (dealer, month)
)
