CREATE TABLE IF NOT EXISTS dealer_sales (
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	dealer TEXT NOT NULL,
	sales_order TEXT NOT NULL,
	percent INT8 NOT NULL, -- in millionths
	ends_at TIMESTAMPTZ NOT NULL,
	base INT8 NOT NULL, -- the net payments that have earned commission
	PRIMARY KEY (account, subscription)
)
