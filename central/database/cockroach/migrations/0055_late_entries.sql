-- Entries of ended epochs that came after their end, kept apart from the ledger, and what became of each.
-- raw is what was chained; kind to at_us are read from it. Nothing is deleted, and an entry is settled once.
CREATE TABLE IF NOT EXISTS late_entries (
	region TEXT NOT NULL,
	epoch INT8 NOT NULL,
	seq INT8 NOT NULL,
	raw BYTEA NOT NULL,
	hash BYTEA NOT NULL,
	fault TEXT NOT NULL,
	kind INT2 NOT NULL,
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	unit TEXT NOT NULL,
	session TEXT NOT NULL,
	at_us INT8 NOT NULL,
	received_at INT8 NOT NULL,
	settled_at INT8 NOT NULL,
	counted INT8 NOT NULL,
	lost INT8 NOT NULL,
	void INT8 NOT NULL,
	carried BOOL NOT NULL,
	why TEXT NOT NULL,
	balance INT8 NOT NULL,
	owed INT8 NOT NULL,
	PRIMARY KEY (region, epoch, seq)
)
