-- Holds on collection: a disputed amount of an invoice, or without an invoice the whole account.
CREATE TABLE IF NOT EXISTS collection_holds (
	account TEXT NOT NULL,
	id TEXT NOT NULL,
	invoice TEXT NOT NULL,
	amount INT8 NOT NULL,
	last_day DATE,
	reason TEXT NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	created_by TEXT NOT NULL,
	released_at TIMESTAMPTZ,
	PRIMARY KEY (account, id)
)
