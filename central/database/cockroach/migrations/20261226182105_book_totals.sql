-- Daily sums of book_lines, with the sub-accounts of customers and regions rolled up.
CREATE TABLE IF NOT EXISTS book_totals (
	account TEXT NOT NULL,
	currency TEXT NOT NULL,
	region TEXT NOT NULL,
	kind TEXT NOT NULL,
	late BOOL NOT NULL,
	day TEXT NOT NULL,
	debit DECIMAL(38,0) NOT NULL,
	credit DECIMAL(38,0) NOT NULL,
	PRIMARY KEY (account, currency, region, kind, late, day)
)
