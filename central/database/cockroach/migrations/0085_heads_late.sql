-- Heads that nodes signed beyond the end of an epoch and that came after it.
CREATE TABLE IF NOT EXISTS heads_late (
	region TEXT NOT NULL,
	epoch INT8 NOT NULL,
	node TEXT NOT NULL,
	log_index INT8 NOT NULL,
	hash BYTEA NOT NULL,
	seq INT8 NOT NULL,
	raw BYTEA NOT NULL,
	received_at INT8 NOT NULL,
	PRIMARY KEY (region, epoch, node, log_index, hash)
)
