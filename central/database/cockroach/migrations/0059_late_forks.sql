-- Entries that part from an ended epoch's ledger: evidence, posted never.
CREATE TABLE IF NOT EXISTS late_forks (
	region TEXT NOT NULL,
	epoch INT8 NOT NULL,
	seq INT8 NOT NULL,
	hash BYTEA NOT NULL,
	raw BYTEA NOT NULL,
	reason TEXT NOT NULL,
	received_at INT8 NOT NULL,
	PRIMARY KEY (region, epoch, seq, hash)
)
