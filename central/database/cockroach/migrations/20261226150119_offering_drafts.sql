CREATE TABLE IF NOT EXISTS offering_drafts (
	id TEXT NOT NULL PRIMARY KEY,
	revision INT8 NOT NULL,
	offering TEXT NOT NULL,
	name TEXT NOT NULL,
	content TEXT NOT NULL,
	proposal TEXT NOT NULL,
	updated_by TEXT NOT NULL,
	updated_at TIMESTAMPTZ NOT NULL
)
