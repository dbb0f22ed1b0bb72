-- A payment that staff or a program entered, and the line of a bank statement that is its transfer.
CREATE TABLE IF NOT EXISTS tied_payments (
	payment TEXT NOT NULL PRIMARY KEY,
	line TEXT NOT NULL
)
