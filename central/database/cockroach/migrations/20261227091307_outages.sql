-- Outages. No regions stands for all. notice is the present banner, and history every step with its text.
CREATE TABLE IF NOT EXISTS outages (
	id TEXT NOT NULL PRIMARY KEY,
	title TEXT NOT NULL,
	regions TEXT[] NOT NULL,
	notice JSONB NOT NULL,
	history JSONB NOT NULL,
	started_at TIMESTAMPTZ NOT NULL,
	updated_at TIMESTAMPTZ NOT NULL,
	expected_at TIMESTAMPTZ,
	resolved_at TIMESTAMPTZ
)
