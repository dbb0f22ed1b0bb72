-- Replies, internal notes and recorded steps of tickets.
CREATE TABLE IF NOT EXISTS ticket_messages (
	ticket TEXT NOT NULL,
	seq INT8 NOT NULL,
	at TIMESTAMPTZ NOT NULL,
	kind TEXT NOT NULL,
	from_customer BOOL NOT NULL,
	author TEXT NOT NULL,
	internal BOOL NOT NULL,
	value TEXT NOT NULL,
	sealed BYTEA,
	PRIMARY KEY (ticket, seq)
)
