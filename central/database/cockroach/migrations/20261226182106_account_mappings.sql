-- The account of the accounting program to which each of Meridian's accounts is exported.
CREATE TABLE IF NOT EXISTS account_mappings (
	account TEXT NOT NULL PRIMARY KEY,
	code TEXT NOT NULL,
	name TEXT NOT NULL
)
