-- Has a row if the database is a sandbox's, from the instant since of its own clock on. The row is never deleted.
CREATE TABLE IF NOT EXISTS sandbox (
	id INT8 NOT NULL PRIMARY KEY CHECK (id = 1),
	since TIMESTAMPTZ NOT NULL
)
