-- The payments less the allocations before an account's checkpoint, for each fund where they differ.
CREATE TABLE IF NOT EXISTS invoice_checkpoint_funds (
	account TEXT NOT NULL,
	kind TEXT NOT NULL,
	source TEXT NOT NULL,
	amount INT8 NOT NULL,
	PRIMARY KEY (account, kind, source)
)
