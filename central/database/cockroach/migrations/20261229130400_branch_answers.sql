CREATE TABLE IF NOT EXISTS branch_answers (
	branch TEXT NOT NULL,
	key TEXT NOT NULL,
	source TEXT NOT NULL,
	seen INT8 NOT NULL,
	stored_at TIMESTAMPTZ NOT NULL,
	sealed BYTEA NOT NULL,
	PRIMARY KEY (branch, key)
)
