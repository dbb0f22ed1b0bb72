-- What a long table of destinations says, in pieces: CockroachDB wants values below 1 MB, and takes no message above 16 MiB.
CREATE TABLE IF NOT EXISTS destination_table_texts (
	id TEXT NOT NULL,
	version INT4 NOT NULL,
	n INT4 NOT NULL,
	piece BYTEA NOT NULL,
	PRIMARY KEY (id, version, n)
)
