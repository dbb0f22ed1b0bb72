-- One link for each sealed row of audit_log. Links are written in batches, one batch at a time.
CREATE TABLE IF NOT EXISTS audit_chain (
	seq INT8 NOT NULL PRIMARY KEY,
	audit_id TEXT NOT NULL,
	at_us INT8 NOT NULL,
	digest BYTEA NOT NULL,
	mac BYTEA NOT NULL
)
