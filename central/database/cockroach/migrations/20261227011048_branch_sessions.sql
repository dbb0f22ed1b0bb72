CREATE TABLE IF NOT EXISTS branch_sessions (
	account TEXT NOT NULL,
	started_at TIMESTAMPTZ NOT NULL,
	line INT8 NOT NULL,
	branch TEXT NOT NULL,
	source TEXT NOT NULL,
	login TEXT NOT NULL,
	stopped_at TIMESTAMPTZ,
	up_bytes INT8 NOT NULL,
	down_bytes INT8 NOT NULL,
	nas TEXT NOT NULL,
	address TEXT NOT NULL,
	mac TEXT NOT NULL,
	PRIMARY KEY (account, started_at, line)
)
