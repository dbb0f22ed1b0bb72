-- Who has or had an item. account and subscription are empty while it is reserved. Amounts are micro-units.
CREATE TABLE IF NOT EXISTS equipment_rentals (
	id TEXT NOT NULL PRIMARY KEY,
	serial_number TEXT NOT NULL,
	model TEXT NOT NULL,
	sales_order TEXT NOT NULL,
	customer TEXT NOT NULL,
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	region TEXT NOT NULL,
	state TEXT NOT NULL,
	deposit INT8 NOT NULL,
	charge INT8 NOT NULL,
	currency TEXT NOT NULL,
	started_at TIMESTAMPTZ NOT NULL,
	ended_at TIMESTAMPTZ
)
