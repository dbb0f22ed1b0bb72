-- The last number that was given to a row of the table with this name.
CREATE TABLE IF NOT EXISTS counters (
	name TEXT NOT NULL PRIMARY KEY,
	used INT8 NOT NULL
)
