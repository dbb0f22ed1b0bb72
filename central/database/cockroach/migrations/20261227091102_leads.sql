CREATE TABLE IF NOT EXISTS leads (
	id TEXT NOT NULL PRIMARY KEY,
	state TEXT NOT NULL,
	source TEXT NOT NULL,
	kind TEXT NOT NULL,
	name TEXT NOT NULL,
	words TEXT NOT NULL, -- the name, normalised for search
	phone_sum BYTEA NOT NULL,
	sealed BYTEA NOT NULL,
	language TEXT NOT NULL,
	region TEXT NOT NULL,
	offering TEXT NOT NULL,
	code TEXT NOT NULL,
	owner TEXT NOT NULL,
	reason TEXT NOT NULL,
	customer TEXT NOT NULL,
	sales_order TEXT NOT NULL,
	next_call TIMESTAMPTZ,
	consent_at TIMESTAMPTZ,
	created_at TIMESTAMPTZ NOT NULL,
	updated_at TIMESTAMPTZ NOT NULL
)
