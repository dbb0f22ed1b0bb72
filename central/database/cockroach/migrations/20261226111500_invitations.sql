-- One-time invitations for new nodes, by the SHA-256 of their secret.
CREATE TABLE IF NOT EXISTS invitations (
	hash BYTEA NOT NULL PRIMARY KEY,
	region TEXT NOT NULL,
	replaces TEXT NOT NULL,
	invited_by TEXT NOT NULL,
	expires_at TIMESTAMPTZ NOT NULL,
	used_by TEXT NOT NULL
)
