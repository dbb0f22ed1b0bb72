-- Secrets that a staff user's browser holds: sessions, half-finished sign-ins, known devices and set-password links.
-- Only their SHA-256 is kept. A user has a bounded number of each kind.
CREATE TABLE IF NOT EXISTS staff_tickets (
	user_id TEXT NOT NULL,
	kind TEXT NOT NULL,
	hash BYTEA NOT NULL,
	created_at TIMESTAMPTZ NOT NULL,
	seen_at TIMESTAMPTZ NOT NULL,
	expires_at TIMESTAMPTZ NOT NULL,
	origin TEXT NOT NULL,
	agent TEXT NOT NULL,
	PRIMARY KEY (user_id, kind, hash)
)
