-- One action on many customers. terms is JSON. list and filter are a selection that is still being read.
CREATE TABLE IF NOT EXISTS mass_changes (
	id TEXT NOT NULL PRIMARY KEY,
	number INT8 NOT NULL UNIQUE,
	state TEXT NOT NULL,
	terms TEXT NOT NULL,
	list TEXT NOT NULL,
	filter TEXT NOT NULL,
	regions TEXT[] NOT NULL,
	actor TEXT NOT NULL,
	job TEXT NOT NULL,
	problem TEXT NOT NULL,
	customers INT8 NOT NULL,
	created_by TEXT NOT NULL,
	created_at TIMESTAMPTZ NOT NULL
)
