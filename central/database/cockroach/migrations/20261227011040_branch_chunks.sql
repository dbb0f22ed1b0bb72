CREATE TABLE IF NOT EXISTS branch_chunks (
	branch TEXT NOT NULL,
	package INT8 NOT NULL,
	start INT8 NOT NULL,
	sealed BYTEA NOT NULL,
	PRIMARY KEY (branch, package, start)
)
