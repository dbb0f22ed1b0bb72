-- Attachments, sealed and stored in parts. Every part repeats the file's message, name and size.
CREATE TABLE IF NOT EXISTS ticket_files (
	ticket TEXT NOT NULL,
	id TEXT NOT NULL,
	part INT8 NOT NULL,
	message INT8 NOT NULL,
	name BYTEA NOT NULL,
	size INT8 NOT NULL,
	sealed BYTEA NOT NULL,
	PRIMARY KEY (ticket, id, part)
)
