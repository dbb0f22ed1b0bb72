-- The fee in exit_fees with this sales_order is waived because of a price rise. source is the order that brings the rise.
CREATE TABLE IF NOT EXISTS exit_fee_waivers (
	sales_order TEXT NOT NULL,
	source TEXT NOT NULL,
	subscription TEXT NOT NULL,
	waived_until TIMESTAMPTZ NOT NULL,
	PRIMARY KEY (subscription, sales_order, source)
)
