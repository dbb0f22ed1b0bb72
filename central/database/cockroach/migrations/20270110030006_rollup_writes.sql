-- The version of a roll-up at which each of its days or months was last written.
CREATE TABLE IF NOT EXISTS rollup_writes (
	name TEXT NOT NULL,
	day DATE NOT NULL,
	version INT8 NOT NULL,
	PRIMARY KEY (name, day)
)
