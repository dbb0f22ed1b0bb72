CREATE TABLE IF NOT EXISTS branch_history (
	account TEXT NOT NULL,
	side TEXT NOT NULL,
	source_id TEXT NOT NULL,
	branch TEXT NOT NULL,
	source TEXT NOT NULL,
	at TIMESTAMPTZ NOT NULL,
	amount INT8 NOT NULL,
	currency TEXT NOT NULL,
	kind TEXT NOT NULL,
	offering TEXT NOT NULL,
	reference TEXT NOT NULL,
	employee TEXT NOT NULL,
	note TEXT NOT NULL,
	booked_wave INT8 NOT NULL,
	PRIMARY KEY (account, side, source_id)
)
