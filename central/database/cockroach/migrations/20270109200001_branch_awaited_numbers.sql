-- The contract number of an account that is still in its branch's old system. package is the last one that had it.
CREATE TABLE IF NOT EXISTS branch_awaited_numbers (
	digits TEXT NOT NULL,
	number TEXT NOT NULL,
	branch TEXT NOT NULL,
	package INT8 NOT NULL,
	PRIMARY KEY (digits, number, branch)
)
