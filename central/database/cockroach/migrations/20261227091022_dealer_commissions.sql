CREATE TABLE IF NOT EXISTS dealer_commissions (
	dealer TEXT NOT NULL,
	month TEXT NOT NULL, -- of its statement, or empty
	at TIMESTAMPTZ NOT NULL,
	id TEXT NOT NULL,
	kind TEXT NOT NULL,
	account TEXT NOT NULL,
	sales_order TEXT NOT NULL,
	note TEXT NOT NULL,
	base INT8 NOT NULL,
	percent INT8 NOT NULL,
	amount INT8 NOT NULL,
	PRIMARY KEY (dealer, month, at, id)
)
