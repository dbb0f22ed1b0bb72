CREATE TABLE IF NOT EXISTS branch_decisions (
	branch TEXT NOT NULL,
	kind TEXT NOT NULL,
	key TEXT NOT NULL,
	value TEXT NOT NULL,
	decided_by TEXT NOT NULL,
	decided_at TIMESTAMPTZ NOT NULL,
	PRIMARY KEY (branch, kind, key)
)
