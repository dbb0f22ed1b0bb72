-- Each roll-up, with the settings that it was made under. Every write raises version, and edition is the version at
-- which basis was set. A roll-up of accounts is being compared with its source from walk on, unless walk is NULL.
CREATE TABLE IF NOT EXISTS rollups (
	name TEXT NOT NULL PRIMARY KEY,
	basis TEXT NOT NULL,
	version INT8 NOT NULL,
	edition INT8 NOT NULL,
	ready BOOL NOT NULL,
	walk TEXT
)
