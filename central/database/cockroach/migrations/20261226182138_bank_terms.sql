-- Finds bank lines by the accounts that they credited, and by keyed hashes of their references and payers.
CREATE TABLE IF NOT EXISTS bank_terms (
	term TEXT NOT NULL,
	day TEXT NOT NULL,
	line TEXT NOT NULL,
	PRIMARY KEY (term, day, line)
)
