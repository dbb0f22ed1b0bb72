-- Funds of account that settle the share of debtor in an invoice. Append-only: a release is a negative row.
-- kind is payment, credit (source is the credit note), write_off or other.
CREATE TABLE IF NOT EXISTS invoice_allocations (
	account TEXT NOT NULL,
	id TEXT NOT NULL,
	invoice TEXT NOT NULL,
	debtor TEXT NOT NULL,
	kind TEXT NOT NULL,
	source TEXT NOT NULL,
	amount INT8 NOT NULL,
	at TIMESTAMPTZ NOT NULL,
	PRIMARY KEY (account, id)
)
