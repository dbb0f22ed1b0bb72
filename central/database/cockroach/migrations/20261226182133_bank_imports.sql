-- An uploaded statement file. state is draft, running or done. summary is JSON without personal data.
CREATE TABLE IF NOT EXISTS bank_imports (
	id TEXT NOT NULL PRIMARY KEY,
	name TEXT NOT NULL,
	state TEXT NOT NULL,
	summary TEXT NOT NULL,
	tally TEXT NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	created_by TEXT NOT NULL
)
