CREATE TABLE IF NOT EXISTS branch_runs (
	branch TEXT NOT NULL,
	kind TEXT NOT NULL,
	number INT8 NOT NULL,
	package INT8 NOT NULL,
	revision INT8 NOT NULL,
	state TEXT NOT NULL,
	error TEXT NOT NULL,
	request TEXT NOT NULL,
	result TEXT NOT NULL,
	job TEXT NOT NULL,
	next_account INT8 NOT NULL DEFAULT 0,
	next_line INT8 NOT NULL DEFAULT 0,
	created_at TIMESTAMPTZ NOT NULL,
	created_by TEXT NOT NULL,
	finished_at TIMESTAMPTZ,
	PRIMARY KEY (branch, kind, number)
)
