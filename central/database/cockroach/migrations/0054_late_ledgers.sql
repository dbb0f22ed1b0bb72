-- How far an ended epoch's ledger is known beyond its end, and up to which late entry two persons approved to settle it.
CREATE TABLE IF NOT EXISTS late_ledgers (
	region TEXT NOT NULL,
	epoch INT8 NOT NULL,
	seq INT8 NOT NULL,
	hash BYTEA NOT NULL,
	forks INT8 NOT NULL,
	approved INT8 NOT NULL,
	approved_at INT8 NOT NULL,
	reason TEXT NOT NULL,
	PRIMARY KEY (region, epoch)
)
