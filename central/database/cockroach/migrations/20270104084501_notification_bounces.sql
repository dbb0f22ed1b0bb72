-- The e-mail addresses that have bounced. address is a keyed hash. An address is suppressed while lifted_at is NULL.
CREATE TABLE IF NOT EXISTS notification_bounces (
	address TEXT NOT NULL PRIMARY KEY,
	customer TEXT NOT NULL,
	bounced_at TIMESTAMPTZ NOT NULL,
	lifted_at TIMESTAMPTZ
)
