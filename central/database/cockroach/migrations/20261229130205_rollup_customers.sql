-- How many customers have just one row in rollup_services, for each value of that row.
CREATE TABLE IF NOT EXISTS rollup_customers (
	home TEXT NOT NULL,
	branch TEXT NOT NULL,
	currency TEXT NOT NULL,
	offering TEXT NOT NULL,
	taken INT8 NOT NULL,
	began INT8 NOT NULL,
	ended INT8 NOT NULL,
	imported BOOL NOT NULL,
	weight INT8 NOT NULL,
	PRIMARY KEY (home, branch, currency, offering, taken, began, ended, imported)
)
