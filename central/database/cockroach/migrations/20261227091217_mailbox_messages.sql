-- What became of each incoming e-mail. id and sender_hash are keyed hashes; sealed has the masked sender and the subject.
CREATE TABLE IF NOT EXISTS mailbox_messages (
	id TEXT NOT NULL PRIMARY KEY,
	received_at TIMESTAMPTZ NOT NULL,
	outcome TEXT NOT NULL,
	problem TEXT NOT NULL,
	ticket TEXT NOT NULL,
	customer TEXT NOT NULL,
	sender_hash TEXT NOT NULL,
	sealed BYTEA
)
