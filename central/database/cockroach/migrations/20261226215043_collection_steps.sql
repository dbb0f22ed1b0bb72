-- The steps that were taken on an invoice; the key lets each run once. account is the one that pays. amount is the fee, the
-- sum written off, or else what was overdue. detail is the id of a late fee's debit note, or an agency. A row without an
-- invoice has the error of the account's last run in detail.
CREATE TABLE IF NOT EXISTS collection_steps (
	account TEXT NOT NULL,
	invoice TEXT NOT NULL,
	step TEXT NOT NULL,
	action TEXT NOT NULL,
	at TIMESTAMPTZ NOT NULL,
	amount INT8 NOT NULL,
	detail TEXT NOT NULL,
	PRIMARY KEY (account, invoice, step)
)
