-- The accountant's journal, in micro-units: each journal of the centre, and a daily summary of each region's entries.
-- day (YYYY-MM-DD) is the booking date. It is later than dated if that month was closed. The key begins with the day
-- because one writer at a time adds to it, in batches.
CREATE TABLE IF NOT EXISTS book_lines (
	day TEXT NOT NULL,
	source TEXT NOT NULL,
	account TEXT NOT NULL,
	currency TEXT NOT NULL,
	dated TEXT NOT NULL,
	region TEXT NOT NULL,
	kind TEXT NOT NULL,
	debit DECIMAL(38,0) NOT NULL,
	credit DECIMAL(38,0) NOT NULL,
	PRIMARY KEY (day, source, account, currency)
)
