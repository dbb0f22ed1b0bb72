-- The last contract number of each year.
CREATE TABLE IF NOT EXISTS contract_numbers (
	issue_year INT8 NOT NULL PRIMARY KEY,
	used INT8 NOT NULL
)
