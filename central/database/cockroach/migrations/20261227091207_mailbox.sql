-- The support mailbox: one row. due_at is its next poll, or the end of the lease of the server that polls it.
CREATE TABLE IF NOT EXISTS mailbox (
	id TEXT NOT NULL PRIMARY KEY,
	version INT8 NOT NULL,
	settings JSONB NOT NULL,
	secret BYTEA,
	uid_validity INT8 NOT NULL,
	uid_next INT8 NOT NULL,
	due_at TIMESTAMPTZ NOT NULL,
	polled_at TIMESTAMPTZ,
	error TEXT NOT NULL DEFAULT ''
)
