-- A terminal network that reports payments by OSMP. secret is a keyed hash of its password, or NULL.
CREATE TABLE IF NOT EXISTS payment_agents (
	id TEXT NOT NULL PRIMARY KEY,
	settings JSONB NOT NULL,
	secret BYTEA
)
