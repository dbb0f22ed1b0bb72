-- Document numbers. One series of each entity and kind is active. gaps lists the numbers that a restore lost. history
-- identifies the copy of the database in which last_number is known to be right.
CREATE TABLE IF NOT EXISTS number_series (
	entity TEXT NOT NULL,
	id TEXT NOT NULL,
	kind TEXT NOT NULL,
	active BOOL NOT NULL,
	prefix TEXT NOT NULL,
	digits INT8 NOT NULL,
	first_number INT8 NOT NULL,
	last_number INT8 NOT NULL,
	gaps JSONB NOT NULL,
	history TEXT NOT NULL,
	PRIMARY KEY (entity, id)
)
