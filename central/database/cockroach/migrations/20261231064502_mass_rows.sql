-- One customer, account or service of a mass change, whose id is unit. due_at is when the row next needs work.
CREATE TABLE IF NOT EXISTS mass_rows (
	mass_change TEXT NOT NULL,
	unit TEXT NOT NULL,
	line INT8 NOT NULL,
	customer TEXT NOT NULL,
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	region TEXT NOT NULL,
	currency TEXT NOT NULL,
	offering TEXT NOT NULL,
	target TEXT NOT NULL,
	state TEXT NOT NULL,
	note TEXT NOT NULL,
	amount INT8 NOT NULL DEFAULT 0,
	monthly INT8 NOT NULL DEFAULT 0,
	command TEXT NOT NULL DEFAULT '',
	sales_order TEXT NOT NULL DEFAULT '',
	effective_at TIMESTAMPTZ NOT NULL DEFAULT '0001-01-01 00:00:00+00',
	due_at TIMESTAMPTZ NOT NULL DEFAULT '0001-01-01 00:00:00+00',
	PRIMARY KEY (mass_change, unit)
)
