-- viewer is the id of the staff user who looks on, or empty.
CREATE TABLE IF NOT EXISTS portal_sessions (
	token_hash BYTEA NOT NULL PRIMARY KEY,
	customer TEXT NOT NULL,
	viewer TEXT NOT NULL,
	by_code BOOL NOT NULL,
	remember BOOL NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	seen_at TIMESTAMPTZ NOT NULL,
	ends_at TIMESTAMPTZ NOT NULL
)
