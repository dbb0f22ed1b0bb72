-- Known payers by keyed hash, with the accounts that they pay for. An agent has an empty account.
CREATE TABLE IF NOT EXISTS bank_payers (
	payer TEXT NOT NULL,
	account TEXT NOT NULL,
	sealed BYTEA NOT NULL,
	PRIMARY KEY (payer, account)
)
