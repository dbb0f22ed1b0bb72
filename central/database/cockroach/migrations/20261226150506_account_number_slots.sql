-- Several counters with disjoint numbers, so that concurrent transactions rarely wait for each other.
CREATE TABLE IF NOT EXISTS account_number_slots (
	slot INT8 NOT NULL PRIMARY KEY,
	used INT8 NOT NULL
)
