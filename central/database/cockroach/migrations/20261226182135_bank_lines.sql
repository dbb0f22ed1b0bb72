-- One transaction of a statement, kept for ever. id is a hash of its content. amount is negative for a debit.
-- sealed holds the party and the text, and is NULL after an erasure. bookings is JSON: what it credited or reversed.
CREATE TABLE IF NOT EXISTS bank_lines (
	id TEXT NOT NULL PRIMARY KEY,
	import_id TEXT NOT NULL,
	position INT4 NOT NULL,
	day TEXT NOT NULL,
	amount INT8 NOT NULL,
	currency TEXT NOT NULL,
	state TEXT NOT NULL,
	reason TEXT NOT NULL,
	bookings TEXT NOT NULL,
	round INT4 NOT NULL,
	decided_by TEXT NOT NULL,
	sealed BYTEA
)
