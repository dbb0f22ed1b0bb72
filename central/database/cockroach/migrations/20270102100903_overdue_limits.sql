-- The accounts with a usage limit whose payer is late. told is the region that has been sent the flag, if any.
CREATE TABLE IF NOT EXISTS overdue_limits (
	payer   TEXT NOT NULL,
	account TEXT NOT NULL,
	told    TEXT NOT NULL,
	PRIMARY KEY (payer, account),
	UNIQUE (account, payer)
)
