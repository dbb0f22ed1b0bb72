-- Until when a customer's transfers in self-care wait, after a change of their contacts or access.
CREATE TABLE IF NOT EXISTS portal_waits (
	customer TEXT NOT NULL PRIMARY KEY,
	ends_at TIMESTAMPTZ NOT NULL
)
