-- Receivers of outgoing webhooks. Each transaction that emits an event reads this table, so it must seldom change.
CREATE TABLE IF NOT EXISTS webhook_endpoints (
	id TEXT PRIMARY KEY,
	name TEXT NOT NULL,
	url TEXT NOT NULL,
	events TEXT[] NOT NULL,
	paused BOOL NOT NULL,
	secret BYTEA NOT NULL,
	old_secret BYTEA,
	old_secret_until TIMESTAMPTZ,
	created_at TIMESTAMPTZ NOT NULL
)
