-- What a file or ticked rows named. The preview turns these into rows, and deletes them.
CREATE TABLE IF NOT EXISTS mass_keys (
	mass_change TEXT NOT NULL,
	line INT8 NOT NULL,
	kind TEXT NOT NULL,
	value TEXT NOT NULL,
	target TEXT NOT NULL,
	PRIMARY KEY (mass_change, line)
)
