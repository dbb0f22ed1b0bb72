-- Two rows at most: settings (JSON) and logo (PNG or JPEG).
CREATE TABLE IF NOT EXISTS portal_settings (
	name TEXT NOT NULL PRIMARY KEY,
	content BYTEA NOT NULL
)
