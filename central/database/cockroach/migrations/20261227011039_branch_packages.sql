CREATE TABLE IF NOT EXISTS branch_packages (
	branch TEXT NOT NULL,
	number INT8 NOT NULL,
	name TEXT NOT NULL,
	state TEXT NOT NULL,
	size INT8 NOT NULL,
	system TEXT NOT NULL,
	currency TEXT NOT NULL,
	extracted_at TIMESTAMPTZ,
	history_from TIMESTAMPTZ,
	created_at TIMESTAMPTZ NOT NULL,
	created_by TEXT NOT NULL,
	PRIMARY KEY (branch, number)
)
